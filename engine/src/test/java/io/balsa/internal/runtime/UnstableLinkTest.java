package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Outcome;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.runtime.SessionCluster.Remote;
import io.balsa.internal.runtime.TurnedCluster.Node;
import java.time.Duration;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** A client loses its link again and again, each time before a slow leader can answer what became of a command. */
class UnstableLinkTest {
    private static final int LOSSES = 100;

    private final SessionCluster cluster = new SessionCluster();
    private final Node leader = cluster.nodes.leader();
    private final Remote client = cluster.client(leader.id);

    private void holdFollowers(boolean holds) {
        cluster.nodes.nodes.values().stream()
                .filter(node -> node != leader)
                .forEach(node -> node.journal.holdDurability(holds));
    }

    @Test
    void itsQuestionsDoNotKeepTheLeaderBehind() {
        assertThat(client.submit(Adder.add(1)).asLong()).isOne();
        holdFollowers(true);
        var late = client.calls.call(
                CallForms.SUBMIT,
                new UnsafeBuffer(Adder.add(10)),
                0,
                Long.BYTES,
                Duration.ofMillis(50).toNanos());
        assertThat(cluster.await(late)).isInstanceOf(Outcome.Unknown.class);
        long lastIndex = leader.loop.raft().lastIndex();

        for (int i = 0; i < LOSSES; i++) {
            client.transport.getStuck();
            cluster.pass(300);
            client.transport.resume();
            cluster.pass(200);
        }

        assertThat(leader.loop.raft().lastIndex() - lastIndex).isBetween(5L, LOSSES / 4L);
        holdFollowers(false);
        assertThat(client.submit(Adder.add(100)).asLong()).isEqualTo(111);
    }
}
