package io.balsa.spi;

import java.util.function.LongConsumer;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The write-ahead log of one node. Entries, truncations, and term and vote go into one stream, so that they can never be reordered.
 *
 * <p>Every write returns at once with a <em>position</em>: the length in bytes of the stream up to and including that write, which only
 * increases while the journal is open. A write is durable once {@link #poll} has reported a position at or beyond its own.
 * {@link #durability()} names the failures that a durable write survives.
 *
 * <p>Fail-stop: after a write or sync has failed, every later call that writes or polls throws {@link JournalException}, and no later
 * position is ever reported.
 *
 * <p>The event loop calls all methods. An implementation may sync and read on its own threads, and deliver the results in {@link #poll}.
 */
public interface Journal extends AutoCloseable {
    /** What {@link #spareBytes} returns while the disk has room. */
    long UNLIMITED = Long.MAX_VALUE;

    /** @hidden Internal, not part of the API. */
    int REPLAY_RECORD_LENGTH = 248;

    /** What the journal held when it was opened. Constant. */
    Recovered recovered();

    /** The durability level, as shown to users: {@code fsync}, {@code page-cache} or {@code memory}. */
    String durability();

    /**
     * How long a leader may hold entries under a steady stream, so that the members sync less often. With 0, which suits a journal that does not
     * sync, it replicates each entry at once. Constant.
     */
    default long maxSyncDelayNs() {
        return 0;
    }

    /**
     * Whether this journal accepts batch entries, which cover many indexes ({@link EntryFrame#isBatch}). It must then step from entry to
     * entry with {@link EntryFrame#lastIndex}, and never split one. While any member's journal returns false, the cluster writes one entry
     * per command. Constant.
     */
    default boolean storesBatches() {
        return false;
    }

    /**
     * Whether this is Balsa's own journal. A node that founds a cluster with it assumes that absent members have it too (Rule 37). Constant.
     *
     * @hidden Internal, not part of the API.
     */
    default boolean isShipped() {
        return false;
    }

    /**
     * Appends {@linkplain EntryFrame entries} that lie back to back and have consecutive indexes, starting right after the journal's last
     * index. Each has a valid checksum, on which the journal may rely to detect corruption.
     *
     * @param frames buffer that holds them; not kept beyond the call
     * @param offset of the first
     * @param length of all, in bytes; a multiple of 8
     * @param firstIndex of the run
     * @param lastIndex of the run
     * @return the position after the write
     */
    long append(DirectBuffer frames, int offset, int length, long firstIndex, long lastIndex);

    /**
     * Whether entries of this length can be appended now without waiting for the disk. Term and vote, and truncations, always can. After
     * false, {@link #onProgress} signals when to ask again. Also true if appending would fail, so that the failure surfaces.
     *
     * @param length total bytes of the frames; at most {@link #maxReadyLength} unless it is a single entry
     */
    default boolean isReady(int length) {
        return true;
    }

    /**
     * The largest length of several entries for which {@link #isReady} is reliable. A longer run may need files that it does not check for,
     * unless the run is a single entry. Constant.
     */
    default int maxReadyLength() {
        return Integer.MAX_VALUE;
    }

    /**
     * The longest entry that {@link #append} takes, in bytes with its header. Constant.
     *
     * @hidden Internal, not part of the API.
     */
    default int maxEntryLength() {
        return Integer.MAX_VALUE;
    }

    /**
     * {@link #UNLIMITED} while the disk has room. While it is full, the bytes of commands that the journal can still store in space that it
     * has set aside. Even at 0 it should take votes, truncations and the few entries that elections need. Called often, so it must be cheap.
     */
    default long spareBytes() {
        return UNLIMITED;
    }

    /**
     * Removes every entry from {@code fromIndex} on, which is never inside a batch. A removed entry must never reappear.
     *
     * @return the position after the write
     */
    long truncateFrom(long fromIndex);

    /**
     * Records term and vote atomically.
     *
     * @param votedFor node id; 0 for none
     * @return the position after the write
     */
    long storeVote(long term, int votedFor);

    /**
     * Marks the end of one turn's writes, which should become durable soon. One sync covers all writes made while the previous sync ran
     * (group commit).
     */
    void flush();

    /**
     * Reports what happened since the last call.
     *
     * @return the number of reports made
     */
    int poll(JournalEvents events);

    /**
     * Registers a listener to run whenever {@link #poll} has more to report or {@link #isReady} accepts more than before. It runs on the
     * thread that made the progress, and does not block. Called at most once, before the first write.
     */
    default void onProgress(Runnable listener) {}

    /**
     * Registers a listener for the duration of each sync, in nanoseconds. It runs on the thread that synced, and does not block. Called at
     * most once, before the first write.
     */
    default void onSync(LongConsumer listener) {}

    /**
     * Starts an asynchronous read of entries that are no longer in memory. {@link #poll} reports at most {@code maxBytes} of them, but at
     * least one entry, starting with the entry that covers {@code fromIndex}. The caller checks that they were not truncated meanwhile; if
     * none is left, the read is reported with length 0. Every read is reported exactly once. Only one read per token may be in flight.
     *
     * @param token of the caller's choice, reported with the entries
     * @param fromIndex first index wanted; in the journal
     * @param toIndex last index wanted, inclusive; in the journal
     */
    void read(long token, long fromIndex, long toIndex, int maxBytes);

    /**
     * As {@link #read}, for the compaction of a host's journal. Unless it is urgent, the read may be delayed in favour of the syncs.
     *
     * @hidden Internal, not part of the API.
     */
    default void readToCompact(long token, long fromIndex, long toIndex, int maxBytes, boolean isUrgent) {
        read(token, fromIndex, toIndex, maxBytes);
    }

    /**
     * Reads a note: a small named value that the engine stores beside the log, for data that rarely changes and must survive a restart.
     *
     * @return its content; empty if there is none yet; null if this journal does not store notes
     */
    default byte @Nullable [] note(String name) {
        return null;
    }

    /** Replaces a note atomically, and returns at once. If the write fails, the journal fails, as with any other write. */
    default void keepNote(String name, byte[] content) {}

    /** Whether every note is durable. */
    default boolean hasKeptNotes() {
        return true;
    }

    /** Blocks until every note is durable. Called before the event loop starts, because the loop must not block. */
    default void awaitNotes() {}

    /**
     * {@link #REPLAY_RECORD_LENGTH} bytes in which a replica records what it has computed; zeros at first. A write survives the end of the
     * process, and may be lost or torn by a power cut. Any thread; may block.
     *
     * @return null if this journal keeps none, or has no room for it
     * @hidden Internal, not part of the API.
     */
    default @Nullable MutableDirectBuffer replayRecord(int groupId) {
        return null;
    }

    /**
     * Frees the {@link #replayRecord} of a deleted group. Does not block.
     *
     * @hidden Internal, not part of the API.
     */
    default void dropReplayRecord(int groupId) {}

    /** The snapshots beside the log; null when this journal keeps none. */
    default @Nullable SnapshotStore snapshots() {
        return null;
    }

    /**
     * Restarts the log after a snapshot that reaches beyond its end, or whose last entry conflicts with it. Every entry is removed, and the
     * next one appended follows {@code head.index()}. Term and vote are kept. The snapshot is already durable.
     *
     * <p>The change is atomic, and durable with the returned position: a crash before that leaves either the old log or the new one. A read
     * in flight is reported as after a truncation. May block for as long as it takes to create a file.
     *
     * @return the position after the write
     * @throws IllegalArgumentException when that would lose entries that follow the snapshot, or the snapshot ends before what was purged
     * @throws UnsupportedOperationException if this journal cannot restart its log
     */
    default long beginAfter(SnapshotHead head) {
        throw new UnsupportedOperationException("this journal cannot be reset to a snapshot");
    }

    /**
     * Bytes that scrubbing has read from the journal and the snapshots. Any thread.
     *
     * @hidden Internal, not part of the API.
     */
    default long scrubbedBytes() {
        return 0;
    }

    /**
     * Completed passes of the scrub. Any thread.
     *
     * @hidden Internal, not part of the API.
     */
    default long scrubPasses() {
        return 0;
    }

    /**
     * For how long background work of that kind has occupied the disk since the journal was opened, including work in progress. Never
     * decreases, does not block and allocates nothing. Any thread.
     *
     * @hidden Internal, not part of the API.
     */
    default long diskWorkNs(DiskWork kind) {
        return 0;
    }

    /**
     * Null if this journal cannot be repaired while it is open. A caller takes over the duty to fill its holes.
     *
     * @hidden Internal, not part of the API.
     */
    default @Nullable JournalRepair repair() {
        return null;
    }

    /** Lowest index held now. */
    default long firstIndex() {
        return recovered().firstIndex();
    }

    /**
     * Compacts the log: drops entries below {@code index} where whole files can be deleted, so the remaining log may start lower. The term
     * of the entry before the remaining log, and the configuration at that entry, are kept, so that a snapshot can be restored at any index
     * from {@code index - 1} on.
     */
    void purgeBefore(long index);

    /**
     * Makes what was written durable as far as still possible, releases the directory, and waits a bounded time for helper
     * threads. Idempotent.
     */
    @Override
    void close();
}
