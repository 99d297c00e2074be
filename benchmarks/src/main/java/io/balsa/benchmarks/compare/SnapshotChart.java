package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.command.FindingsReport.Found;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;

/** Plots the ledger's latency through a snapshot: for each system, the run of its best mode whose longest latency is the median. */
final class SnapshotChart {
    private static final String LONGEST = "through a snapshot, max ms";
    private static final int BEFORE_S = 4;
    private static final int TICKS_AFTER = 8;
    private static final double US_PER_MS = 1000;

    private SnapshotChart() {}

    /** An SVG file, or empty if there is no run. */
    static String svg(List<FigureRuns> systems) {
        Optional<Found> any =
                systems.stream().flatMap(system -> system.runs().stream()).findFirst();
        if (any.isEmpty()) {
            return "";
        }
        String title = String.format(
                Locale.ROOT,
                "A snapshot of %,.0f accounts under %,.0f transfers/s, with fsync",
                value(any.get(), FigureRuns.ACCOUNTS),
                value(any.get(), FigureRuns.RATE));
        Chart chart =
                new Chart(title, "seconds since the snapshot was requested", "longest latency in each 100 ms, in ms");
        double endS = 1;
        for (FigureRuns system : systems) {
            List<Found> runs = system.bestRuns(LONGEST);
            if (!runs.isEmpty()) {
                List<double[]> points = points(median(runs));
                chart.add(system.title(), points);
                endS = Math.max(endS, points.getLast()[0]);
            }
        }
        chart.tick(-BEFORE_S, Integer.toString(-BEFORE_S));
        int stepS = (int) Math.ceil(endS / TICKS_AFTER);
        for (int second = 0; second < endS + stepS; second += stepS) {
            chart.tick(second, Integer.toString(second));
        }
        return chart.svg();
    }

    private static Found median(List<Found> runs) {
        return runs.stream()
                .sorted(Comparator.comparingDouble(run -> value(run, LONGEST)))
                .toList()
                .get(runs.size() / 2);
    }

    private static List<double[]> points(Found run) {
        List<Double> seconds = Objects.requireNonNull(run.samples().get("s"));
        List<Double> us = Objects.requireNonNull(run.samples().get("max us"));
        return IntStream.range(0, seconds.size())
                .mapToObj(at -> new double[] {seconds.get(at) - value(run, "snapshot at, s"), us.get(at) / US_PER_MS})
                .filter(point -> point[0] >= -BEFORE_S)
                .toList();
    }

    private static double value(Found run, String name) {
        return Objects.requireNonNull(run.values().get(name), name);
    }
}
