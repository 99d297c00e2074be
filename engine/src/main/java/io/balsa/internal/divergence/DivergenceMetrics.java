package io.balsa.internal.divergence;

import io.balsa.metrics.Metric;
import java.util.List;
import java.util.Map;

/** A node and a host report divergence under the same names, so that one alert rule serves both. A host adds up its replicas. */
public final class DivergenceMetrics {
    private DivergenceMetrics() {}

    public static List<Metric> gauges(int fenced, int disputed) {
        return List.of(
                metric(
                        Metric.Kind.GAUGE,
                        "fenced",
                        "Replicas that differ from the majority and serve nothing.",
                        fenced),
                metric(
                        Metric.Kind.GAUGE,
                        "disputed",
                        "Replicas that differ from another, without a majority.",
                        disputed));
    }

    public static List<Metric> counters(long detected, long repaired) {
        return List.of(
                metric(Metric.Kind.COUNTER, "detected", "Times a replica was outvoted and fenced.", detected),
                metric(Metric.Kind.COUNTER, "repaired", "Times a diverged state was replaced.", repaired));
    }

    private static Metric metric(Metric.Kind kind, String name, String help, long value) {
        return new Metric(kind, "balsa.divergence." + name, "", help, Map.of(), (double) value);
    }
}
