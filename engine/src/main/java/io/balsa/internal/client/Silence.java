package io.balsa.internal.client;

/**
 * Measures for how long the calls of a process have waited without a result or a refusal for any of them. A busy node keeps replying, so a long
 * silence is an outage, such as a failover, a pause or a lost link. Loop thread.
 */
final class Silence {
    private long nowNs;
    private long heardAtNs;

    // The longest silence that has ended since the oldest open call was made.
    private long fromNs;
    private long untilNs;

    Silence(long nowNs) {
        this.nowNs = nowNs;
        heardAtNs = nowNs;
        fromNs = nowNs;
        untilNs = nowNs;
    }

    void onTurn(long turnNs) {
        nowNs = turnNs;
    }

    /** @param oldestCalledAtNs of the calls without an outcome */
    void onReply(long oldestCalledAtNs) {
        if (partNs(heardAtNs, nowNs, oldestCalledAtNs) > partNs(fromNs, untilNs, oldestCalledAtNs)) {
            fromNs = heardAtNs;
            untilNs = nowNs;
        }
        heardAtNs = nowNs;
    }

    /** Whether an outage, perhaps the present one, has taken most of an open call's timeout. */
    boolean hasMadeLate(long calledAtNs, long timeoutNs) {
        long longestNs = Math.max(partNs(fromNs, untilNs, calledAtNs), partNs(heardAtNs, nowNs, calledAtNs));
        return longestNs > Math.max(timeoutNs / 2, Backlog.LONGEST_GAP_NS);
    }

    /** How much of an interval lies after a call; negative if it ended before. */
    private static long partNs(long beginNs, long endNs, long calledAtNs) {
        return Math.min(endNs - beginNs, endNs - calledAtNs);
    }
}
