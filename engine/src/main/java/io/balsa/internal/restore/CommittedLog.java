package io.balsa.internal.restore;

import io.balsa.internal.wire.UnknownEntryException;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.LogEnd;
import io.balsa.spi.LogSource;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.TimeStamps;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.agrona.collections.MutableLong;
import org.jspecify.annotations.Nullable;

/** The committed part of a source, as far as it reached when this was created, and the points in it that can be restored. */
final class CommittedLog {
    /** Instead of an index that the source does not have. */
    static final long NONE = -1;

    final LogSource source;

    /** The last index that the source itself knows to be committed. */
    final long knownIndex;

    private final List<SnapshotHead> snapshots;
    private final long firstIndex;
    private final long commitIndex;

    /** The part after the gap at which this one ends; null if this is the newest. */
    private final @Nullable CommittedLog afterGap;

    /** @param committedIndex up to which entries count as committed, beyond those that the source knows to be */
    CommittedLog(LogSource source, long committedIndex) throws IOException {
        this(source, committedIndex, null);
    }

    private CommittedLog(LogSource source, long committedIndex, @Nullable CommittedLog afterGap) throws IOException {
        this.source = source;
        this.afterGap = afterGap;
        snapshots = source.snapshots();
        firstIndex = source.firstIndex();
        knownIndex = Math.max(
                source.commitIndex(),
                snapshots.isEmpty() ? 0 : snapshots.getFirst().index());
        commitIndex = Math.max(source.commitIndex(), Math.min(committedIndex, source.lastIndex()));
    }

    /** Null unless the source is a continuous backup that once fell too far behind. */
    @Nullable
    CommittedLog beforeGap() throws IOException {
        LogSource earlier = source.beforeGap();
        return earlier == null ? null : new CommittedLog(earlier, 0, this);
    }

    /** Whether the source has no committed entry after an index. */
    boolean endsAt(long index) {
        return afterGap == null && index == lastIndex();
    }

    long lastIndex() {
        return Math.max(commitIndex, knownIndex);
    }

    /** The last index of the whole source, committed or not. */
    long storedIndex() throws IOException {
        return afterGap == null ? Math.max(lastIndex(), source.lastIndex()) : afterGap.storedIndex();
    }

    /** The snapshots from which the log leads to an index, newest first. */
    List<SnapshotHead> snapshotsFor(long index) {
        return snapshots.stream().filter(head -> leads(head.index(), index)).toList();
    }

    /** Whether the log has every entry after one index, up to another. */
    boolean leads(long afterIndex, long toIndex) {
        return afterIndex == toIndex
                || (afterIndex < toIndex && afterIndex >= firstIndex - 1 && toIndex <= commitIndex);
    }

    boolean has(long index) {
        return leads(0, index) || !snapshotsFor(index).isEmpty();
    }

    /** Visits the entries after one index, up to the one that holds another, or until the visitor returns false. */
    void read(long afterIndex, long toIndex, Predicate<EntryFrame> visitor) throws IOException {
        if (afterIndex >= toIndex) {
            return;
        }
        try (LogSource.Entries entries = source.read(afterIndex + 1)) {
            for (long index = afterIndex + 1; index <= toIndex; ) {
                EntryFrame entry = entries.next();
                if (entry == null || entry.index() != index) {
                    throw new IOException(source.name() + " lacks the entry at index " + index);
                }
                UnknownEntryException.checkType(entry);
                index = entry.lastIndex() + 1;
                if (!visitor.test(entry)) {
                    return;
                }
            }
        } catch (UnknownEntryException e) {
            throw new IOException(source.name() + " was written by a newer release of Balsa; restore it with that", e);
        }
    }

