package io.balsa.internal.runtime;

import java.util.Map;

/** The utilization and the refusals of the last one or two seconds, for {@code balsa status}. Callers pass totals since the start. One thread. */
public final class RecentLoad {
    /** The status value with the state machine's share of the time. */
    public static final String UTILIZATION = "utilization_percent";

    /** The status value with the rate of refusals for load. It is 0 only if there were none. */
    public static final String REFUSALS = "refusals_per_second";

    /** The status value with the part of the utilization that is the timers'. */
    public static final String TIMER_UTILIZATION = "timer_utilization_percent";

    /** The status value with the most by which timers have held back the cluster time. */
    public static final String TIMERS_BEHIND = "timers_behind_ms";

    private static final long PERIOD_NS = 1_000_000_000;

    private Mark previous = new Mark();
    private Mark present = new Mark();
    private boolean isStarted;
    private long timerNs;

    public void onTimers(long totalNs, long behindMs) {
        timerNs = totalNs;
        present.behindMs = Math.max(present.behindMs, behindMs);
    }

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
        present.timerNs = timerNs;
        present.behindMs = 0;
        return true;
    }

    public void putInto(Map<String, ? super String> values, long nowNs, long busyNs, long refusals) {
        double elapsedNs = (double) Math.max(PERIOD_NS, nowNs - previous.atNs);
        values.put(UTILIZATION, percentOf(busyNs - previous.busyNs, elapsedNs));
        values.put(TIMER_UTILIZATION, percentOf(timerNs - previous.timerNs, elapsedNs));
        values.put(TIMERS_BEHIND, Long.toString(Math.max(previous.behindMs, present.behindMs)));
        values.put(REFUSALS, Long.toString((long) Math.ceil(1e9 * (refusals - previous.refusals) / elapsedNs)));
    }

    /** On a host, the times of state machines that block can overlap. */
    private static String percentOf(long ns, double elapsedNs) {
        return Long.toString(Math.min(100, Math.round(100.0 * ns / elapsedNs)));
    }

    /** The totals when a period began, and the longest lag of timers in it. */
    private static final class Mark {
        long atNs;
        long busyNs;
        long refusals;
        long timerNs;
        long behindMs;
    }
}
