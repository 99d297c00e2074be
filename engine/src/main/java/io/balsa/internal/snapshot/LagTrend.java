package io.balsa.internal.snapshot;

/**
 * Whether a member that copies the log after its snapshot gains on the commit index. Its lag is sampled only when it advances, because a follower
 * hears of that rarely, and would mistake old news for lag. Loop thread.
 */
final class LagTrend {
    private final long minWindowNs;
    /** 0 while the member fetches or restores its snapshot, when its lag can only grow. */
    private long windowNs;

    private long sinceNs;
    private long reached;
    private long lag = Long.MAX_VALUE;
    private boolean isLosing;

    LagTrend(long minWindowNs, long nowNs) {
        this.minWindowNs = minWindowNs;
        this.sinceNs = nowNs;
    }

    /** The member is at work on the snapshot of that index. */
    void onFetching(long index, long nowNs) {
        if (index > reached) {
            reached = index;
            sinceNs = nowNs;
            windowNs = 0;
            lag = Long.MAX_VALUE;
            isLosing = false;
        }
    }

    /** The member has the log up to that index. */
    void onReached(long index, long commitIndex, long nowNs) {
        if (index <= reached) {
            return;
        }
        reached = index;
        if (windowNs == 0) {
            // A short burst of writes must not cost a long transfer.
            windowNs = Math.max(minWindowNs, nowNs - sinceNs);
        } else if (nowNs - sinceNs < windowNs) {
            return;
        }
        isLosing = commitIndex - index >= lag;
        lag = commitIndex - index;
        sinceNs = nowNs;
    }

    /** Whether the lag did not shrink in the last whole window. */
    boolean isLosing() {
        return isLosing;
    }
}
