package io.balsa.benchmarks.load;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.HdrHistogram.Histogram;
import org.agrona.collections.LongArrayList;
import org.agrona.collections.MutableLong;
import org.jspecify.annotations.Nullable;

/**
 * What became of the calls that were due within a period. Later calls count only in the timeline and as the last failure, and earlier
 * ones not at all. Times are those of {@link System#nanoTime}. Any thread.
 */
final class CallTally {
    private static final long SECOND_NS = 1_000_000_000;
    private static final double MS_NS = 1e6;
    private static final int SIGNIFICANT_DIGITS = 3;

    private final long beginNs;
    private final long periodNs;
    private final Histogram latencies = new Histogram(SIGNIFICANT_DIGITS);
    private final Histogram refusalLatencies = new Histogram(SIGNIFICANT_DIGITS);
    private final Map<String, MutableLong> refused = new TreeMap<>();
    private final Map<String, MutableLong> unknown = new TreeMap<>();
    private final LongArrayList answeredBySecond = new LongArrayList();
    private final LongArrayList failedBySecond = new LongArrayList();
    private long calls;
    private long answeredInSecondHalf;
    private long lostSessions;

    /** Counted from the beginning; negative before the first failure. */
    private long lastFailureNs = -1;

    CallTally(long beginNs, long periodNs) {
        this.beginNs = beginNs;
        this.periodNs = periodNs;
    }

    long endNs() {
        return beginNs + periodNs;
    }

    synchronized void answered(long dueNs, long atNs) {
        if (dueNs - beginNs < 0) {
            return;
        }
        count(answeredBySecond, atNs);
        if (isInPeriod(dueNs)) {
            calls++;
            latencies.recordValue(Math.max(0, atNs - dueNs));
            if (atNs - beginNs >= periodNs / 2 && isInPeriod(atNs)) {
                answeredInSecondHalf++;
            }
        }
    }

    synchronized void refused(long dueNs, long atNs, String reason) {
        failed(refused, dueNs, atNs, reason);
        if (isInPeriod(dueNs)) {
            refusalLatencies.recordValue(Math.max(0, atNs - dueNs));
        }
    }

    synchronized void unknown(long dueNs, long atNs, String reason) {
        failed(unknown, dueNs, atNs, reason);
    }

    synchronized void sessionLost() {
        lostSessions++;
    }

    private void failed(Map<String, MutableLong> byReason, long dueNs, long atNs, String reason) {
        if (dueNs - beginNs < 0) {
            return;
        }
        count(failedBySecond, atNs);
        lastFailureNs = Math.max(lastFailureNs, atNs - beginNs);
        if (isInPeriod(dueNs)) {
            calls++;
            byReason.computeIfAbsent(reason, _ -> new MutableLong()).increment();
        }
    }

    private boolean isInPeriod(long ns) {
        return ns - beginNs >= 0 && ns - beginNs < periodNs;
    }

    private void count(LongArrayList bySecond, long atNs) {
        int second = (int) (Math.max(0, atNs - beginNs) / SECOND_NS);
        while (answeredBySecond.size() <= second) {
            answeredBySecond.addLong(0);
            failedBySecond.addLong(0);
        }
        bySecond.setLong(second, bySecond.getLong(second) + 1);
    }

    /** From the end of the period to the last failure; 0 if none came after it. */
    synchronized long failingAfterwardsNs() {
        return Math.max(0, lastFailureNs - periodNs);
    }

    synchronized boolean hasFailures() {
        return lastFailureNs >= 0;
    }

    /** Of the calls that were answered in time, in nanoseconds. */
    synchronized Histogram latencies() {
        return latencies.copy();
    }

    synchronized SweepReport.Calls report() {
        return new SweepReport.Calls(
                calls,
                latencies.getTotalCount(),
                answeredInSecondHalf * 2.0 * SECOND_NS / periodNs,
                ms(latencies, 50),
                ms(latencies, 99),
                counts(refused),
                counts(unknown),
                ms(refusalLatencies, 50),
                lostSessions,
                List.copyOf(answeredBySecond),
                List.copyOf(failedBySecond));
    }

    private static @Nullable Double ms(Histogram histogram, double percentile) {
        return histogram.getTotalCount() == 0 ? null : histogram.getValueAtPercentile(percentile) / MS_NS;
    }

    private static Map<String, Long> counts(Map<String, MutableLong> byReason) {
        Map<String, Long> counts = new TreeMap<>();
        byReason.forEach((reason, count) -> counts.put(reason, count.get()));
        return counts;
    }
}
