package io.balsa.cli.survey;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LearnerReportTest {
    private static LearnerReport report(Map<String, String> values) {
        Map<String, String> all =
                new HashMap<>(Map.of("last_index", "900", "standby_lag_ms", "4200", "standby_lag_entries", "0"));
        all.putAll(values);
        return LearnerReport.of(4, new NodeInfo(all));
    }

    @Test
    void theLossOfALearnerThatWasCutOffIsATimeAndNoZero() {
        assertThat(report(Map.of()).describeLoss()).isEqualTo("at most the last 4.200 s");
    }

    @Test
    void knownEntriesAreALowerBoundBehindTheTime() {
        assertThat(report(Map.of("standby_lag_entries", "184", "standby_lag_estimated", "yes"))
                        .describeLoss())
                .isEqualTo("about the last 4.200 s, at least 184 entries");
    }

    @Test
    void aSlowStateMachineIsShown() {
        assertThat(report(Map.of("standby_unapplied_entries", "800", "standby_apply_lag_ms", "180000"))
                        .describeBacklog())
                .isEqualTo("800 entries, 180.0 s behind");
    }
}
