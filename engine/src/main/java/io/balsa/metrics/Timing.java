package io.balsa.metrics;

import java.util.concurrent.TimeUnit;
import org.HdrHistogram.AtomicHistogram;
import org.HdrHistogram.Histogram;

/**
 * Counts how long something took. Recording allocates nothing and never waits. Any thread.
 *
 * @hidden Internal, not part of the API.
 */
public final class Timing {
    private static final long LEAST_NS = 1_000;
    private static final long MOST_NS = TimeUnit.MINUTES.toNanos(10);
    private static final int DIGITS = 2;

    private final AtomicHistogram counts = new AtomicHistogram(LEAST_NS, MOST_NS, DIGITS);

    /** An empty histogram with the range and the precision of a timing, for one thread. */
    public static Histogram newHistogram() {
        return new Histogram(LEAST_NS, MOST_NS, DIGITS);
    }

    /** What is longer than ten minutes counts as ten. */
    public static long clamp(long elapsedNs) {
        return Math.clamp(elapsedNs, 0, MOST_NS);
    }

    /** Counts one time. */
    public void record(long elapsedNs) {
        counts.recordValue(clamp(elapsedNs));
    }

    /** What was counted so far. */
    public Histogram copy() {
        Histogram copy = new Histogram(counts);
        copy.add(counts);
        return copy;
    }
}
