package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Command;
import io.balsa.api.Outcome;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import io.balsa.simulator.TestDriver;
import java.time.Duration;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The test kit holds even a few rows as a large table does, so a constructor that reads a setting shows its effect. */
class TablesUnderTestTest {
    private static final Protocol<String, String, Long> PROTOCOL =
            Protocol.binary(String.class, String.class, Long.class);

    private static long cap = Long.MAX_VALUE;

    record Capped(String owner, long amount) {
        Capped {
            amount = Math.min(amount, cap);
        }
    }

    record State(Table<String, Capped> rows, TreeMap<String, Table<Long, Capped>> more) {}

    @AfterEach
    void resetCap() {
        cap = Long.MAX_VALUE;
    }

    @Test
    void inTheDriver() {
        check(TestDriver.of(PROTOCOL, Caps::new)::submit);
    }

    @Test
    void afterARestart() {
        var driver = TestDriver.of(PROTOCOL, Caps::new);
        driver.submit("put");
        driver.restart();
        cap = 100;

        assertThat(driver.query("written")).isEqualTo(100);
    }

    @Test
    void beforeTheFirstCommand() {
        var driver = TestDriver.of(PROTOCOL, Caps::new);
        cap = 100;

        assertThat(driver.query("initial")).isEqualTo(100);
    }

    @Test
    void inTheSimulator() {
        try (Simulation simulation = new Simulation(
                1, SimulationOptions.of(3).stateMachine(Caps::new).bare())) {
            SimClient client = simulation.client(simulation.leader().id());
            check(command -> {
                Outcome outcome = simulation
                        .await(client.propose(PROTOCOL.encodeCommand(command)))
                        .requireOutcome();
                simulation.advance(Duration.ofSeconds(1));
                return PROTOCOL.resultOf(outcome);
            });
        }
    }

    private static void check(Function<String, Long> submit) {
        assertThat(submit.apply("put")).isEqualTo(500);
        cap = 100;

        assertThat(submit.apply("written")).isEqualTo(100);
        assertThat(submit.apply("initial")).isEqualTo(100);
        assertThat(submit.apply("of a new table")).isEqualTo(100);
    }

    private static final class Caps extends TypedStateMachine<String, String, Long, State> {
        Caps() {
            super(PROTOCOL, State.class, new State(new Table<>(), new TreeMap<>()));
            state.rows.put("initial", new Capped("ann", 500));
        }

        @Override
        protected Long apply(String command, Command entry) {
            if (!command.equals("put")) {
                return query(command);
            }
            state.rows.put("written", new Capped("ann", 500));
            state.more.computeIfAbsent("new", _ -> new Table<>()).put(1L, new Capped("ann", 500));
            return query("written");
        }

        @Override
        protected Long query(String key) {
            Capped row = state.rows.get(key);
            return row != null
                    ? row.amount()
                    : Objects.requireNonNull(state.more.firstEntry().getValue().get(1L))
                            .amount();
        }
    }
}
