package io.balsa.micrometer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.balsa.metrics.Durations;
import io.balsa.metrics.NodeMetrics;
import io.balsa.metrics.Timing;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

/** How histograms reach the timers of an application's registry. */
class BalsaMetricsTest {
    private final Histogram syncs = Timing.newHistogram();
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final BalsaMetrics.Bound bound = new BalsaMetrics(
                    () -> new NodeMetrics(List.of(), List.of(new Durations("sync", "Syncs.", Map.of(), syncs.copy()))))
            .bind(registry);
    private final Timer timer = registry.get("sync").timer();

    @Test
    void everySampleIsRecordedOnce() {
        syncs.recordValueWithCount(1_000_000, 5_000);
        bound.update();
        syncs.recordValue(1_000_000);
        bound.update();

        assertThat(timer.count()).isEqualTo(5_001);
    }

    @Test
    void aLateUpdateRecordsABoundedNumberWithTheSameDistribution() {
        syncs.recordValueWithCount(1_000_000, 750_000);
        syncs.recordValueWithCount(5_000_000, 250_000);
        syncs.recordValue(2_000_000_000);
        bound.update();

        assertThat(timer.count()).isBetween(100_000L, 100_003L);
        assertThat(timer.mean(TimeUnit.MILLISECONDS)).isCloseTo(2, withinPercentage(3));
        assertThat(timer.max(TimeUnit.SECONDS)).isCloseTo(2, withinPercentage(1));
    }
}
