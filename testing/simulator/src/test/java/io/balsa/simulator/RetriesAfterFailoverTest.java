package io.balsa.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Command;
import io.balsa.simulator.check.Checkers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Retries cost nothing to apply. A leader must not conclude that the commands after them are as cheap, and miss its heartbeats. */
class RetriesAfterFailoverTest {
    private static final int RETRIES = 20;
    private static final long SYNC_NS = 100_000_000;

    @Test
    void aSlowCommandEndsTheTurnAlsoAfterManyRetries() {
        try (Simulation simulation = new Simulation(1, SimulationOptions.of(3).bare())) {
            Checkers.all(simulation);
            simulation.useSessions();
            SimClient client = simulation.remoteClient();
            simulation.await(client.propose(Registers.write(0, 0)));
            simulation.nodes().forEach(node -> node.storage().syncDelay(new Range(SYNC_NS, SYNC_NS)));
            Node old = simulation.leader();
            List<Operation> writes = write(simulation, client);
            long lastCheapIndex = old.lastIndex();
            List<Long> turnsNs = new ArrayList<>();
            simulation.observe(new NodeObserver() {
                @Override
                public void onApply(Node node, Command command) {
                    if (node.isLeader() && command.index() > lastCheapIndex) {
                        turnsNs.add(simulation.nowNs());
                        node.compute(Duration.ofMillis(30));
                    }
                }
            });

            old.crash();
            writes.addAll(write(simulation, client));
            writes.forEach(simulation::await);

            assertThat(turnsNs).as("one slow command in each turn").isNotEmpty().doesNotHaveDuplicates();
            assertThat(writes).allMatch(Operation::isApplied);
        }
    }

    private static List<Operation> write(Simulation simulation, SimClient client) {
        List<Operation> writes = new ArrayList<>();
        for (int i = 0; i < RETRIES; i++) {
            writes.add(client.propose(Registers.write(0, i), Duration.ofMinutes(1)));
            simulation.advance(Duration.ofMillis(2));
        }
        return writes;
    }
}
