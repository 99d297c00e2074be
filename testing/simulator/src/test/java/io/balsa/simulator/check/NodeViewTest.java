package io.balsa.simulator.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulator.Node;
import io.balsa.simulator.Simulation;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class NodeViewTest {
    /** The checkers skip a silent turn that changes nothing. If they missed the end of a transfer, two would count as one. */
    @Test
    void theBeginningAndTheEndOfATransferAreChanges() {
        try (Simulation simulation = new Simulation(5)) {
            Node leader = simulation.leader();
            simulation.advance(Duration.ofMillis(200));
            Node successor = simulation.node(leader.id() % 3 + 1);
            NodeView.Seen before = NodeView.Seen.of(leader);

            successor.crash();
            leader.transferLeadership(successor.id(), Duration.ofSeconds(10));
            simulation.advance(Duration.ofMillis(20));
            assertThat(before.isOf(leader)).isFalse();

            NodeView.Seen during = NodeView.Seen.of(leader);
            simulation.advance(Duration.ofNanos(2 * leader.options().raft().electionTimeoutNs()));
            assertThat(during.isOf(leader)).isFalse();
            assertThat(before.isOf(leader)).isTrue();
        }
    }
}
