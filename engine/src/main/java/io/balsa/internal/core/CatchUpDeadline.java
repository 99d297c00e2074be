package io.balsa.internal.core;

/**
 * When a member has taken too long to catch up. The time starts over whenever the transfer of a snapshot makes progress, so the size of the state does
 * not matter. A transfer that begins after the first deadline does not count, or a member that needs one snapshot after another would never be
 * given up.
 */
final class CatchUpDeadline {
    private final long timeoutNs;
    private final long beganAtNs;
    private long progressAtNs;
    private long snapshotIndex;
    private long furthest;

    CatchUpDeadline(long timeoutNs, long nowNs) {
        this.timeoutNs = timeoutNs;
        beganAtNs = nowNs;
        progressAtNs = nowNs;
    }

    /** The member has the snapshot at that index up to that position. */
    void onSnapshotProgress(long index, long position, long nowNs) {
        if (index == snapshotIndex ? position > furthest : !isLate(nowNs)) {
            snapshotIndex = index;
            furthest = position;
            progressAtNs = nowNs;
        }
    }

    private boolean isLate(long nowNs) {
        return nowNs - beganAtNs > timeoutNs;
    }

    boolean hasPassed(long nowNs) {
        return nowNs - progressAtNs > timeoutNs;
    }
}
