package io.balsa.simulator;

import java.util.Locale;

/**
 * Simulated time as people read it, and as the story of a run has it.
 *
 * @hidden Internal, not part of the API.
 */
public final class Seconds {
    private static final double SECOND_NS = 1e9;

    private Seconds() {}

    /** {@code 48.176083 s}. */
    public static String of(long ns) {
        return String.format(Locale.ROOT, "%.6f s", ns / SECOND_NS);
    }

    /** {@code 20 s}, {@code 0.38 s}: a limit, which is seldom as exact as a point in time. */
    public static String limit(long ns) {
        return String.format(Locale.ROOT, "%.3f", ns / SECOND_NS).replaceAll("\\.?0+$", "") + " s";
    }
}
