package io.balsa.simulator;

import io.balsa.internal.platform.BufferPool;
import io.balsa.simulator.machine.Chance;
import java.util.Arrays;

/**
 * Makes loops elastic: all borrow from one pool, and release their buffers after turns chosen at random.
 *
 * @hidden Internal, not part of the API.
 */
public final class Lender {
    private static final int POOL_BYTES = 1 << 20;
    private static final int MIN_OVERWRITTEN_BYTES = 64;
    private static final int MAX_OVERWRITTEN_BYTES = 8192;
    private static final int PERCENT = 100;
    private static final byte RUBBISH = (byte) 0xA5;

    private final Chance chance;
    private BufferPool pool = BufferPool.NONE;
    private int releasePercent;

    Lender(Chance chance) {
        this.chance = chance;
    }

    /** Loops that start from now on are elastic, and release their buffers after that share of their turns. */
    public void begin(int percent) {
        pool = new BufferPool(POOL_BYTES);
        releasePercent = percent;
    }

    BufferPool pool() {
        return pool;
    }

    /** Whether a loop releases its buffers after this turn. */
    boolean isReleaseDue() {
        return releasePercent > 0 && chance.below(PERCENT) < releasePercent;
    }

    /** Overwrites what came back last, so that a loop that still reads it, or expects zeros, goes wrong. */
    void onReleased() {
        for (int length = MIN_OVERWRITTEN_BYTES; length <= MAX_OVERWRITTEN_BYTES; length *= 2) {
            byte[] bytes = pool.takeBytes(length);
            Arrays.fill(bytes, RUBBISH);
            pool.giveBytes(bytes);
        }
    }
}
