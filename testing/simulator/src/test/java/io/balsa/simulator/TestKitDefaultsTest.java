package io.balsa.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.internal.runtime.TestConfigs;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.LongBinaryOperator;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What an embedder's test gets without asking for it. */
class TestKitDefaultsTest {
    private static final byte[] ADD = {1};
    private static final LongBinaryOperator CORRECT = (present, saved) -> saved;
    private static final int COMMANDS = 40;

    /** Has no state hash, like the README's. Echoes each command as a message. */
    private static class Counter implements StateMachine {
        private final LongBinaryOperator restored;
        private @Nullable Effects effects;
        long count;

        /** @param restored the count after a restore, from the present one and the saved one */
        Counter(LongBinaryOperator restored) {
            this.restored = restored;
        }

        @Override
        public void attach(Effects given) {
            effects = given;
        }

        @Override
        public void apply(Command command, ResultWriter result) {
            result.putLong(++count);
            Objects.requireNonNull(effects)
                    .send(command.session(), command.buffer(), command.offset(), command.length());
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
            result.putLong(count);
        }

        @Override
        public @Nullable StateSnapshot snapshot() {
            long saved = count;
            return out -> new DataOutputStream(out).writeLong(saved);
        }

        @Override
        public Runnable restore(InputStream state) throws IOException {
            long saved = new DataInputStream(state).readLong();
            return () -> count = restored.applyAsLong(count, saved);
        }
    }

    private static SimulationOptions of(Supplier<StateMachine> maker) {
        return SimulationOptions.of(3).stateMachine(maker);
    }

    /** Commands, a restart of every node, and more commands. @return what it never exercised */
    private static List<String> run(SimulationOptions options) {
        try (Simulation simulation = new Simulation(1, options)) {
            add(simulation, COMMANDS);
            simulation.nodes().forEach(Node::powerCut);
            simulation.nodes().forEach(Node::start);
            add(simulation, COMMANDS);
            return simulation.unexercised();
        }
    }

    private static void add(Simulation simulation, int commands) {
        SimClient client = simulation.client(simulation.leader().id());
        for (int i = 0; i < commands; i++) {
            assertThat(simulation.await(client.propose(ADD)).isApplied()).isTrue();
        }
    }

    @Test
    void aMachineWithRoomForOneStateIsEmptiedBeforeEachRestore() {
        Supplier<StateMachine> oneArena = () -> new Counter(Long::sum) {
            @Override
            public boolean canRestoreBeside(long snapshotBytes) {
                return false;
            }

            @Override
            public void discardState() {
                count = 0;
            }
        };

        assertThat(run(of(oneArena))).isEqualTo(run(of(() -> new Counter(CORRECT))));
    }

    @Test
    void aCorrectMachinePassesAndLearnsWhatWasLeftOut() {
        assertThat(run(of(() -> new Counter(CORRECT))))
                .containsExactly(
                        "queries",
                        "comparing states (stateHash() was always 0)",
                        "installing a leader's snapshot over an older state",
                        "timers");
    }

    @Test
    void aRestoreThatResetsMergesOrDoesNothingFails() {
        for (LongBinaryOperator broken :
                List.<LongBinaryOperator>of((present, saved) -> 0, Long::sum, (present, saved) -> present)) {
            assertThatThrownBy(() -> run(of(() -> new Counter(broken))))
                    .isInstanceOf(NondeterminismError.class)
                    .hasMessageContaining("check snapshot() and restore()");
        }
    }

    @Test
    void aSnapshotThatThrowsFails() {
        Supplier<StateMachine> maker = () -> new Counter(CORRECT) {
            @Override
            public StateSnapshot snapshot() {
                return out -> {
                    throw new IOException("not serializable");
                };
            }
        };
        assertThatThrownBy(() -> run(of(maker)))
                .hasMessageContaining("could not write")
                .hasRootCauseMessage("not serializable");
    }

    @Test
    void aMachineWithoutSnapshotsPassesAndIsToldSo() {
        Supplier<StateMachine> maker = () -> new Counter(CORRECT) {
            @Override
            public @Nullable StateSnapshot snapshot() {
                return null;
            }
        };
        assertThat(run(of(maker))).contains("snapshots (snapshot() returns null)");
    }

    @Test
    void bareOptionsAddNothing() {
        assertThat(run(of(() -> new Counter(Long::sum)).bare()))
                .contains("commands in a session", "taking a snapshot", "delivering a message");
    }

    @Test
    void aNodeThatWasAwayInstallsASnapshot() {
        try (Simulation simulation = new Simulation(1, of(() -> new Counter(CORRECT)))) {
            Node away = simulation.node(simulation.leader().id() % 3 + 1);
            away.crash();
            add(simulation, 1000);
            away.start();
            simulation.advance(Duration.ofSeconds(5));
            assertThat(simulation.unexercised()).noneMatch(text -> text.startsWith("installing"));
        }
    }

    @Test
    void messagesOfAnyShapeReachLocalAndRemoteClients() {
        try (Simulation simulation = new Simulation(1, of(() -> new Counter(CORRECT)))) {
            for (SimClient client :
                    List.of(simulation.client(simulation.leader().id()), simulation.remoteClient())) {
                byte[] command = {(byte) client.id()};
                simulation.await(client.propose(command));
                simulation.advance(Duration.ofSeconds(1));
                assertThat(client.messages()).containsExactly(command);
            }
        }
    }

    @Test
    void hearingReachesARemoteClientThatWasMadeBeforeItBegan() {
        try (Simulation simulation = new Simulation(1)) {
            SimClient early = simulation.remoteClient();
            simulation.hearing.begin();
            assertThat(early.hearer()).isNotNull();
        }
    }

    @Test
    void theOrderOfOptionsDoesNotMatter() {
        Supplier<StateMachine> maker = () -> new Counter(CORRECT);
        NodeOptions node = NodeOptions.DEFAULT
                .snapshots(
                        TestConfigs.snapshotsBuilder(100).transferRate(1 << 20).build())
                .maxRecordLength(64 << 10);
        assertThat(SimulationOptions.of(3)
                        .stateMachine(maker)
                        .node(node)
                        .segmentBytes(1 << 20)
                        .bare())
                .isEqualTo(SimulationOptions.of(3)
                        .bare()
                        .segmentBytes(1 << 20)
                        .node(node)
                        .stateMachine(maker));
    }

    @Test
    void aNodeThatRestartsWithOtherSettingsKeepsItsStateMachine() {
        SimulationOptions options = of(() -> new Counter(CORRECT));
        try (Simulation simulation = new Simulation(1, options)) {
            simulation.node(1).stop();
            simulation.node(1).start(NodeOptions.DEFAULT);
            assertThat(simulation.node(1).options().stateMachine())
                    .isSameAs(options.node().stateMachine());
        }
    }
}
