package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.RoleName;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.node.Counter;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes that start have no leader whose death they would have to be sure of. */
class FirstElectionTest {
    private static final long TIMEOUT_NS = TestConfigs.raft().electionTimeoutNs();

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 5})
    void nodesThatStartTogetherElectALeaderBeforeAnElectionTimeoutIsOver(int size) {
        TurnedCluster cluster = new TurnedCluster(size);
        long beganNs = cluster.clock.nowNs();
        cluster.leader();
        assertThat(cluster.clock.nowNs() - beganNs).isLessThan(TIMEOUT_NS);
    }

    @Test
    void nodesThatStartAgainTogetherDoSoToo() {
        TurnedCluster cluster = new TurnedCluster(3);
        cluster.leader();
        List.copyOf(cluster.nodes.values()).forEach(cluster::kill);
        for (int id = 1; id <= 3; id++) {
            cluster.start(id);
        }
        long beganNs = cluster.clock.nowNs();
        cluster.leader();
        assertThat(cluster.clock.nowNs() - beganNs).isLessThan(TIMEOUT_NS);
    }

    @Test
    void aNodeThatComesBackFollowsTheLeaderThatThereIs() {
        TurnedCluster cluster = new TurnedCluster(3);
        Node leader = cluster.leader();
        long term = leader.loop.raft().term();
        Node follower = cluster.follower();
        cluster.kill(follower);
        cluster.turns(50);
        Node back = cluster.start(follower.id);
        cluster.until("it follows", () -> back.loop.raft().leaderId() == leader.id);
        assertThat(back.count(Counter.ELECTIONS)).isZero();
        assertThat(leader.loop.raft().role()).isEqualTo(RoleName.LEADER);
        assertThat(leader.loop.raft().term()).isEqualTo(term);
    }
}
