package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.MembershipChange;
import io.balsa.internal.runtime.TurnedCluster.Node;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Rule 81: what a learner reports of its lag. */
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
    void aLearnerThatStoresAtOnceReportsHowLongItsStateMachineIsBehind() {
        Node leader = cluster.leader();
        Node learner = cluster.join(4);
        var change = MembershipChange.from(leader.loop.raft().members().told().index());
        cluster.outcome(leader.cluster.change(change.putLearner(TurnedCluster.member(4)), Duration.ofSeconds(5)));
        StandbyLag lag = learner.loop.measureStandbyLag();
        cluster.outcome(leader.submit(Adder.add(1)));
        cluster.turns(10_000);

        learner.loop.parts.service.setPaused(true);
        for (int second = 0; second < 20; second++) {
            cluster.outcome(leader.submit(Adder.add(1)));
            cluster.turns(1_000);
        }

        assertThat(lag.read().ms()).isLessThan(1_000);
        assertThat(lag.read().unappliedEntries()).isEqualTo(20);
        assertThat(lag.read().applyMs()).as("without the idle time before").isBetween(19_500L, 20_500L);
        Map<String, Object> values = new HashMap<>();
        StatusValues.addStandby(values, lag);
        assertThat(values).containsEntry("standby_apply_lag_ms", lag.read().applyMs());

        learner.loop.parts.service.setPaused(false);
        cluster.turns(100);
        assertThat(lag.read().unappliedEntries()).isZero();
        assertThat(lag.read().applyMs()).isZero();
    }

    @Test
    void theLagOfApplyingFollowsAStateMachineThatIsHalfAsFastAsTheLog() {
        ApplyLag lag = new ApplyLag();
        long quarterNs = 250_000_000;
        for (long step = 1; step <= 1_440; step++) {
            lag.sample(2 * step, step, step * quarterNs);
        }

        assertThat(Duration.ofNanos(lag.ns(1_440, 1_440 * quarterNs)).toSeconds())
                .isBetween(175L, 180L);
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
