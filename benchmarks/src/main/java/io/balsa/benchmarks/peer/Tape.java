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

    private long hash;

    /** Written with release semantics: a volatile write would cost each command a fence on each node. */
    private final AtomicLong applied = new AtomicLong();

    /** Applies the command that lies there. @return its token, which is the answer */
    public long apply(DirectBuffer buffer, int offset) {
        long token = buffer.getLong(offset, ByteOrder.LITTLE_ENDIAN);
        hash = fold(hash, token);
        applied.setRelease(applied.getPlain() + 1);
        return token;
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
