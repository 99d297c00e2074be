package io.balsa.internal.replay;

import io.balsa.internal.client.feed.LogFeed;
import io.balsa.internal.restore.RestorePoint;
import io.balsa.spi.DamagedSnapshotException;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.LogSource;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads a data directory or a backup for a replay. */
public final class StoredInput implements Input {
    /** In place of a commit index: the user has not chosen one. */
    public static final long UNDECIDED = -1;

    private LogSource source;
    private final long committedIndex;
    private LogSource.@Nullable Entries entries;
    private long lastIndex;

    /** The index of the snapshot that follows the next gap; 0 if its newest part is read. */
    private long afterGap;

    /** @param committedIndex up to which the user takes entries as committed, beyond those that the source knows to be */
    public StoredInput(LogSource source, long committedIndex) {
        this.source = source;
        this.committedIndex = committedIndex;
    }

    @Override
    public Bounds begin(Bounds given, LogFeed.ContentReader reader) throws IOException {
        Bounds bounds = given.hasTime() ? given.withIndexAtTime(indexAt(given.toTimeMs())) : given;
        LogSource newest = source;
        while (!reachesBack(bounds) && source.beforeGap() instanceof LogSource earlier) {
            afterGap = source.firstIndex() - 1;
            source = earlier;
        }
        long known = source.commitIndex();
        long last = bounds.indexAtTime() == 0 ? source.lastIndex() : bounds.indexAtTime();
        if (committedIndex == UNDECIDED && Math.min(bounds.toIndex(), last) > known) {
            throw new UnknownCommitException(source.name() + " does not record its commit index. Its log ends at index "
                    + source.lastIndex() + ", but "
                    + (known == 0 ? "no entry is" : "only the entries up to index " + known + " are")
                    + " known to be committed; the last ones may never have reached a majority");
        }
        lastIndex = Math.min(newest.lastIndex(), Math.max(newest.commitIndex(), committedIndex));
        entries = source.read(start(bounds, reader) + 1);
        return bounds;
    }

    /** Damage after that time does not keep a replay from reaching it. */
    private long indexAt(long timeMs) throws IOException {
        long committed = committedIndex == UNDECIDED ? Long.MAX_VALUE : committedIndex;
        return RestorePoint.indexAt(source, new RestorePoint.Target(Long.MAX_VALUE, timeMs, committed), _ -> {});
    }

    @Override
    public long completeAtMs() {
        return source.completeAtMs();
    }

    private boolean reachesBack(Bounds bounds) throws IOException {
        return source.firstIndex() == 1 || usableSnapshots().stream().anyMatch(bounds::allowsStartAt);
    }

    /** Those that the log continues, highest index first. */
    private List<SnapshotHead> usableSnapshots() throws IOException {
        long firstIndex = source.firstIndex();
        return source.snapshots().stream()
                .filter(head -> head.index() >= firstIndex - 1)
                .toList();
    }

    /** @return the index that the state reflects */
    private long start(Bounds bounds, LogFeed.ContentReader reader) throws IOException {
        long firstIndex = source.firstIndex();
        if (firstIndex == 1 && bounds.fromIndex() == 0) {
            return 0;
        }
        List<SnapshotHead> usable = usableSnapshots();
        IOException damage = null;
        for (SnapshotHead head : bounds.fromIndex() == 0 ? usable.reversed() : usable) {
            if (!bounds.allowsStartAt(head)) {
                continue;
            }
            try (SnapshotStore.Content content = source.open(head)) {
                reader.read(head, content);
                return head.index();
            } catch (IOException failure) {
                if (!isDamage(failure)) {
                    throw failure;
                }
                damage = failure;
            }
        }
        if (firstIndex == 1) {
            return 0;
        }
        if (damage != null || usable.isEmpty()) {
            throw new IOException(
                    "the log of " + source.name() + " begins at index " + firstIndex
                            + ", and no intact snapshot leads up to it"
                            + (damage == null ? "" : " (" + damage.getMessage() + ")")
                            + "; use another member's directory or another backup",
                    damage);
        }
        throw new OutOfRangeException(source.name(), usable.getLast());
    }

    /** The state machine may have wrapped it. */
    private static boolean isDamage(@Nullable Throwable failure) {
        return failure != null && (failure instanceof DamagedSnapshotException || isDamage(failure.getCause()));
    }

    @Override
    public long lastIndex() {
        return lastIndex;
    }

    @Override
    public @Nullable EntryFrame next() throws IOException {
        EntryFrame entry = entries == null ? null : entries.next();
        if (entry == null && afterGap != 0) {
            throw new IOException(source.name() + " has a gap after index " + source.lastIndex()
                    + ", and continues with the snapshot at index " + afterGap
                    + "; stop at or before the gap, or start after that snapshot");
        }
        return entry;
    }

    @Override
    public void close() throws IOException {
        if (entries != null) {
            entries.close();
        }
    }
}
