package io.balsa.internal.request;

/** Measures for how long a queue has not moved, although something waits in it (Rule 89). Loop thread. */
final class Standstill {
    static final long NOTHING_WAITS = -1;

    private long position = NOTHING_WAITS;
    private long sinceNs;

    /**
     * Once a turn.
     *
     * @param newPosition rises when something leaves the queue; or {@link #NOTHING_WAITS}
     * @return for how long it has been at that position
     */
    long poll(long newPosition, long nowNs) {
        sinceNs = newPosition == position && position != NOTHING_WAITS ? sinceNs : nowNs;
        position = newPosition;
        return nowNs - sinceNs;
    }
}
