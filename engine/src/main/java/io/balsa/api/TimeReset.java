package io.balsa.api;

/**
 * An operator set the cluster time back, because a wrong clock had put it into the future.
 *
 * @param index of the entry at which the reset takes effect
 * @param fromMs the cluster time before the reset
 * @param toMs the cluster time after it, which is earlier
 * @param keepDeadlines true: timers keep their absolute deadlines; false: they keep their remaining time
 * @see ClusterAdministration#resetClusterTime
 */
public record TimeReset(long index, long fromMs, long toMs, boolean keepDeadlines) {
    /**
     * Converts a deadline from before the reset. The engine has already done this for every timer. {@link Long#MAX_VALUE} means never, and
     * is unchanged. A deadline that had passed before the reset has also passed after it.
     */
    public long deadlineMs(long beforeMs) {
        if (beforeMs <= fromMs) {
            return Math.min(beforeMs, toMs);
        }
        return keepDeadlines || beforeMs == Long.MAX_VALUE ? beforeMs : beforeMs - (fromMs - toMs);
    }
}
