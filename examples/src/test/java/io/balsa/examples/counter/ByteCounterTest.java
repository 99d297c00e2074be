package io.balsa.examples.counter;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulator.Node;
import io.balsa.simulator.Operation;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import org.junit.jupiter.api.Test;

class ByteCounterTest {
    @Test
    void theCountSurvivesEmptyCommandsAndARestartFromSnapshots() {
        try (Simulation simulation = new Simulation(1, SimulationOptions.of(3).stateMachine(ByteCounter::new))) {
            for (int i = 0; i < 60; i++) {
                simulation.await(simulation.client(1).propose(i % 2 == 0 ? new byte[] {5} : new byte[0]));
            }
            assertThat(simulation.node(1).snapshots()).isNotEmpty();
            simulation.nodes().forEach(Node::crash);
            simulation.nodes().forEach(Node::start);

            Operation read = simulation.client(simulation.leader().id()).query(new byte[0]);

            assertThat(simulation.await(read).requireOutcome().asLong()).isEqualTo(150);
        }
    }
}
