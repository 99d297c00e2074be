package io.balsa.journal;

import io.balsa.journal.errors.FileErrors;
import io.balsa.spi.JournalException;
import io.balsa.spi.LogEnd;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Keeps the {@link VoteCopy} up to date. A vote counts as durable only when its copy is. */
final class VoteCopies {
    private final RecordStore store;
    private final boolean pageCache;
    /** Null in a journal that keeps no copy. */
    private volatile @Nullable VoteCopy latest;

    /** What the present sync covers. */
    private @Nullable VoteCopy covered;

    private @Nullable VoteCopy written;

    VoteCopies(RecordStore store, boolean pageCache) {
        this.store = store;
        this.pageCache = pageCache;
    }

    /** Writes the first copy of an incarnation. */
    void start(long incarnation, Salt salt, LogState state) throws IOException {
        long boot = pageCache ? store.bootId() : VoteCopy.SYNCED;
        latest = new VoteCopy(incarnation, state.term(), state.votedFor(), boot, salt, null);
        write(latest, !pageCache);
    }

    /** A vote was written to the stream. Loop thread, before it asks for the sync. */
    void onVote(LogState state) {
        VoteCopy before = latest;
        if (before != null) {
            latest = before.with(state, null);
            if (pageCache) {
                writeOnLoop();
            }
        }
    }

    private void writeOnLoop() {
        try {
            write(latest, false);
        } catch (IOException cause) {
            throw new JournalException("the journal could not copy its vote: " + FileErrors.describe(cause), cause);
        }
    }

    /** A sync begins. A vote that is written later waits for the next one, so the copy is never ahead of the synced segments. */
    void beginSync() {
        covered = latest;
    }

    /** With fsync, the thread that syncs calls this before it reports a position. */
    void write() throws IOException {
        write(covered, !pageCache);
    }

    private void write(@Nullable VoteCopy copy, boolean force) throws IOException {
        if (copy != null && !copy.equals(written)) {
            store.voteCopy(copy.bytes(), force);
            written = copy;
        }
    }

    /** Records where the log ends, once nothing else writes. Closing the store syncs it. */
    void close(LogState state) {
        VoteCopy copy = latest;
        if (copy != null) {
            latest = copy.with(state, new LogEnd(state.lastTerm(), state.lastIndex()));
            writeOnLoop();
        }
    }
}
