package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.command.FindingsReport;
import io.balsa.benchmarks.rows.Timeline;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** Plots the {@link TimelineRow}s of a comparison in one chart. */
final class TimelineChart {
    private TimelineChart() {}

    /** Empty if no timeline was measured. */
    static String svg(Results results) {
        Chart chart = new Chart(
                String.format(Locale.ROOT, "Latency at %,d commands/s", TimelineRow.RATE), "time", "latency, µs");
        for (TimelineRow row : TimelineRow.values()) {
            for (Results.Repeated<FindingsReport> run : results.findings().getOrDefault(row.id(), List.of())) {
                run.report().rows().values().forEach(found -> add(chart, row, found));
            }
        }
        return chart.isEmpty() ? "" : chart.svg();
    }

    private static void add(Chart chart, TimelineRow row, FindingsReport.Found found) {
        List<Double> seconds = found.samples().getOrDefault(Timeline.SECONDS, List.of());
        if (chart.isEmpty() && !seconds.isEmpty()) {
            mark(chart, 0, ": start");
            mark(chart, found.values().getOrDefault(Timeline.SNAPSHOT_AT, 0.0), ": snapshot");
            mark(chart, found.values().getOrDefault(Timeline.KILL_AT, 0.0), ": leader killed");
            mark(chart, seconds.getLast(), "");
        }
        for (String series : List.of(Timeline.P50, Timeline.P99)) {
            List<Double> us = found.samples().getOrDefault(series, List.of());
            chart.add(
                    series.replace(" us", ", ") + row.title(),
                    IntStream.range(0, us.size())
                            .mapToObj(at -> new double[] {seconds.get(at), us.get(at)})
                            .toList());
        }
    }

    private static void mark(Chart chart, double seconds, String event) {
        chart.tick(seconds, Math.round(seconds) + " s" + event);
    }
}
