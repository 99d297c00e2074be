package io.balsa.journal.chronicle;

/**
 * Whether the disk is so slow that its bandwidth limits the log. Zeros ahead would then halve the rate, and each piece of them would hold up the
 * commits for longer than a leader lets commands wait. Syncs stay small meanwhile, so {@link SyncSize} alone would never end that.
 *
 * <p>The syncs of the zeros measure it. One slow piece may have met a stall, so it takes two in a row.
 */
final class DiskBandwidth {
    /** Bytes per second. */
    static final long SLOW_BELOW = 20 << 20;

    /** The sync of a smaller piece shows the disk's latency more than its bandwidth. */
    private static final int LEAST_PIECE = 512 << 10;

    /** A slow disk is measured again after so many times the duration of a piece. */
    private static final int REST_FACTOR = 100;

    private static final long LONGEST_REST_NS = 60_000_000_000L;
    private static final long SECOND_NS = 1_000_000_000;

    private volatile boolean isSlow;
    private volatile boolean skipsZeros;
    private boolean wasLastPieceSlow;
    private long restEndsNs;
    private long countedSinceNs;
    private long countedBytes;

    /** Any thread. */
    boolean isSlow() {
        return isSlow;
    }

    /** While it is slow, except when a piece is to measure it again. Any thread. */
    boolean skipsZeros() {
        return skipsZeros;
    }

    synchronized void onZerosSynced(long bytes, long tookNs, long nowNs) {
        if (bytes < LEAST_PIECE) {
            return;
        }
        boolean isPieceSlow = tookNs > bytes * SECOND_NS / SLOW_BELOW;
        isSlow = isPieceSlow && wasLastPieceSlow;
        skipsZeros = isSlow;
        wasLastPieceSlow = isPieceSlow;
        restEndsNs = nowNs + Math.min(LONGEST_REST_NS, REST_FACTOR * tookNs);
        countedSinceNs = nowNs;
        countedBytes = 0;
    }

    /** A sync of so many bytes of records begins. Large syncs have no zeros ahead, so their rate too can show that the disk is fast. */
    void onRecords(int bytes, long nowNs) {
        if (isSlow) {
            review(bytes, nowNs);
        }
    }

    private synchronized void review(int bytes, long nowNs) {
        countedBytes += bytes;
        if (nowNs - countedSinceNs > SECOND_NS) {
            countedSinceNs = nowNs;
            countedBytes = 0;
        } else if (countedBytes > SLOW_BELOW) {
            isSlow = false;
            wasLastPieceSlow = false;
        }
        skipsZeros = isSlow && nowNs - restEndsNs < 0;
    }
}
