package io.balsa.simulator.machine;

import io.balsa.spi.Journal;

/**
 * The reserve of a journal on a simulated disk. While the disk is full, every record uses it up, and deleted segments refill it. Entries wait
 * once it is gone. Votes, truncations and restarts always find room, because a real journal keeps a part for them.
 */
public final class SimReserve {
    /** Beyond what commands may use: for the entries that elections need. */
    private static final int OWN_ENTRIES_BYTES = 2_048;

    private boolean isFull;
    private boolean wasEverFull;
    private long size;
    private long left;
    private long changes;

    /** The disk becomes full, with that many bytes left for commands. */
    public void fill(long bytes) {
        isFull = true;
        wasEverFull = true;
        size = bytes;
        left = bytes;
        changes++;
    }

    /** The disk has room again. */
    public void free() {
        isFull = false;
        changes++;
    }

    /** Whether the disk is full, or ever was. */
    public boolean wasEverFull() {
        return wasEverFull;
    }

    /** As {@link Journal#spareBytes}. */
    public long spareBytes() {
        return isFull ? Math.max(0, left) : Journal.UNLIMITED;
    }

    /** How often {@link #spareBytes} may have risen. */
    public long changes() {
        return changes;
    }

    boolean admits(int length) {
        return !isFull || length <= left + OWN_ENTRIES_BYTES;
    }

    void use(int length) {
        left -= length;
    }

    void giveBack(int length) {
        left = Math.min(size, left + length);
        changes++;
    }
}
