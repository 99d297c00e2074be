package io.balsa.benchmarks.peer;

import java.nio.ByteOrder;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.DirectBuffer;

/**
 * The state machine of every peer: counts commands and folds their tokens into a hash, so that a node that skipped or
 * repeated one is seen. Written by the thread that applies, read by any.
 */
public final class Tape {
    private static final long PRIME = 0x100000001b3L;

    /** The most that later calls make up for a sleep that was too long, so that a stall is not followed by a burst of free calls. */
    private static final long MAX_OVERSLEPT_NS = 2_000_000;

    private static final int MS_NS = 1_000_000;

    private final long costNs;
    private final boolean waits;
    private long oversleptNs;
    private long hash;

    /** Written with release semantics: a volatile write would cost each command a fence on each node. */
    private final AtomicLong applied = new AtomicLong();

    /** Whose calls cost nothing. */
    public Tape() {
        this(Cost.NONE);
    }

    public Tape(Cost cost) {
        this.costNs = cost.us() * 1000L;
        this.waits = cost.waits();
    }

    /** Applies the command that lies there. @return its token, which is the answer */
    public long apply(DirectBuffer buffer, int offset) {
        if (costNs > 0) {
            spendCost();
        }
        long token = buffer.getLong(offset, ByteOrder.LITTLE_ENDIAN);
        hash = fold(hash, token);
        applied.setRelease(applied.getPlain() + 1);
        return token;
    }

    /** Answers a query. @return how many commands were applied */
    public long query() {
        if (costNs > 0) {
            spendCost();
        }
        return applied();
    }

    private void spendCost() {
        long endNs = System.nanoTime() + costNs;
        if (!waits) {
            while (System.nanoTime() - endNs < 0) {
                Thread.onSpinWait();
            }
            return;
        }
        // A sleep ends some 50 µs late. The next ones are shorter by that, which keeps the mean at the cost.
        long sleepNs = costNs - oversleptNs;
        if (sleepNs > 0) {
            sleep(sleepNs);
        }
        oversleptNs = Math.clamp(oversleptNs + System.nanoTime() - endNs, 0, MAX_OVERSLEPT_NS);
    }

    /** Parking would end early, and use up the wake-ups that are meant for the node's loop. */
    private static void sleep(long ns) {
        try {
            Thread.sleep(ns / MS_NS, (int) (ns % MS_NS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** The hash after one more token. */
    public static long fold(long before, long token) {
        return (before ^ token) * PRIME;
    }

    /** Goes on from where another one was. */
    public void rewind(long toApplied, long toHash) {
        hash = toHash;
        applied.setRelease(toApplied);
    }

    /** How many were applied. */
    public long applied() {
        return applied.get();
    }

    /** The same on all nodes that applied the same commands in the same order. Read after {@link #applied}. */
    public long hash() {
        return hash;
    }
}
