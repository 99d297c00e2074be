package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.MembershipChange;
import io.balsa.internal.runtime.TurnedCluster.Node;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Rule 81: what a learner reports while it has no bound for its lag. */
class StandbyLagTest {
    private final TurnedCluster cluster = new TurnedCluster(3);

    private Map<String, Object> statusOf(Node node) {
        StandbyLag lag = node.loop.measureStandbyLag();
        cluster.turns(1_000);
        Map<String, Object> values = new HashMap<>();
        StatusValues.addStandby(values, lag);
        return values;
    }

    @Test
    void aNodeThatWaitsToBeAddedReportsNoLag() {
        Node waiting = cluster.join(4);

        assertThat(statusOf(waiting)).isEmpty();
        assertThat(StatusDetails.of(waiting.loop).standby()).isNull();
    }

    @Test
    void theLagAfterARestartWithoutALeaderIsAnEstimate() {
        Node leader = cluster.leader();
        Node learner = cluster.join(4);
        var change = MembershipChange.from(leader.loop.raft().members().told().index());
        cluster.outcome(leader.cluster.change(change.putLearner(TurnedCluster.member(4)), Duration.ofSeconds(5)));
        assertThat(statusOf(learner)).containsEntry("standby_lag_estimated", "no");

        List.copyOf(cluster.nodes.values()).forEach(cluster::kill);

        assertThat(statusOf(cluster.join(4))).containsEntry("standby_lag_estimated", "yes");
    }
}
