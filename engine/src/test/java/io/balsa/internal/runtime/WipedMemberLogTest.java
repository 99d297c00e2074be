package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.CapturedLog;
import io.balsa.api.ClusterOutcome;
import io.balsa.api.MembershipChange;
import io.balsa.api.RaftListener;
import io.balsa.internal.peer.PortWatch;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.spi.NodeIdentity;
import io.balsa.testing.ClosedPorts;
import io.balsa.testing.MemoryNetwork;
import java.time.Duration;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the log says about a member that starts with an empty directory. */
class WipedMemberLogTest {
    private final TurnedCluster cluster = new TurnedCluster(0);

    private void startEmpty(int... ids) {
        for (int id : ids) {
            cluster.empty(id);
            cluster.start(id, MemoryNetwork.membership(3));
        }
    }

    private boolean change(UnaryOperator<MembershipChange> change) {
        Node leader = cluster.leader();
        MembershipChange from =
                MembershipChange.from(leader.loop.raft().members().configurationIndex());
        return cluster.outcome(leader.cluster.change(change.apply(from), Duration.ofSeconds(10)))
                instanceof ClusterOutcome.Done;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aClosedPortWasFalseOnlyIfTheSameProcessIsHeardAgain(boolean isWiped) {
        ClosedPorts closed = new ClosedPorts();
        cluster.aroundTransports = closed::around;
        startEmpty(1, 2, 3);
        Node leader = cluster.leader();
        cluster.turns(100);
        try (CapturedLog log = new CapturedLog(PortWatch.class.getName())) {
            cluster.network.isolate(leader.id);
            closed.ids.add(leader.id);
            cluster.until("the hints", () -> closed.reports == 2);
            closed.ids.clear();
            if (isWiped) {
                cluster.kill(leader);
                startEmpty(leader.id);
            }
            cluster.network.heal();
            cluster.turns(1_000);

            assertThat(log.containing("although it runs")).hasSize(isWiped ? 0 : 2);
        }
    }

    @Test
    void oneThatWasRemovedIsAdvisedToTakeANewId() {
        cluster.listeners = id -> new RoleLog(new NodeIdentity("test", 0, id), new RaftListener() {});
        startEmpty(1, 2, 3);
        Node removed = cluster.follower();
        cluster.kill(removed);
        assertThat(change(members -> members.remove(removed.id))).isTrue();
        try (CapturedLog log = new CapturedLog("io.balsa.node")) {
            startEmpty(removed.id);
            cluster.until("advice", () -> !log.containing("does not bootstrap").isEmpty());

            assertThat(change(members -> members.put(TurnedCluster.member(removed.id))))
                    .isFalse();
            assertThat(log.containing("member add")).allMatch(line -> line.contains("an id that no member ever had"));
        }
        cluster.join(4);
        assertThat(change(members -> members.put(TurnedCluster.member(4)))).isTrue();
    }
}
