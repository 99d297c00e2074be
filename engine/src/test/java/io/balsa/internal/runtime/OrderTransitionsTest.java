package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Outcome;
import io.balsa.config.SessionConfig;
import io.balsa.internal.client.CallMethods;
import io.balsa.internal.runtime.TurnedCluster.Node;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Rule 60 when a caller gets its first session, or loses its last. */
class OrderTransitionsTest {
    private final SessionCluster cluster = new SessionCluster();
    private final TurnedCluster nodes = cluster.nodes;
    private final LossyRequests losses = new LossyRequests();

    OrderTransitionsTest() {
        nodes.aroundTransports = losses;
        cluster.restartAll();
    }

    @Test
    void aNewClusterIsOrderedAlthoughItsFirstCommitIsSlow() {
        cluster.until("an election", () -> nodes.nodes.values().stream().anyMatch(Node::isLeader));
        holdDisks(true);
        Node caller = nodes.nodes.values().stream()
                .filter(node -> !node.isLeader())
                .findFirst()
                .orElseThrow();
        var opening = caller.add(0);
        cluster.pass(
                3 * Duration.ofNanos(TestConfigs.raft().heartbeatIntervalNs()).toMillis());
        holdDisks(false);
        cluster.await(opening);

        losses.requestsToDrop = 1;
        var first = caller.add(1);
        cluster.pass(1);
        awaitApplied(first, caller.add(2));

        assertThat(nodes.leader().adder.added).containsExactly(0L, 1L, 2L);
    }

    @Test
    void aLateRefusalInAnExpiredSessionDoesNotRepeatACommandWithoutASession() throws Exception {
        var caller = new CallMethods(cluster.client().calls);
        cluster.await(caller.submit(Adder.add(0)));
        nodes.sessionConfig = new SessionConfig(
                Duration.ofHours(1).toNanos(), 0, 1 << 20, 1 << 20, SessionConfig.Messages.DEFAULT, 0);
        cluster.restartAll();
        Node leader = nodes.leader();
        cluster.await(caller.submit(Adder.add(0)));

        long lastIndex = leader.loop.raft().lastIndex();
        nodes.ageSessions(Duration.ofHours(2));
        cluster.until(
                "the entry that ends the session", () -> leader.loop.raft().lastIndex() > lastIndex);
        losses.repliesToDrop = 1;
        var first = caller.submit(Adder.add(1));
        holdDisks(true);
        cluster.pass(3);
        holdDisks(false);
        cluster.until("the delayed refusal", () -> losses.repliesToDrop == 0);
        cluster.pass(5);
        holdDisks(true);
        var second = caller.submit(Adder.add(2));
        cluster.pass(10);
        losses.lateReply.call();
        cluster.pass(10);
        holdDisks(false);
        awaitApplied(first, second);

        assertThat(leader.adder.added).containsExactly(0L, 0L, 1L, 2L);
    }

    private void awaitApplied(CompletableFuture<Outcome> first, CompletableFuture<Outcome> second) {
        assertThat(cluster.await(first).isApplied()).isTrue();
        assertThat(cluster.await(second).isApplied()).isTrue();
    }

    private void holdDisks(boolean hold) {
        nodes.nodes.values().forEach(node -> node.journal.holdDurability(hold));
    }
}
