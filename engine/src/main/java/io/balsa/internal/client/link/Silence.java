package io.balsa.internal.client.link;

/**
 * Measures how long the node of one link has owed an answer.
 *
 * <p>While a client keeps sending, answers keep arriving at any distance, so the answer timeout is enough. Only the first frame after a pause
 * must wait for a whole round trip. That wait is measured, and the next one may take twice as long. Loop thread.
 */
final class Silence {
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

    Silence(LinkTimes times) {
        this.times = times;
    }

    /** @param expectedNs for the first answer */
    void onConnected(long expectedNs) {
        firstAnswerNs = expectedNs;
        hasSent = false;
        end();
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
        end();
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
        return ns >= times.answerNs && !(followsPause && ns < firstAnswerNs());
    }
}
