package io.balsa.admin;

import io.balsa.metrics.Durations;
import io.balsa.micrometer.BalsaMetrics;
import io.micrometer.core.instrument.Clock;
import io.micrometer.core.instrument.distribution.TimeWindowMax;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramIterationValue;

/**
 * Gives Prometheus a node's histograms by their buckets. A timer of Micrometer takes only single samples, so a scrape would take as long as
 * they are many. One thread at a time.
 */
final class HistogramCollector implements MultiCollector {
    private static final double SECOND_NS = 1e9;
    private static final double[] BOUNDS = DoubleStream.concat(
                    BalsaMetrics.BUCKETS.stream().mapToDouble(bound -> bound.toNanos() / SECOND_NS),
                    DoubleStream.of(Double.POSITIVE_INFINITY))
            .toArray();
    private static final int MAX_MINUTES = 3;

    /** By name and labels. */
    private final Map<List<Object>, RecentMax> maxima = new HashMap<>();

    private List<Durations> present = List.of();

    /** For the next scrape. */
    void show(List<Durations> durations) {
        present = durations;
    }

    @Override
    public MetricSnapshots collect() {
        MetricSnapshots.Builder all = MetricSnapshots.builder();
        present.stream()
                .collect(Collectors.groupingBy(Durations::name))
                .values()
                .forEach(family -> add(all, family));
        return all.build();
    }

    private void add(MetricSnapshots.Builder all, List<Durations> family) {
        String name = family.getFirst().name().replace('.', '_') + "_seconds";
        String help = family.getFirst().help();
        HistogramSnapshot.Builder histogram =
                HistogramSnapshot.builder().name(name).help(help);
        GaugeSnapshot.Builder max = GaugeSnapshot.builder().name(name + "_max").help(help);
        for (Durations durations : family) {
            Labels.Builder builder = Labels.builder();
            durations.tags().forEach(builder::label);
            Labels labels = builder.build();
            histogram.dataPoint(bucketsOf(durations.histogram()).labels(labels).build());
            double maxNs = maxima.computeIfAbsent(List.of(name, labels), _ -> new RecentMax(durations.histogram()))
                    .update(durations.histogram());
            max.dataPoint(GaugeDataPointSnapshot.builder()
                    .labels(labels)
                    .value(maxNs / SECOND_NS)
                    .build());
        }
        all.metricSnapshot(histogram.build()).metricSnapshot(max.build());
    }

    private static HistogramDataPointSnapshot.Builder bucketsOf(Histogram histogram) {
        long[] counts = new long[BOUNDS.length];
        double sum = 0;
        int bucket = 0;
        for (HistogramIterationValue step : histogram.recordedValues()) {
            double seconds = step.getValueIteratedTo() / SECOND_NS;
            while (seconds > BOUNDS[bucket]) {
                bucket++;
            }
            counts[bucket] += step.getCountAddedInThisIterationStep();
            sum += seconds * step.getCountAddedInThisIterationStep();
        }
        return HistogramDataPointSnapshot.builder()
                .classicHistogramBuckets(ClassicHistogramBuckets.of(BOUNDS, counts))
                .sum(sum);
    }

    /** The longest time that the scrapes of the last minutes were the first to see. */
    private static final class RecentMax {
        private final TimeWindowMax max = new TimeWindowMax(Clock.SYSTEM, TimeUnit.MINUTES.toMillis(1), MAX_MINUTES);
        private Histogram seen;

        /** @param like any histogram with the same range */
        RecentMax(Histogram like) {
            seen = new Histogram(like);
        }

        double update(Histogram all) {
            Histogram since = all.copy();
            since.subtract(seen);
            seen = all;
            max.record((double) since.getMaxValue());
            return max.poll();
        }
    }
}
