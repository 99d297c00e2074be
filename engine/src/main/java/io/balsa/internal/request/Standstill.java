package io.balsa.internal.request;

/** Measures for how long a queue has not moved, although something waits in it (Rule 89). Loop thread. */
final class Standstill {
    static final long NOTHING_WAITS = -1;

    private long position = NOTHING_WAITS;
    private long polledAtNs;
    private long ns;

    /**
     * Once a turn.
     *
     * @param newPosition rises when something leaves the queue; or {@link #NOTHING_WAITS}
     */
    void poll(long newPosition, long nowNs) {
        ns = newPosition == position && position != NOTHING_WAITS ? ns + (nowNs - polledAtNs) : 0;
        position = newPosition;
        polledAtNs = nowNs;
    }

    /** As of the last turn. */
    long ns() {
        return ns;
    }
}
