package io.balsa.benchmarks.load;

import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.HdrHistogram.Histogram;

/** The latencies of an open loop, by the interval in which each command was due. One thread at a time. */
public final class LatencyTimeline {
    private static final int SIGNIFICANT_DIGITS = 2;

    private final NavigableMap<Long, Histogram> intervals = new TreeMap<>();
    private final long intervalNs;

    public LatencyTimeline(long intervalNs) {
        this.intervalNs = intervalNs;
    }

    public void record(long dueNs, long latencyNs) {
        intervals
                .computeIfAbsent(dueNs / intervalNs, _ -> new Histogram(SIGNIFICANT_DIGITS))
                .recordValue(latencyNs);
    }

    /** From the interval that holds {@code fromNs} up to, but not including, the one that holds {@code toNs}. */
    public Histogram between(long fromNs, long toNs) {
        Histogram latencies = new Histogram(SIGNIFICANT_DIGITS);
        intervals.subMap(fromNs / intervalNs, toNs / intervalNs).values().forEach(latencies::add);
        return latencies;
    }

    /** When the interval with the longest wait begins, among those of {@link #between}; {@code fromNs} if there is none. */
    public long slowestNs(long fromNs, long toNs) {
        return intervals.subMap(fromNs / intervalNs, toNs / intervalNs).entrySet().stream()
                .max(Comparator.comparingLong(interval -> interval.getValue().getMaxValue()))
                .map(interval -> interval.getKey() * intervalNs)
                .orElse(fromNs);
    }

    /** When each interval begins. */
    public List<Double> seconds() {
        return intervals.keySet().stream()
                .map(interval -> interval * intervalNs / 1e9)
                .toList();
    }

    /** A percentile of each interval, in microseconds. */
    public List<Double> us(double percentile) {
        return intervals.values().stream()
                .map(latencies -> latencies.getValueAtPercentile(percentile) / 1e3)
                .toList();
    }
}
