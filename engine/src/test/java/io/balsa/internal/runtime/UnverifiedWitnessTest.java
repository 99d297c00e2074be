package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.NodeStatus.Divergence.State;
import io.balsa.config.DivergenceConfig;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.node.Counter;
import io.balsa.spi.Journal;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Three of five voters run. Node 3 needs a snapshot of node 1 before anything can be committed. The only possible witness is node 2, whose replay
 * cannot be verified before the next commit.
 */
@Timeout(60)
class UnverifiedWitnessTest extends DisputeFixture {
    private final UnsafeBuffer record = new UnsafeBuffer(new byte[Journal.REPLAY_RECORD_LENGTH]);

    @Test
    void anUnverifiedReplayWithTheSameStateIsAWitness() {
        restartWithoutAWitness(0);

        cluster.until("the state", () -> node(3).adder.sum() == rightSum);
        write(1);

        assertThat(node(3).count(Counter.SNAPSHOTS_INSTALLED)).isOne();
        assertThat(node(2).loop.service().isUnverified()).isFalse();
    }

    @Test
    void anUnverifiedReplayWithAnotherStateIsNeitherAWitnessNorAnOpponent() {
        restartWithoutAWitness(100);

        cluster.turns(3_000);

        assertThat(node(2).loop.service().isUnverified()).isTrue();
        assertThat(node(3).count(Counter.SNAPSHOTS_INSTALLED)).isZero();
        assertThat(List.of(stateOf(1), stateOf(2))).containsOnly(State.NONE);
    }

    private void restartWithoutAWitness(long errorOfSecond) {
        begin(true);
        Node paused = pause(3);
        cluster.turns(2_000);
        purge();
        List.of(2, 4, 5).forEach(id -> dropReports(id, 1));
        for (int i = 0; i < 2; i++) {
            write(1);
            node(1).loop.wantSnapshot();
            cluster.turns(10);
        }
        add(1);
        cluster.turns(100);
        List.of(4, 5).forEach(id -> cluster.kill(node(id)));
        List.of(1, 2).forEach(this::restart);
        node(2).adder.corrupt(errorOfSecond);
        resume(paused);
        // Node 2 cannot win the election.
        cluster.network.link(2, 3).cut();
    }

    @Override
    int size() {
        return 5;
    }

    @Override
    void enableChecks(Node node) {
        if (node.id == 2) {
            DivergenceConfig config = new DivergenceConfig(INTERVAL_NS, true, 2, INTERVAL_NS);
            node.loop.divergence().replay.start(record, 0, config, node.loop.appliedIndex(), false);
        }
        super.enableChecks(node);
    }
}
