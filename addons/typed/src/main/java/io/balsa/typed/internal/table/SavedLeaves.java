package io.balsa.typed.internal.table;

import java.lang.invoke.VarHandle;
import java.util.Arrays;

/**
 * What leaves held when a snapshot began, so that their table can go on changing them in place. Copies of the leaves would be young objects
 * that all survive, and moving them pauses the node for about a millisecond per megabyte. The arrays here are so large that G1 never moves them.
 *
 * <p>One thread saves, and another reads. As in a sequence lock, a leaf gets a new epoch before it changes, and the reader looks at the epoch
 * after it has copied the leaf.
 */
final class SavedLeaves {
    private static final int FIRST_CHUNK = 1 << 16;
    private static final int CHUNK_SHIFT = 32;
    private static final int ARRAY_HEADER = 64;

    /** The size of G1's regions for this heap. */
    private static final int LAST_CHUNK =
            Math.clamp(Long.highestOneBit(Runtime.getRuntime().maxMemory() / 1024 - 1), 1 << 20, 1 << 25);

    private volatile byte[][] chunks = {};
    private int used;

    /** Before the first change of a leaf, which gets a new epoch. */
    void save(byte[] leaf, long epoch) {
        byte[][] all = chunks;
        if (all.length == 0 || leaf.length > all[all.length - 1].length - used) {
            int length = all.length == 0
                    ? FIRST_CHUNK
                    : Math.min(4 * (all[all.length - 1].length + ARRAY_HEADER), LAST_CHUNK);
            all = Arrays.copyOf(all, all.length + 1);
            all[all.length - 1] = new byte[Math.max(leaf.length, length - ARRAY_HEADER)];
            used = 0;
            chunks = all;
        }
        System.arraycopy(leaf, 0, all[all.length - 1], used, leaf.length);
        Leaf.setSavedAt(leaf, (long) (all.length - 1) << CHUNK_SHIFT | used);
        used += leaf.length;
        VarHandle.releaseFence();
        Leaf.setEpoch(leaf, epoch);
        VarHandle.storeStoreFence();
    }

    /**
     * A leaf as it was at the end of an epoch.
     *
     * @param room is used if it is twice as long as the leaf: the slots lie at its start and the entries at its end, as in any leaf
     */
    byte[] read(byte[] leaf, long epoch, byte[] room) {
        byte[] copy = room.length >= 2 * leaf.length ? room : new byte[4 * leaf.length];
        System.arraycopy(leaf, 0, copy, 0, leaf.length);
        VarHandle.acquireFence();
        if (Leaf.epoch(leaf) > epoch) {
            VarHandle.acquireFence();
            long at = Leaf.savedAt(leaf);
            System.arraycopy(chunks[(int) (at >>> CHUNK_SHIFT)], (int) at, copy, 0, leaf.length);
        }
        System.arraycopy(copy, 0, copy, copy.length - leaf.length, leaf.length);
        return copy;
    }
}
