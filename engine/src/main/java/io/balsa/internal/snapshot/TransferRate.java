package io.balsa.internal.snapshot;

import static io.balsa.internal.snapshot.IncomingPieces.PIECE_BYTES;

/** The token bucket that all transfers of one sender share. A chunk may overdraw it. Loop thread. */
public final class TransferRate {
    private static final long SECOND_NS = 1_000_000_000;

    /** Election timeouts in which every transfer gets a chunk. A member gives up a sender that is silent for ten times as long. */
    private static final int ROUND = 2;

    private final long bytesPerSecond;
    private final long roundBytes;
    private long allowance;
    private long filledAtNs;

    public TransferRate(long bytesPerSecond, long electionTimeoutNs) {
        this.bytesPerSecond = bytesPerSecond;
        this.roundBytes = bytesIn(ROUND * electionTimeoutNs);
    }

    private long bytesIn(long ns) {
        return (long) ((double) ns / SECOND_NS * bytesPerSecond);
    }

    /** In a turn without transfers, which earns nothing. */
    void skip(long nowNs) {
        filledAtNs = nowNs;
    }

    /** In any other turn. One that is too short for a byte leaves its time to the next. */
    void fill(long nowNs) {
        long earned = bytesIn(Math.min(nowNs - filledAtNs, SECOND_NS));
        if (earned > 0) {
            allowance = Math.min(PIECE_BYTES, allowance + earned);
            filledAtNs = nowNs;
        }
    }

    long allowance() {
        return allowance;
    }

    void spend(int bytes) {
        allowance -= bytes;
    }

    /** The longest chunk, up to {@code limit}, while so many transfers take turns. */
    int chunkBytes(int transfers, int limit) {
        return Math.clamp(roundBytes / transfers, 1, limit);
    }
}