    /**
     * The last index whose cluster time is at most {@code timeMs}. Entries with a later time may precede it, if the time was reset since:
     * those had a wrong time.
     *
     * @return 0 if the log begins at 1 and all of it is later; {@link #NONE} if the source lacks that part of the log
     */
    long indexAt(long timeMs, Consumer<String> warnings) throws IOException {
        TimeSearch search = new TimeSearch(timeMs);
        try {
            while (search.readIndex < commitIndex) {
                read(search.readIndex, commitIndex, search);
            }
        } catch (IOException e) {
            if (!search.isPast) {
                throw e;
            }
            warnings.accept("the log after index " + search.readIndex + " cannot be read, so a reset of the cluster"
                    + " time there would go unnoticed: " + e.getMessage());
        }
        long index = Math.min(search.foundIndex, lastIndex());
        return endsAt(index) || leads(index, index + 1) ? index : NONE;
    }

    /** What can be restored, as a sentence. */
    String describeRange() throws IOException {
        List<String> ranges = new ArrayList<>();
        for (CommittedLog part = this; part != null; part = part.beforeGap()) {
            long last = part.lastIndex();
            if (last > 0 && part.has(last)) {
                long first = part.leads(0, last)
                        ? 1
                        : part.snapshotsFor(last).getLast().index();
                Instant end = part.timeAt(last);
                String times = end.equals(Instant.EPOCH) ? "" : " (" + part.firstTime(first) + " to " + end + ")";
                ranges.addFirst(first + " to " + last + times);
            }
        }
        return ranges.isEmpty()
                ? source.name() + " has no snapshot that its log continues, and no committed log from index 1"
                : source.name() + " has the indexes " + String.join(" and ", ranges)
                        + (source.completeAtMs() > 0
                                ? ", and is complete as of " + Instant.ofEpochMilli(source.completeAtMs())
                                : "");
    }

    /** The entries that open a log have no time yet. */
    private Instant firstTime(long index) throws IOException {
        MutableLong timeMs = new MutableLong(timeAt(index).toEpochMilli());
        if (timeMs.get() == 0) {
            read(index, commitIndex, entry -> {
                timeMs.set(TimeStamps.millis(entry.clusterTimeMs()));
                return timeMs.get() == 0;
            });
        }
        return Instant.ofEpochMilli(timeMs.get());
    }

    private Instant timeAt(long index) throws IOException {
        return Instant.ofEpochMilli(
                TimeStamps.millis(at(index, SnapshotHead::clusterTimeMs, EntryFrame::clusterTimeMs)));
    }

    LogEnd end() throws IOException {
        long last = lastIndex();
        return new LogEnd(last == 0 ? 0 : at(last, SnapshotHead::term, EntryFrame::term), last);
    }

    private long at(long index, ToLongFunction<SnapshotHead> ofHead, ToLongFunction<EntryFrame> ofEntry)
            throws IOException {
        for (SnapshotHead head : snapshots) {
            if (head.index() == index) {
                return ofHead.applyAsLong(head);
            }
        }
        try (LogSource.Entries entries = source.read(index)) {
            EntryFrame entry = entries.next();
            if (entry == null) {
                throw new IOException(source.name() + " lacks the entry at index " + index);
            }
            return ofEntry.applyAsLong(entry);
        }
    }

    /** Time never falls within an era, so the heads of snapshots save most of the reading. */
    private final class TimeSearch implements Predicate<EntryFrame> {
        private final long timeMs;
        private long foundIndex;
        private long readIndex;
        private boolean isPast;

        TimeSearch(long timeMs) {
            this.timeMs = timeMs;
            foundIndex = newest(head -> TimeStamps.millis(head.clusterTimeMs()) <= timeMs);
            readIndex = Math.max(foundIndex, firstIndex - 1);
        }

        @Override
        public boolean test(EntryFrame entry) {
            boolean wasPast = isPast;
            readIndex = entry.lastIndex();
            isPast = TimeStamps.millis(entry.clusterTimeMs()) > timeMs;
            if (!isPast) {
                foundIndex = readIndex;
            } else if (!wasPast) {
                long era = TimeStamps.era(entry.clusterTimeMs());
                readIndex = Math.max(readIndex, newest(head -> TimeStamps.era(head.clusterTimeMs()) == era));
            }
            return readIndex == entry.lastIndex();
        }

        private long newest(Predicate<SnapshotHead> condition) {
            return snapshots.stream()
                    .filter(condition)
                    .mapToLong(SnapshotHead::index)
                    .max()
                    .orElse(0);
        }
    }
}
