package io.balsa.internal.runtime;

import io.balsa.internal.feed.CursorLagLog;
import io.balsa.internal.statemachine.Service;
import io.balsa.metrics.Metric;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The gauges of sessions, timers and cursors, for one replica or for all of a host. Filled on the loop's thread, and then only read. */
public final class StateGauges {
    /** The status value with the cursors that have used half of what they may hold, each as {@code name=percent}, and on a host {@code =group}. */
    public static final String LAGGING_CURSORS = "lagging_cursors";

    /** A status has to fit into a frame. */
    private static final int NAMED_CURSORS = 8;

    private record Lag(String cursor, int percent, String group) {}

    private final Map<String, Long> oldestUnreadMs = new TreeMap<>();
    private final List<Lag> lags = new ArrayList<>();
    private final CodeGauges code = new CodeGauges();
    private long sessions;
    private long timers;
    private long timersBehindMs;
    private long resultBytes;
    private long droppedResults;
    private long messageBytes;
    private long messageGaps;
    private long damagedEventFiles;
    private long missingEventsIndex;

    public void add(LoopView loop) {
        add(loop, "");
    }

    /** Of cursors with the same name, the one that is furthest behind counts. */
    public void add(LoopView loop, String group) {
        Service service = loop.service();
        service.feed().lagPercents().forEach((cursor, percent) -> lags.add(new Lag(cursor, percent, group)));
        sessions += service.sessions();
        timers += service.pendingTimers();
        damagedEventFiles += loop.feed().damagedEventFiles();
        missingEventsIndex = Math.max(missingEventsIndex, loop.feed().missingEventsIndex());
        timersBehindMs = Math.max(timersBehindMs, loop.load().timers.behindMs());
        // Each group reports the totals of its host.
        resultBytes = Math.max(resultBytes, service.resultMemory().totalBytes());
        droppedResults = Math.max(droppedResults, service.resultMemory().droppedResults());
        messageBytes = Math.max(messageBytes, loop.messageBudget().bytes());
        messageGaps = Math.max(messageGaps, loop.messageBudget().gaps());
        service.feed().oldestUnreadMs().forEach((cursor, timeMs) -> oldestUnreadMs.merge(cursor, timeMs, Math::min));
    }

    /** Filled separately, because a host leaves its catalogue out. */
    public CodeGauges code() {
        return code;
    }

    /** Adds what a status says about events and cursors. */
    public void putInto(Map<String, ? super String> values) {
        String lagging = lags.stream()
                .filter(lag -> lag.percent >= CursorLagLog.WARNING_PERCENT)
                .sorted(Comparator.comparingInt(Lag::percent).reversed())
                .limit(NAMED_CURSORS)
                .map(lag -> lag.cursor + "=" + lag.percent + (lag.group.isEmpty() ? "" : "=" + lag.group))
                .collect(Collectors.joining(","));
        if (!lagging.isEmpty()) {
            values.put(LAGGING_CURSORS, lagging);
        }
        values.put("events_damaged", Long.toString(damagedEventFiles));
        values.put("missing_events_index", Long.toString(missingEventsIndex));
    }

    /** Reads the system clock, because the cluster time stands still while nothing is logged. */
    public List<Metric> metrics() {
        long nowMs = System.currentTimeMillis();
        List<Metric> metrics = new ArrayList<>(code.metrics());
        metrics.add(count("balsa.sessions.open", "Open sessions of clients and members.", sessions));
        metrics.add(new Metric(
                Metric.Kind.GAUGE,
                "balsa.results.retained",
                "bytes",
                "Heap of the results that sessions retain for retries.",
                Map.of(),
                (double) resultBytes));
        metrics.add(new Metric(
                Metric.Kind.COUNTER,
                "balsa.results.dropped",
                "",
                "Retained results that were dropped at balsa.sessions.max-total-result-bytes.",
                Map.of(),
                (double) droppedResults));
        metrics.addAll(messageMetrics());
        String damaged = "Files of events that were found damaged or missing.";
        metrics.add(new Metric(
                Metric.Kind.COUNTER, "balsa.events.damaged", "", damaged, Map.of(), (double) damagedEventFiles));
        String missing =
                "First index of damaged events that a cursor holds, and that are not fetched again yet; 0 for none.";
        metrics.add(count("balsa.events.missing.index", missing, missingEventsIndex));
        metrics.add(count("balsa.timers.pending", "Timers that are scheduled and have not fired.", timers));
        String behind = "How far the leader holds back the cluster time, because timers need more time than they get.";
        metrics.add(new Metric(
                Metric.Kind.GAUGE, "balsa.timers.behind", "seconds", behind, Map.of(), timersBehindMs / 1e3));
        metrics.addAll(cursorMetrics(nowMs));
        return metrics;
    }

    /** Apart from the gauges, because the count of a host includes the groups that it no longer has. */
    public static Metric rollbacks(long count) {
        String help = "Commands, timers and session events on which the state machine threw, and was rolled back.";
        return new Metric(Metric.Kind.COUNTER, "balsa.rollbacks", "", help, Map.of(), (double) count);
    }

    private List<Metric> cursorMetrics(long nowMs) {
        List<Metric> metrics = new ArrayList<>();
        oldestUnreadMs.forEach((cursor, timeMs) -> metrics.add(new Metric(
                Metric.Kind.GAUGE,
                "balsa.cursor.lag",
                "seconds",
                "Age of the oldest command or event that the cursor has not passed.",
                Map.of("cursor", cursor),
                Math.max(0, nowMs - timeMs) / 1e3)));
        Map<String, Integer> percents = new TreeMap<>();
        lags.forEach(lag -> percents.merge(lag.cursor, lag.percent, Math::max));
        String used =
                "Share of balsa.snapshots.max-cursor-lag that lies behind the cursor. At 1, what it has not read is"
                        + " purged.";
        percents.forEach((cursor, percent) -> metrics.add(new Metric(
                Metric.Kind.GAUGE, "balsa.cursor.lag.ratio", "", used, Map.of("cursor", cursor), percent / 100.0)));
        return metrics;
    }

    private List<Metric> messageMetrics() {
        String retained = "Heap of the messages that are kept for slow listeners and for a failover.";
        String gaps = "Gaps in the messages that this process has sent to listeners.";
        return List.of(
                new Metric(Metric.Kind.GAUGE, "balsa.messages.retained", "bytes", retained, Map.of(), (double)
                        messageBytes),
                new Metric(Metric.Kind.COUNTER, "balsa.messages.gaps", "", gaps, Map.of(), (double) messageGaps));
    }

    private static Metric count(String name, String help, long value) {
        return new Metric(Metric.Kind.GAUGE, name, "", help, Map.of(), (double) value);
    }
}
