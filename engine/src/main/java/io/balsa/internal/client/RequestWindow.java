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

    private int limit = INITIAL;
    private int inFlight;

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
}
