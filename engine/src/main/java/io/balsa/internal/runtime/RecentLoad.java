package io.balsa.internal.runtime;

import java.util.Map;

/** The utilization and the refusals of the last one or two seconds, for {@code balsa status}. Callers pass totals since the start. One thread. */
public final class RecentLoad {
    /** The status value with the state machine's share of the time. */
    public static final String UTILIZATION = "utilization_percent";

    /** The status value with the rate of refusals for load. It is 0 only if there were none. */
    public static final String REFUSALS = "refusals_per_second";

    private static final long PERIOD_NS = 1_000_000_000;

    private Mark previous = new Mark();
    private Mark present = new Mark();
    private boolean isStarted;

    /** @return whether a period has begun, so that the one before the last no longer counts */
    public boolean poll(long nowNs, long busyNs, long refusals) {
        if (!isStarted) {
            isStarted = true;
            previous.atNs = nowNs;
            present.atNs = nowNs;
        }
        if (nowNs - present.atNs < PERIOD_NS) {
            return false;
        }
        Mark oldest = previous;
        previous = present;
        present = oldest;
        present.atNs = nowNs;
        present.busyNs = busyNs;
        present.refusals = refusals;
        return true;
    }

    public void putInto(Map<String, ? super String> values, long nowNs, long busyNs, long refusals) {
        double elapsedNs = (double) Math.max(PERIOD_NS, nowNs - previous.atNs);
        // On a host, the times of state machines that block can overlap.
        long percent = Math.min(100, Math.round(100.0 * (busyNs - previous.busyNs) / elapsedNs));
        values.put(UTILIZATION, Long.toString(percent));
        values.put(REFUSALS, Long.toString((long) Math.ceil(1e9 * (refusals - previous.refusals) / elapsedNs)));
    }

    /** The totals when a period began. */
    private static final class Mark {
        long atNs;
        long busyNs;
        long refusals;
    }
}
