package io.balsa.internal.client;

/**
 * Limits the requests in flight that a session makes about single commands. The limit doubles with each round trip, because their open numbers
 * can hold up other callers. A failure resets it, which spares a slow cluster. Loop thread.
 */
final class RequestWindow {
    private static final int INITIAL = 4;
    private static final int MAX = 4_096;

    /** Many times the length of a request, so that callers keep most of the queue. */
    private static final int QUEUE_BYTES_PER_REQUEST = 512;

    /** Losses of the leader in a row that a failover can explain. */
    private static final int USUAL_LOSSES = 3;

    /** The pause doubles so often, to five seconds. */
    private static final int MOST_LOSSES = 9;

    private int limit = INITIAL;
    private int inFlight;
    private int losses;

    boolean hasRoom(CallQueue queue) {
        return inFlight < INITIAL || (inFlight < limit && queue.couldTake(0, inFlight * QUEUE_BYTES_PER_REQUEST));
    }

    void onSent() {
        inFlight++;
    }

    void onAnswered() {
        inFlight--;
        limit = Math.min(MAX, limit + 1);
    }

    void onFailed() {
        inFlight--;
        limit = INITIAL;
    }

    /** How often in a row the leader was lost with requests in flight. */
    int losses() {
        return losses;
    }

    /**
     * Each repetition adds an entry. Without a growing pause, clients on unstable links would keep a slow leader so far behind that no link lasts
     * until an answer.
     *
     * @param earlier the {@link #losses} when the request was sent, so that all requests in flight count as one
     * @return the pause before the next request
     */
    long onLeaderLost(int earlier) {
        losses = earlier == losses ? Math.min(losses + 1, MOST_LOSSES) : losses;
        return OwnSession.PAUSE_NS << (losses <= USUAL_LOSSES ? 0 : losses);
    }

    /** The leader has applied something in time. @return whether the pause had grown */
    boolean forgetLosses() {
        boolean hadGrown = losses > USUAL_LOSSES;
        losses = 0;
        return hadGrown;
    }
}
