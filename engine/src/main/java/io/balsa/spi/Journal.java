package io.balsa.spi;

import java.util.function.LongConsumer;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The durable record of one node: entries, truncations, and (term, vote), in one stream, so that they can never be
 * reordered.
 *
 * <p>Every write returns at once with a <em>position</em>: the length in bytes of the stream up to and including it, rising
 * for the life of the journal. A write is durable once {@link #poll} has reported a position at or beyond its own. What
 * "durable" survives is the journal's {@link #durability()}.
 *
 * <p>Fail-stop: once a write or a sync failed, every later call that writes or polls throws {@link JournalException}, and
 * no later position is ever reported.
 *
 * <p>All methods are called by the loop thread. Implementations may use threads of their own for syncs and cold reads and
 * hand the results over in {@link #poll}.
 */
public interface Journal extends AutoCloseable {
    /** What the journal held when it was opened. Constant. */
    Recovered recovered();

    /** The level of durability in force, as shown to users: {@code fsync}, {@code page-cache}, {@code memory}. */
    String durability();

    /**
     * Whether this journal takes entries that cover many indexes ({@link EntryFrame#isBatch}). It must step from entry to entry by {@link
     * EntryFrame#lastIndex}, and never cut one. While the journal of any member says no, the cluster writes one entry for each command. Constant.
     */
    default boolean storesBatches() {
        return false;
    }

    /**
     * Appends entries: a run of templates {@code Entry}, back to back, consecutive in index, beginning right after the last
     * index of the journal. Each has a right checksum, on which the journal may rely to detect damage.
     *
     * @param frames     buffer that holds them; not kept beyond the call
     * @param offset     of the first
     * @param length     of all, in bytes; a multiple of 8
     * @param firstIndex of the run
     * @param lastIndex  of the run
     * @return the position after the write
     */
    long append(DirectBuffer frames, int offset, int length, long firstIndex, long lastIndex);

    /**
     * Whether entries of that length can be appended now without waiting for the disk. Term and vote, and truncations, always can. After a
     * no {@link #onProgress} tells when to ask again. Also true where appending would fail, so that the failure is met.
     *
     * @param length of all frames, in bytes; of more than one entry at most {@link #maxReadyLength}
     */
    default boolean isReady(int length) {
        return true;
    }

    /**
     * Most bytes of frames that {@link #isReady} answers for. A longer run may need files that it does not ask for, unless that is a single
     * entry. Constant.
     */
    default int maxReadyLength() {
        return Integer.MAX_VALUE;
    }

    /**
     * Removes every entry from {@code fromIndex} on, which is never inside a batch; nothing removed may ever come back.
     *
     * @return the position after the write
     */
    long truncateFrom(long fromIndex);

    /**
     * Records term and vote, together.
     *
     * @param votedFor node id; 0 for nobody
     * @return the position after the write
     */
    long storeVote(long term, int votedFor);

    /**
     * Marks the end of the writes of one turn: what was written so far should become durable soon. One sync covers all that
     * accumulated while the last one ran.
     */
    void flush();

    /**
     * Reports what happened since the last call.
     *
     * @return the number of reports made
     */
    int poll(JournalEvents events);

    /**
     * Has {@code listener} run whenever {@link #poll} has more to report or {@link #isReady} more to admit than before, by the thread that made it so; it returns at
     * once. Called before the first write, at most once.
     */
    default void onProgress(Runnable listener) {}

    /**
     * Has {@code listener} told after each sync how many nanoseconds it took, by the thread that synced; it returns at once. Called before
     * the first write, at most once.
     */
    default void onSync(LongConsumer listener) {}

    /**
     * Asks for entries that are no longer in memory. They are reported by {@link #poll}, at most {@code maxBytes} of them
     * but at least one, from the entry that covers {@code fromIndex} on. The caller checks that they were not truncated meanwhile; of a read
     * whose entries were, nothing may be left, and it is reported with length 0. Every read is reported exactly once. One
     * read per token may be under way.
     *
     * @param token     of the caller's choice, reported with the entries
     * @param fromIndex first index wanted; in the journal
     * @param toIndex   last index wanted, inclusive; in the journal
     */
    void read(long token, long fromIndex, long toIndex, int maxBytes);

    /**
     * A small text that the engine keeps beside the log, for what changes seldom and must outlive the process.
     *
     * @return its content; empty when there is none yet; null when this journal keeps no notes
     */
    default byte @Nullable [] note(String name) {
        return null;
    }

    /** Replaces a note as a whole, and returns at once. When that fails the journal does, as with any write. */
    default void keepNote(String name, byte[] content) {}

    /** Whether every note is durable. */
    default boolean hasKeptNotes() {
        return true;
    }

    /** Returns once every note is durable: before the loop turns, which must not wait. */
    default void awaitNotes() {}

    /** The snapshots beside the log; null when this journal keeps none. */
    default @Nullable SnapshotStore snapshots() {
        return null;
    }

    /**
     * Begins the log anew behind a snapshot that reaches beyond its end, or whose last entry is another than the log's: every entry goes,
     * and the next that is appended is the one after {@code head.index()}. Term and vote stay. The snapshot is durable already.
     *
     * <p>Durable with the position that is returned. A crash before that leaves the log as it was, or the new one; never a part of each.
     * A read that is under way is reported as after a truncation. May wait for the disk as long as a new file takes.
     *
     * @return the position after the write
     * @throws IllegalArgumentException when that would lose entries that follow the snapshot, or the snapshot ends before what was purged
     * @throws UnsupportedOperationException when this journal cannot begin anew
     */
    default long beginAfter(SnapshotHead head) {
        throw new UnsupportedOperationException("this journal cannot begin anew behind a snapshot");
    }

    /** Lowest index held now. */
    default long firstIndex() {
        return recovered().firstIndex();
    }

    /**
     * Drops entries below {@code index} where whole files can go; what remains may begin lower. The term of the entry before what
     * remains and the configuration in force there stay known, so a snapshot can be restored at any index from {@code index - 1} on.
     */
    void purgeBefore(long index);

    /**
     * Makes what was written durable as far as still possible, releases the directory, and waits a bounded time for helper
     * threads. Idempotent.
     */
    @Override
    void close();
}
