package io.balsa.spi;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The log and the snapshots of a stopped replica, as its next start would see them. A replica does not store its commit index, so only what a
 * snapshot covers is known to be committed. Not thread safe.
 *
 * @hidden Internal, not part of the API.
 */
public abstract class ReplicaLog implements LogSource {
    private final LogSource snapshots;
    private final List<SnapshotHead> heads;
    private final long snapshotIndex;
    private final long firstIndex;
    private final long lastIndex;

    protected ReplicaLog(Recovered log, LogSource snapshots) throws IOException {
        this.snapshots = snapshots;
        heads = snapshots.snapshots();
        snapshotIndex = heads.isEmpty() ? 0 : heads.getFirst().index();
        // The replica stopped after it had received a snapshot, and before it had discarded the log that this replaces.
        boolean isReplaced = snapshotIndex >= log.firstIndex()
                && (snapshotIndex > log.lastIndex()
                        || termAt(log, snapshotIndex) != heads.getFirst().term());
        firstIndex = isReplaced ? snapshotIndex + 1 : log.firstIndex();
        lastIndex = isReplaced ? snapshotIndex : log.lastIndex();
    }

    private static long termAt(Recovered log, long index) {
        long term = 0;
        for (Recovered.TermRun run : log.runs()) {
            term = run.firstIndex() <= index ? run.term() : term;
        }
        return term;
    }

    @Override
    public String name() {
        return snapshots.name();
    }

    @Override
    public List<SnapshotHead> snapshots() {
        return heads;
    }

    @Override
    public SnapshotStore.Content open(SnapshotHead head) throws IOException {
        return snapshots.open(head);
    }

    @Override
    public @Nullable EventStore events() throws IOException {
        return snapshots.events();
    }

    @Override
    public long firstIndex() {
        return firstIndex;
    }

    @Override
    public long commitIndex() {
        return snapshotIndex;
    }

    @Override
    public long lastIndex() {
        return lastIndex;
    }

    /** For {@link Entries#next}, when the journal no longer has what its recovery found. */
    protected IOException lost(long index) {
        return new IOException("entry " + index + " can no longer be read from " + name()
                + "; check the disk, or use the directory of another member");
    }
}
