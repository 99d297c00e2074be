package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.CapturedLog;
import io.balsa.api.MembershipChange;
import io.balsa.internal.runtime.TurnedCluster.Node;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A leader that gives up the lead logs the reason, once. */
class HandoverLogTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @AutoClose
    private final CapturedLog log = new CapturedLog("io.balsa.node");

    private final TurnedCluster cluster = new TurnedCluster(3);
    private final Node leader = cluster.leader();

    private void assertHandsOverBecause(String reason) {
        cluster.until("the handover", () -> !leader.isLeader());
        assertThat(log.containing(" the lead"))
                .containsExactly(
                        "node " + leader.id + " hands the lead to node " + cluster.leader().id + ", because " + reason);
    }

    @Test
    void onRequest() {
        var unused = leader.cluster.transfer(cluster.follower().id, TIMEOUT);

        assertHandsOverBecause("an operator or a client asked for it");
    }

    @Test
    void atAShutdown() {
        cluster.openSession(leader);
        leader.loop.onStopping();

        assertHandsOverBecause("it is shutting down");
    }

    @Test
    void afterItsRemoval() {
        cluster.openSession(leader);
        long index = leader.loop.raft().members().configurationIndex();
        var unused = leader.cluster.change(MembershipChange.from(index).remove(leader.id), TIMEOUT);

        assertHandsOverBecause("it is no longer a voter");
    }

    @Test
    void forASlowDisk() {
        cluster.openSession(leader);
        leader.journal.holdDurability(true);
        var unused = leader.add(1);
        cluster.until(
                "the request to campaign", () -> !log.containing(" the lead").isEmpty());
        leader.journal.holdDurability(false);

        assertHandsOverBecause("its syncs are slow, and a majority syncs much faster");
    }

    @Test
    void forASlowStateMachine() {
        cluster.openSession(leader);
        leader.adder.labour = () -> cluster.clock.advanceNs(5_000_000);
        for (int i = 0; i < 800; i++) {
            var unused = leader.add(1);
        }

        assertHandsOverBecause("its state machine limits the cluster, and a majority applies much faster");
    }
}
