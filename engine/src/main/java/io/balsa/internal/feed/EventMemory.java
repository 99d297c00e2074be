package io.balsa.internal.feed;

import io.balsa.config.LimitsConfig;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * The heap for events that are not on the disk yet. It hands out all their blocks, and keeps them within {@code balsa.limits.max-feed-event-bytes}.
 * Only an event that is longer than that exceeds it. The groups of a host share one. Loop thread.
 */
public final class EventMemory {
    /** Left for an array's header, because G1 gives whole regions to an array that is only a little longer than a power of two. */
    private static final int SLACK = 64;

    private static final int FIRST_CAPACITY = 256 - SLACK;
    private static final int LONGEST_BLOCK = (1 << 20) - SLACK;
    private static final int BLOCKS = 16;

    /** A block ends at this length. */
    final int blockLength;

    /** The logs that have complete blocks in memory. */
    final SequencedSet<Holder> writers = new LinkedHashSet<>();

    /** The logs that are filling a block, in the order in which they began. */
    private final SequencedSet<Holder> fillers = new LinkedHashSet<>();

    final long limit;

    /** The events that the entries still to be applied will probably have. */
    long expected;

    /** The capacity of all blocks except the spare one. */
    private long used;
    /** The part of that which the fillers have. */
    private long inTails;

    private @Nullable EventBlock spare;

    /** A replica's log of events. */
    interface Holder {
        /** Completes the block that it is filling. */
        void endTail();

        /** Frees complete blocks, toward room for so many bytes. It may wait for the disk. */
        void freeMemory(int bytes);
    }

    public EventMemory(LimitsConfig limits) {
        limit = limits.maxFeedEventBytes() == 0 ? 1 << 20 : limits.maxFeedEventBytes();
        blockLength = Math.clamp(limit / BLOCKS, 1, LONGEST_BLOCK);
    }

    /** Whether commands should wait for the disk. The rest of the limit lets a usual command end without writing on the loop. */
    boolean isBackedUp() {
        return used > limit - 2L * blockLength && !writers.isEmpty();
    }

    /**
     * A block for a log to fill. The fillers have at most half of the limit, so the oldest ones end their blocks early.
     *
     * @param bytes that it must hold. It is up to twice as long
     */
    EventBlock newTail(Holder log, int bytes) {
        long rounded = Math.max(FIRST_CAPACITY, 2 * Long.highestOneBit(bytes + SLACK - 1L) - SLACK);
        int capacity = Math.max(bytes, (int) Math.min(rounded, blockLength));
        while (inTails + capacity > limit / 2 && oldestFillerBeside(log) instanceof Holder oldest) {
            oldest.endTail();
        }
        makeRoom(capacity);
        EventBlock block = spare != null && spare.capacity() == capacity ? spare : new EventBlock(new byte[capacity]);
        spare = block == spare ? null : spare;
        add(block);
        fillers.add(log);
        inTails += capacity;
        return block;
    }

    private @Nullable Holder oldestFillerBeside(Holder log) {
        for (Holder filler : fillers) {
            if (filler != log) {
                return filler;
            }
        }
        return null;
    }

    /** @param isLast whether the log has no new one */
    void onTailEnded(Holder log, EventBlock tail, boolean isLast) {
        inTails -= tail.capacity();
        if (isLast) {
            fillers.remove(log);
        }
    }

    /** Frees complete blocks until so many more bytes fit. A command cannot wait for a later turn, so the loop writes them itself. */
    void makeRoom(int bytes) {
        while (!hasRoom(bytes) && !writers.isEmpty()) {
            writers.getFirst().freeMemory(bytes);
        }
    }

    boolean hasRoom(int bytes) {
        return used + bytes <= limit;
    }

    /** Counts a block. */
    void add(EventBlock block) {
        used += block.capacity();
        spare = used + blockLength > limit ? null : spare;
    }

    /** @param isReusable false if a write may still read it */
    void release(EventBlock block, boolean isReusable) {
        used -= block.capacity();
        if (isReusable && block.capacity() == blockLength) {
            block.clear();
            spare = block;
        }
    }

    void releaseSpare() {
        spare = null;
    }

    /** What is neither used nor expected. */
    long room() {
        return limit - used - expected;
    }
}
