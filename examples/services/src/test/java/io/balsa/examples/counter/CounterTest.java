package io.balsa.examples.counter;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulator.Node;
import io.balsa.simulator.Operation;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replicated counter against lost power and partitions. */
@Tag("thorough")
class CounterTest {
    private static final SimulationOptions COUNTERS = SimulationOptions.of(3).stateMachine(Counter::new);
    private static final byte[] ADD = Counter.PROTOCOL.encodeCommand(new Counter.Add(1));
    private static final byte[] READ = Counter.PROTOCOL.encodeQuery(new Counter.Get());

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    void noAcknowledgedAdditionIsLostAndNoneCountsTwice(long seed) {
        try (Simulation simulation = new Simulation(seed, COUNTERS)) {
            Random chance = new Random(seed);
            List<Operation> additions = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                Node node = simulation.node(1 + chance.nextInt(3));
                if (!node.isUp()) {
                    node.start();
                }
                additions.add(simulation.client(node.id()).propose(ADD));
                simulation.advance(Duration.ofMillis(chance.nextInt(200)));
                switch (chance.nextInt(8)) {
                    case 0 -> node.powerCut();
                    case 1 -> simulation.network().isolate(node.id());
                    case 2 -> simulation.network().heal();
                    default -> {}
                }
            }
            simulation.network().heal();
            simulation.nodes().stream().filter(node -> !node.isUp()).forEach(Node::start);
            Operation read = simulation.client(simulation.leader().id()).query(READ);
            long count = Counter.PROTOCOL
                    .decode(simulation.await(read).requireOutcome())
                    .result();
            long applied = additions.stream().filter(Operation::isApplied).count();
            long unknown = additions.stream().filter(Operation::isUnknown).count();
            assertThat(count).isBetween(applied, applied + unknown);
        }
    }
}
