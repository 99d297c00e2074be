package io.balsa.internal.request;

import io.balsa.metrics.Timing;
import java.util.Map;
import org.HdrHistogram.Histogram;

/** The commit latency of the last 10 to 20 seconds, for {@code balsa status}. Recording allocates nothing. Loop thread. */
public final class RecentLatency {
    /** The status value with the number of commands that were timed. Without any, it and the others are absent. */
    public static final String SAMPLES = "commit_latency_samples";

    public static final String P50 = "commit_latency_p50_us";
    public static final String P99 = "commit_latency_p99_us";
    public static final String MAX = "commit_latency_max_us";

    private static final long PERIOD_NS = 10_000_000_000L;

    /** This period and the one before. */
    private Histogram recent = Timing.newHistogram();
    /** This period alone. */
    private Histogram present = Timing.newHistogram();

    private long period;

    void record(long nowNs, long tookNs) {
        advance(nowNs);
        recent.recordValue(Timing.clamp(tookNs));
        present.recordValue(Timing.clamp(tookNs));
    }

    void putInto(Map<String, Object> values, long nowNs) {
        advance(nowNs);
        if (recent.getTotalCount() > 0) {
            values.put(SAMPLES, recent.getTotalCount());
            values.put(P50, micros(50));
            values.put(P99, micros(99));
            values.put(MAX, micros(100));
        }
    }

    private long micros(double percentile) {
        return Math.ceilDiv(recent.getValueAtPercentile(percentile), 1000);
    }

    private void advance(long nowNs) {
        long next = Math.floorDiv(nowNs, PERIOD_NS);
        if (next == period) {
            return;
        }
        Histogram oldest = recent;
        recent = present;
        present = oldest;
        present.reset();
        if (next != period + 1) {
            recent.reset();
        }
        period = next;
    }
}
