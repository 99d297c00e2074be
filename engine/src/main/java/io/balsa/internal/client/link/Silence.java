package io.balsa.internal.client.link;

import io.balsa.spi.Backoff;

/**
 * Measures how long the node of one link has owed an answer.
 *
 * <p>While a client keeps sending, answers keep arriving at any distance, so the answer timeout is enough. Only the first frame after a pause
 * must wait for a whole round trip. That wait is measured, and the next one may take twice as long.
 *
 * <p>A node that answers after its timeout was only slow, and gets twice that time for a while. Otherwise many clients would keep it overloaded
 * by leaving it and sending their requests again. Loop thread.
 */
final class Silence {
    /** For so long after a late answer the timeout stays longer. */
    private static final long SLOW_FOR_NS = 10_000_000_000L;

    /** How many clients of groups have asked a follower about it. */
    int watches;

    private final LinkTimes times;
    private boolean isOwed;
    private long ns;
    private long probedAfterNs;
    private boolean hasSent;
    private long sentAtNs;
    private boolean followsPause;
    private long firstAnswerNs;
    /** The timeout that the node has missed, until it turns out to be slow or gone; otherwise 0. */
    private long missedNs;

    private long slowNs;
    private long slowAtNs;

    Silence(LinkTimes times) {
        this.times = times;
    }

    /** @param expectedNs for the first answer */
    void onConnected(long expectedNs) {
        firstAnswerNs = expectedNs;
        hasSent = false;
        onAlive();
    }

    void onSent() {
        if (!isOwed) {
            isOwed = true;
            followsPause = !hasSent || times.nowNs - sentAtNs >= times.answerNs;
        }
        hasSent = true;
        sentAtNs = times.nowNs;
    }

    void onHeard() {
        if (isOwed && followsPause) {
            firstAnswerNs = 2 * ns;
            times.firstAnswerNs = firstAnswerNs;
        }
        onAlive();
    }

    private void onAlive() {
        if (missedNs > 0) {
            slowNs = Backoff.doubled(missedNs, 1, LinkTimes.MAX_BACKOFF * times.answerNs);
            slowAtNs = times.nowNs;
            missedNs = 0;
        }
        end();
    }

    void onTimeout() {
        missedNs = timeoutNs();
    }

    void onLost() {
        missedNs = 0;
    }

    /** How long the node may be silent. */
    long timeoutNs() {
        return Math.max(times.answerNs, times.nowNs - slowAtNs < SLOW_FOR_NS ? slowNs : 0);
    }

    void end() {
        isOwed = false;
        ns = 0;
        watches = 0;
        probedAfterNs = 0;
    }

    void onTurn() {
        ns += isOwed ? times.stepNs : 0;
    }

    boolean isOwed() {
        return isOwed;
    }

    long ns() {
        return ns;
    }

    /** How long the answer to the first frame after a pause may take. */
    long firstAnswerNs() {
        return firstAnswerNs / LinkTimes.MAX_BACKOFF > times.answerNs
                ? LinkTimes.MAX_BACKOFF * times.answerNs
                : firstAnswerNs;
    }

    /** Whether to check the node's port now. The intervals grow, because many clients must not add to the load of a slow node. */
    boolean takeProbe(long leastNs) {
        boolean isDue = ns - probedAfterNs >= Math.max(leastNs, probedAfterNs / 2);
        probedAfterNs = isDue ? ns : probedAfterNs;
        return isDue;
    }

    boolean isOverdue() {
        return ns >= times.keepAliveNs / 2;
    }

    boolean hasTimedOut() {
        return ns >= timeoutNs() && !(followsPause && ns < firstAnswerNs());
    }
}
