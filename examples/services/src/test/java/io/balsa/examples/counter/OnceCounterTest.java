package io.balsa.examples.counter;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulator.Node;
import io.balsa.simulator.Operation;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Commands that are sent until one of them is answered, with power cuts in between. */
class OnceCounterTest {
    private static final SimulationOptions COUNTERS = SimulationOptions.of(3).stateMachine(OnceCounter::new);
    private static final int SEEDS = 5;
    private static final int ADDITIONS = 30;
    private static final long CLIENT = 7;

    @Test
    void aCommandThatIsSentAgainCountsOnce() {
        int sent = 0;
        for (int seed = 1; seed <= SEEDS; seed++) {
            sent += add(seed);
        }
        assertThat(sent).isGreaterThan(SEEDS * ADDITIONS);
    }

    /** @return how often a command was sent */
    private static int add(long seed) {
        int sent = 0;
        try (Simulation simulation = new Simulation(seed, COUNTERS)) {
            Random chance = new Random(seed);
            for (int number = 1; number <= ADDITIONS; number++) {
                byte[] command = command(number);
                Operation addition;
                do {
                    if (chance.nextInt(8) == 0) {
                        Node node = simulation.node(1 + chance.nextInt(3));
                        node.powerCut();
                        node.start();
                    }
                    addition = simulation.client(1 + chance.nextInt(3)).propose(command);
                    simulation.advance(Duration.ofMillis(chance.nextInt(400)));
                    sent++;
                } while (!addition.isApplied());
                assertThat(ByteBuffer.wrap(addition.result())
                                .order(ByteOrder.LITTLE_ENDIAN)
                                .getLong())
                        .isEqualTo(number);
            }
        }
        return sent;
    }

    @Test
    void whatIsNoCommandIsAnsweredAndStopsNobody() {
        try (Simulation simulation = new Simulation(1, COUNTERS)) {
            Operation refused = simulation.await(simulation.client(1).propose(new byte[3]));
            assertThat(refused.requireOutcome().asLong()).isEqualTo(OnceCounter.REFUSED);
        }
    }

    private static byte[] command(long number) {
        return ByteBuffer.allocate(OnceCounter.LENGTH)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(CLIENT)
                .putLong(number)
                .put((byte) 1)
                .array();
    }
}
