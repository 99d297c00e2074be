package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.NodeStatus.Divergence.State;
import io.balsa.config.DivergenceConfig;
import io.balsa.internal.client.Heard;
import io.balsa.internal.client.SessionCalls;
import io.balsa.internal.runtime.TurnedCluster.Node;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The messages that a replica kept while its state was wrong are not sent again. */
class DivergedMessagesTest {
    private final SessionCluster cluster = new SessionCluster();

    @Test
    void aRepairedNodeReportsAGapInPlaceOfItsWrongMessages() {
        DivergenceConfig config = new DivergenceConfig(100_000_000, true, 2, 0);
        cluster.nodes.nodes.values().forEach(node -> node.loop.divergence().start(config));
        SessionCluster.Remote first = cluster.keptAlive();
        SessionCalls.Name session = first.session();
        Node wrong = cluster.nodes.follower();
        wrong.adder.corrupt(100);
        first.submit(Adder.addAndTell(1, 0, 1));
        cluster.until("the repair", () -> wrong.loop.divergence().state() == State.REPAIRED);
        var unused = cluster.nodes.leader().cluster.transfer(wrong.id, Duration.ofSeconds(5));
        cluster.until("the transfer", wrong::isLeader);
        first.crash();

        SessionCluster.Remote second = cluster.resume(session, 0);
        second.submit(Adder.addAndTell(1, 0, 1));
        cluster.pass(100);

        assertThat(second.heard.numbers).doesNotContain(101L).endsWith(2L).containsAnyOf(1L, Heard.MISSED);
    }
}
