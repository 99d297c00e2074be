package io.balsa.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.metrics.Durations;
import io.balsa.metrics.NodeMetrics;
import io.balsa.metrics.Timing;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class MetricsPageTest {
    private final Histogram answered = Timing.newHistogram();

    /** One by one, these samples would take days. */
    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aScrapeCountsAnyNumberOfSamples() {
        try (MetricsPage page = new MetricsPage(this::metrics, _ -> {})) {
            assertThat(page.text().lines()).contains("balsa_stage_seconds_count{stage=\"answered\"} 0");
            answered.recordValueWithCount(70_000, 3_000_000_000_000L);
            answered.recordValueWithCount(2_000_000, 1_000_000_000_000L);
            answered.recordValue(7_000_000_000L);

            assertThat(page.text().lines())
                    .contains(
                            "# HELP balsa_stage_seconds Stages.",
                            "# TYPE balsa_stage_seconds histogram",
                            "balsa_stage_seconds_bucket{stage=\"answered\",le=\"5.0E-5\"} 0",
                            "balsa_stage_seconds_bucket{stage=\"answered\",le=\"1.0E-4\"} 3000000000000",
                            "balsa_stage_seconds_bucket{stage=\"answered\",le=\"0.0025\"} 4000000000000",
                            "balsa_stage_seconds_bucket{stage=\"answered\",le=\"5.0\"} 4000000000000",
                            "balsa_stage_seconds_bucket{stage=\"answered\",le=\"+Inf\"} 4000000000001",
                            "balsa_stage_seconds_count{stage=\"answered\"} 4000000000001",
                            "balsa_stage_seconds_count{stage=\"sent\"} 0",
                            "# TYPE balsa_stage_seconds_max gauge")
                    .anyMatch(line -> line.matches("balsa_stage_seconds_sum\\{stage=\"answered\"} 2\\.2\\d*E9"));
            assertThat(page.text())
                    .as("the maximum outlasts a scrape")
                    .contains("balsa_stage_seconds_max{stage=\"answered\"} 7.0");
        }
    }

    private NodeMetrics metrics() {
        return new NodeMetrics(
                List.of(),
                List.of(
                        new Durations("balsa.stage", "Stages.", Map.of("stage", "answered"), answered.copy()),
                        new Durations("balsa.stage", "Stages.", Map.of("stage", "sent"), Timing.newHistogram())));
    }
}
