package io.balsa.internal.statemachine;

import io.balsa.spi.ArrayCost;
import org.jspecify.annotations.Nullable;

/** Blocks of results that sessions have released, by sizes that are powers of two, so that applying commands allocates nothing. Loop thread. */
final class BlockPool {
    private static final int SMALLEST_BITS = 4;
    private static final int LARGEST_BITS = 15;

    /** A longer block takes exactly its length, and is not used again. */
    static final int LARGEST = 1 << LARGEST_BITS;

    /** Beyond this, blocks are left to the garbage collector. */
    private static final int MAX_BYTES = 16 << 20;

    /** What a block takes beside its results, roughly. */
    private static final int OVERHEAD = 128;

    /** Shared by empty pools, and never written. */
    private static final @Nullable RetainedBlock[] NONE = new RetainedBlock[LARGEST_BITS + 1];

    private @Nullable RetainedBlock[] free = NONE;
    private int bytes;
    private long retainedBytes;

    // Since they were last taken.
    private long addedBytes;
    private int dropped;

    static int heapBytes(RetainedBlock block) {
        int capacity = block.bytes.capacity();
        // Blocks of short results end soon after the largest pooled size, and leave little of a region unused.
        long taken = capacity <= 2 * LARGEST ? capacity : ArrayCost.of(capacity);
        return (int) Math.min(Integer.MAX_VALUE, OVERHEAD + taken);
    }

    /** The heap that the results of all sessions take. It differs between replicas. */
    long retainedBytes() {
        return retainedBytes;
    }

    /** Negative for what was released. */
    void addRetained(long change) {
        retainedBytes += change;
        addedBytes += Math.max(0, change);
    }

    /** Of the blocks that wait to be used again. */
    int freeBytes() {
        return bytes;
    }

    /** What was retained since the last call, whatever was released meanwhile. */
    long takeAddedBytes() {
        long added = addedBytes;
        addedBytes = 0;
        return added;
    }

    void onDropped(int results) {
        dropped += results;
    }

    /** How many results were dropped since the last call. */
    int takeDropped() {
        int count = dropped;
        dropped = 0;
        return count;
    }

    RetainedBlock take(int length) {
        int bits = bitsFor(length);
        if (bits > LARGEST_BITS) {
            return new RetainedBlock(length);
        }
        RetainedBlock block = free[bits];
        if (block == null) {
            return new RetainedBlock(1 << bits);
        }
        free[bits] = block.next;
        block.next = null;
        bytes -= heapBytes(block);
        return block;
    }

    void give(RetainedBlock block) {
        int bits = bitsFor(block.bytes.capacity());
        if (bits <= LARGEST_BITS && bytes < MAX_BYTES && !block.isLent) {
            if (free == NONE) {
                free = NONE.clone();
            }
            block.isPacked = false;
            block.next = free[bits];
            free[bits] = block;
            bytes += heapBytes(block);
        }
    }

    void clear() {
        free = NONE;
        bytes = 0;
    }

    private static int bitsFor(int length) {
        return Integer.SIZE - Integer.numberOfLeadingZeros(Math.max(length, 1 << SMALLEST_BITS) - 1);
    }
}
