package io.balsa.cli.survey;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What {@code status} says of clocks. */
class ClockNotesTest {
    @Test
    void aClusterTimeThatIsAheadIsNotWellAndNamesTheRepair() {
        Map<Integer, NodeInfo> answers = Map.of(
                1, new NodeInfo(Map.of("node_id", "1", "role", "leader", "cluster_time_ahead_ms", "31536000000")));
        ClusterReport report =
                new Diagnosis(List.of(new Place(1, "localhost:1", null)), answers, answers, member -> "").report();
        assertThat(report.isWell()).isFalse();
        assertThat(report.members().getFirst().note()).contains("365.0 days ahead", "balsa time reset");
    }

    @Test
    void aFollowerSpeaksOnlyOfItsOwnClock() {
        NodeInfo follower =
                new NodeInfo(Map.of("role", "follower", "clock_skew_ms", "-7200000", "cluster_time_ahead_ms", "9000"));
        assertThat(ClockNotes.of(follower))
                .isEqualTo("its clock is 2.0 hours behind the others' and is not used: set it");
    }
}
