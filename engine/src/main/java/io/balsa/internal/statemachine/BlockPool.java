package io.balsa.internal.statemachine;

import io.balsa.internal.statemachine.RetainedResults.Block;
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
    private static final @Nullable Block[] NONE = new Block[LARGEST_BITS + 1];

    private @Nullable Block[] free = NONE;
    private int bytes;
    private long retainedBytes;

    static int heapBytes(Block block) {
        return OVERHEAD + block.bytes.capacity();
    }

    /** The heap that the results of all sessions take. It differs between replicas. */
    long retainedBytes() {
        return retainedBytes;
    }

    /** Negative for what was released. */
    void addRetained(long change) {
        retainedBytes += change;
    }

    Block take(int length) {
        int bits = bitsFor(length);
        if (bits > LARGEST_BITS) {
            return new Block(length);
        }
        Block block = free[bits];
        if (block == null) {
            return new Block(1 << bits);
        }
        free[bits] = block.next;
        block.next = null;
        bytes -= heapBytes(block);
        return block;
    }

    void give(Block block) {
        int bits = bitsFor(block.bytes.capacity());
        if (bits <= LARGEST_BITS && bytes < MAX_BYTES && !block.isLent) {
            if (free == NONE) {
                free = NONE.clone();
            }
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
