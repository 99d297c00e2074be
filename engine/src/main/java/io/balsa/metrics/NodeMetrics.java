package io.balsa.metrics;

import java.util.List;

/**
 * The metrics of one node at one moment. {@code docs/metrics.md} explains each.
 *
 * @param values counters and gauges
 * @param durations distributions of times
 */
public record NodeMetrics(List<Metric> values, List<Durations> durations) {
    public NodeMetrics {
        values = List.copyOf(values);
        durations = List.copyOf(durations);
    }

    /** The sum of the metrics with this name, over all tags; 0 if there is none. */
    public double value(String name) {
        return values.stream()
                .filter(metric -> metric.name().equals(name))
                .mapToDouble(Metric::value)
                .sum();
    }
}
