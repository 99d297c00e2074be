package io.balsa.spi;

/**
 * The time as entries, journal segments and snapshot heads store it: milliseconds since the epoch in the lower 50 bits, and an era above them.
 *
 * <p>The era is 0 until an operator resets the cluster time, and rises with each reset. So a stamp never falls along the log, even where the
 * time does, and code that keeps the highest stamp need not know about resets. A reset takes effect at the first entry of a higher era. The
 * lowest bit of the era says what that reset does to deadlines.
 *
 * @hidden Internal, not part of the API.
 */
public final class TimeStamps {
    private static final int MILLIS_BITS = 50;
    private static final long MILLIS_MASK = (1L << MILLIS_BITS) - 1;
    private static final long LAST_ERA = 1023;

    private TimeStamps() {}

    /** The cluster time of a stamp, in milliseconds since the epoch. */
    public static long millis(long stamp) {
        return stamp & MILLIS_MASK;
    }

    /** 0 before the first reset. */
    public static long era(long stamp) {
        return stamp >>> MILLIS_BITS;
    }

    /** Whether a number that was received or read can be a stamp. */
    public static boolean isPlausible(long stamp) {
        return era(stamp) <= LAST_ERA && Plausible.isCount(millis(stamp));
    }

    /** The stamp that follows {@code stamp} when the clock shows {@code nowMs}: of the same era, and never lower. */
    public static long advance(long stamp, long nowMs) {
        return nowMs > millis(stamp) && Plausible.isCount(nowMs) ? stamp - millis(stamp) + nowMs : stamp;
    }

    /** The stamp that resets the time to {@code nowMs}. It is not {@linkplain #isPlausible plausible} once all eras are used. */
    public static long reset(long stamp, long nowMs, boolean keepDeadlines) {
        long era = era(stamp) + 1;
        if (keepsDeadlines(era << MILLIS_BITS) != keepDeadlines) {
            era++;
        }
        return advance(era << MILLIS_BITS, nowMs);
    }

    /** Whether the reset that began the era of this stamp leaves deadlines at their dates, instead of moving them back with the time. */
    public static boolean keepsDeadlines(long stamp) {
        return (era(stamp) & 1) == 0;
    }
}
