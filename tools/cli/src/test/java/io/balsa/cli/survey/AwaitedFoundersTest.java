package io.balsa.cli.survey;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.internal.wire.StatusFrames;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What {@code status} says of a first start. */
class AwaitedFoundersTest {
    @Test
    void aMajorityThatWaitsNamesTheMissingFounder() {
        List<Place> places = IntStream.rangeClosed(1, 3)
                .mapToObj(id -> new Place(id, "localhost:" + id, null))
                .toList();
        Map<Integer, NodeInfo> answers = Map.of(1, waiting(1), 2, waiting(2));

        ClusterReport report = new Diagnosis(places, answers, answers, member -> "").report();

        assertThat(report.summary()).contains("no leader", "all its voters");
        assertThat(report.members().getFirst().note()).contains("waits for member 3");
    }

    private static NodeInfo waiting(int id) {
        return new NodeInfo(
                Map.of("node_id", Integer.toString(id), "role", "follower", StatusFrames.AWAITS_FOUNDERS, "3"));
    }
}
