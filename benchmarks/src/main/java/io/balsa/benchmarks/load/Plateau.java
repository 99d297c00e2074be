package io.balsa.benchmarks.load;

import java.util.ArrayList;
import java.util.List;

/** Tells from a rate that is measured about once a second when a warm-up may end. */
public final class Plateau {
    /** Multiples of {@code --warmup} after which a warm-up ends in any case. */
    public static final int MOST_WARMUPS = 6;

    private static final int LONGEST_SPAN = 4;
    private static final double RISE = 1.03;

    private final List<Double> rates = new ArrayList<>();
    private final int warmupS;
    private final int span;

    public Plateau(int warmupS) {
        this.warmupS = warmupS;
        this.span = Math.clamp(warmupS / 2, 1, LONGEST_SPAN);
    }

    public void add(double rate) {
        rates.add(rate);
    }

    /** Whether {@code --warmup} is over, and the last seconds were hardly faster than those before. */
    public boolean isReached() {
        int end = rates.size();
        return end >= Math.max(warmupS, 2 * span) && sum(end - span, end) <= RISE * sum(end - 2 * span, end - span);
    }

    /** Whether the warm-up has to end, although the rate may still rise. */
    public boolean isOverdue() {
        return rates.size() >= MOST_WARMUPS * warmupS;
    }

    private double sum(int from, int to) {
        return rates.subList(from, to).stream().mapToDouble(Double::doubleValue).sum();
    }
}
