package io.balsa.spi;

/**
 * A pause or timeout that doubles with every failure, up to a cap. It allocates nothing, and is not thread safe.
 *
 * @hidden Internal, not part of the API.
 */
public final class Backoff {
    private final long firstNs;
    private final long maxNs;
    private long pauseNs;
    private long startedAtNs;

    /** @param maxNs the cap; the first pause is never shortened by it */
    public Backoff(long firstNs, long maxNs) {
        this.firstNs = firstNs;
        this.maxNs = Math.max(firstNs, maxNs);
    }

    /** For an owner that counts its failures anyway: {@code firstNs}, doubled so often, and at most {@code maxNs}. A negative count is 0. */
    public static long doubled(long firstNs, int doublings, long maxNs) {
        int shift = Math.clamp(doublings, 0, Long.SIZE - 1);
        return firstNs > maxNs >> shift ? maxNs : firstNs << shift;
    }

    /** For the parts of a replica, which keep no object for this because a host has thousands: the pause after one of that length, or after none (0). */
    public static long after(long pauseNs, long firstNs, long maxNs) {
        return pauseNs == 0 ? firstNs : doubled(pauseNs, 1, maxNs);
    }

    /** For an owner that waits by itself: returns the first pause, and then twice the previous one. */
    public long nextNs() {
        pauseNs = after(pauseNs, firstNs, maxNs);
        return pauseNs;
    }

    /** Starts the next pause. */
    public void failed(long nowNs) {
        rest(nowNs, nextNs());
    }

    /** Starts a pause of the given length. The next failure doubles that. */
    public void rest(long nowNs, long ns) {
        startedAtNs = nowNs;
        pauseNs = ns;
    }

    /** Ends the pause. The next one is the first again. */
    public void reset() {
        pauseNs = 0;
    }

    /** Like {@link #reset}, if the last pause ended longer ago than the cap: rare failures do not add up. */
    public void resetIfQuiet(long nowNs) {
        if (nowNs - startedAtNs - pauseNs > maxNs) {
            reset();
        }
    }

    /** Whether no pause is running. */
    public boolean isDue(long nowNs) {
        return leftNs(nowNs) == 0;
    }

    public long leftNs(long nowNs) {
        return pauseNs == 0 ? 0 : Math.max(0, pauseNs - (nowNs - startedAtNs));
    }

    /** The length of the last pause, also when it has run out; 0 before the first, and after a reset. */
    public long pauseNs() {
        return pauseNs;
    }
}
