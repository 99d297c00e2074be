package io.balsa.journal;

import io.balsa.journal.disk.DiskScheduler;
import io.balsa.spi.Journal;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import java.util.function.IntConsumer;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * What the record log needs from a disk: numbered segments of records that are only appended to, and small notes. Chronicle
 * Queue stands behind it in production, memory in tests, a simulated disk in simulation. A store knows nothing of what a
 * record means. Methods belong to the loop unless they say "any thread". Every failure is a {@link
 * io.balsa.spi.JournalException} or an {@link IOException} with a message for users.
 *
 * @hidden Internal, not part of the API.
 */
public interface RecordStore extends AutoCloseable {
    int VOTE_COPY_LENGTH = 56;

    /**
     * Hears what a store does by itself. Called on any thread; returns at once.
     *
     * @hidden Internal, not part of the API.
     */
    interface Listener {
        /** A sync failed, whoever asked for it: nothing that was written and not synced before is known to become durable. */
        void onFailedSync(String name, IOException cause);

        /** {@link #isReady} was no, and may be yes now. */
        void onReady();
    }

    /** Tells that listener from now on, also of a sync that failed before. At most once. */
    default void listen(Listener listener) {}

    /**
     * Whether a record of that length can be written, in a new segment if need be, without waiting for the disk. Also true where
     * writing it would fail.
     */
    default boolean isReady(int length) {
        return true;
    }

    /** As {@link Journal#spareBytes}. */
    default long spareBytes() {
        return Journal.UNLIMITED;
    }

    /**
     * Bits that no client can predict, from which a journal that has no salt yet makes one. Only a simulation or a test has a reason to
     * override this. With 0 the journal is written without a salt, as before data format 6.
     */
    default long newSalt() {
        return new SecureRandom().nextLong();
    }

    /** Schedules the background work on this store's disk. Constant; any thread. */
    default DiskScheduler scheduler() {
        return DiskScheduler.NONE;
    }

    /** Segments that are there, lowest number first, whatever state a crash left them in. */
    List<Long> segments();

    /** File or other name of a segment, for messages. Any thread. */
    String nameOf(long segment);

    /** Opens a segment for reading, also the one that is being written. Any thread. */
    SegmentBytes read(long segment) throws IOException;

    /** Whether {@link #begin} would neither wait nor fail for lack of space. */
    default boolean canBegin() {
        return true;
    }

    /** As {@link #read}, from the disk itself where possible. {@code pace} is given the length of each read before it is made. */
    default SegmentBytes readDirect(long segment, IntConsumer pace) throws IOException {
        return read(segment);
    }

    /** Begins a segment, which must not exist; claims go there from now on. */
    void begin(long segment);

    /** Whether the segment that was begun last has room for a record of that length. */
    boolean fits(int length);

    /**
     * Claims space for the next record in {@link #buffer()}, with whatever is there; waits, bounded, until the space is really allocated.
     *
     * @return offset in the buffer
     */
    int claim(int length);

    /** Offset in its segment of the record that was claimed last. */
    int offset();

    /** Where claimed space lies; valid until the next claim. */
    MutableDirectBuffer buffer();

    /** Publishes the record that was claimed last, of that length. */
    void commit(int length);

    /** Returns once everything committed to that segment before the call, and its name, are durable; at once when it was deleted. Any thread. */
    void force(long segment) throws IOException;

    /**
     * Writes bytes where they are already. The next {@link #force} of that segment then covers them, even after one that failed
     * and left pages that the system takes for written. Before the first {@link #begin}.
     *
     * @param offset in the segment
     * @param bytes  from their first on
     */
    void rewrite(long segment, int offset, DirectBuffer bytes, int length) throws IOException;

    /** Deletes a segment and returns once that is durable; a deletion that failed can be tried again. Any thread. */
    void delete(long segment) throws IOException;

    /** The note of that name, or null. Any thread. */
    byte @Nullable [] note(String name) throws IOException;

    /** Replaces the note of that name, as a whole, and returns once it is durable. Any thread, one at a time. */
    void note(String name, byte[] content) throws IOException;

    /** The last mark that is readable; 0 for none. */
    long mark() throws IOException;

    /** Notes how far the stream is known to be durable. Cheap, may be lost by a power cut, never torn. Any thread, one at a time. */
    void mark(long position) throws IOException;

    /** As {@link io.balsa.spi.Journal#replayRecord}. */
    default @Nullable MutableDirectBuffer replayRecord(int groupId) {
        return null;
    }

    /** As {@link io.balsa.spi.Journal#dropReplayRecord}. */
    default void dropReplayRecord(int groupId) {}

    /** The second copy of term and vote; any other length than {@link #VOTE_COPY_LENGTH} for none. */
    default byte[] voteCopy() throws IOException {
        return new byte[0];
    }

    /** Replaces it, in space that is already allocated. With {@code force} it is durable on return. By the thread that marks. */
    default void voteCopy(byte[] content, boolean force) throws IOException {}

    /** A positive number that stays the same as long as the page cache does; 0 if there is none. */
    default long bootId() {
        return 0;
    }

    /** Releases everything after a bounded wait. Idempotent. */
    @Override
    void close();
}
