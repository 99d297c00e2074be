package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Identity;
import io.balsa.api.StateMachine;
import io.balsa.internal.statemachine.Service;
import io.balsa.node.StateMachineException;
import io.balsa.simulator.Operation;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import io.balsa.simulator.TestDriver;
import io.balsa.simulator.upgrade.RollingUpgrade;
import io.balsa.typed.Cards.Break;
import io.balsa.typed.Cards.Hold;
import io.balsa.typed.Cards.Remind;
import io.balsa.typed.Cards.Request;
import io.balsa.typed.Cards.Reverse;
import io.balsa.typed.Scripted.Format;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pcollections.TreePMap;

/** A command, a timer and a session event of a typed service are transactions. */
class RollbackTest {
    private final TestDriver<Request, String, String> cards = TestDriver.of(Cards.PROTOCOL, Cards::new);

    private List<Object> visible() {
        return List.of(cards.query(""), cards.events(), cards.messages());
    }

    @Test
    void aMissingNullCheckFailsOnlyItsCommand() {
        cards.expectRollbacks(NullPointerException.class);
        cards.submit(new Hold(8, 100));
        List<Object> before = visible();

        assertThatIllegalArgumentException()
                .isThrownBy(() -> cards.submit(new Reverse(7)))
                .withMessageContaining("threw java.lang.NullPointerException")
                .withMessageNotContaining("hold 7");

        assertThat(visible()).isEqualTo(before);
        assertThat(cards.rollbacks()).singleElement().extracting("message").isEqualTo("hold 7");
        cards.restart();
        cards.advance(Duration.ofMillis(Cards.HOLD_MS));
        assertThat(cards.events().stream().map(Cards.EVENTS::decode)).containsExactly("held 8", "expired 8");
    }

    @ParameterizedTest
    @ValueSource(strings = {"reasonToReject", "accepts"})
    void aCheckThatThrowsRejectsItsCommand(String method) {
        cards.expectRollbacks(NullPointerException.class);

        assertThatIllegalArgumentException().isThrownBy(() -> cards.submit(new Break(method)));

        assertThat(cards.rollbacks()).hasSize(1);
        assertThat(cards.submit(new Hold(1, 1))).isEqualTo("ok");
    }

    @Test
    void aTimerIsRolledBackAndDoesNotFireAgain() {
        cards.expectRollbacks(NullPointerException.class);
        cards.submit(new Remind(3));
        List<Object> before = visible();

        cards.advance(Duration.ofDays(1));

        assertThat(cards.rollbacks()).hasSize(1);
        assertThat(visible()).isEqualTo(before);
    }

    @Test
    void aSessionOpensAndEndsAlthoughItsEventsAreRolledBack() {
        cards.expectRollbacks(NullPointerException.class);
        cards.submit(new Hold(0, 5));
        List<Object> before = visible();

        var session = cards.openSession(new Identity(Cards.FAILS_TO_OPEN, Identity.Role.WRITE));
        assertThat(session.isOpen()).isTrue();
        session.expire();

        assertThat(session.isOpen()).isFalse();
        assertThat(session.messages()).isEmpty();
        assertThat(cards.rollbacks()).hasSize(2);
        assertThat(visible()).isEqualTo(before);
    }

    @Test
    void aTestFailsUnlessItExpectsTheException() {
        assertThatThrownBy(() -> cards.submit(new Reverse(7)))
                .isInstanceOf(StateMachineException.class)
                .hasCauseInstanceOf(NullPointerException.class);

        var other = TestDriver.of(Cards.PROTOCOL, Cards::new);
        other.expectRollbacks(ArithmeticException.class);
        other.submit(new Remind(3));
        assertThatThrownBy(() -> other.advance(Duration.ofDays(1))).isInstanceOf(StateMachineException.class);
    }

    @Test
    void anErrorStopsTheReplica() {
        cards.expectRollbacks(Exception.class);

        assertThatThrownBy(() -> cards.submit(new Break("apply"))).isInstanceOf(AssertionError.class);
        assertThatIllegalStateException().isThrownBy(() -> cards.query(""));
    }

    @Test
    void aFixNeedsANewVersion() {
        cards.expectRollbacks(NullPointerException.class);
        assertThatIllegalArgumentException().isThrownBy(() -> cards.submit(new Reverse(7)));

        assertThatThrownBy(() -> cards.upgrade(Cards.FixedWithoutVersion::new))
                .hasMessageContaining("replicas would diverge");
        cards.upgrade(Cards.Fixed::new);

        assertThat(cards.submit(new Reverse(7))).isEqualTo("no such hold");
        assertThat(cards.rollbacks()).hasSize(1);
    }

    private static Simulation simulation(Supplier<StateMachine> machines) {
        return new Simulation(1, SimulationOptions.of(3).stateMachine(machines));
    }

    private static TypedOutcome<String> submit(Simulation simulation, Request request) {
        Operation call = simulation.await(simulation.client(1).propose(Cards.PROTOCOL.encodeCommand(request)));
        return Cards.PROTOCOL.decode(Objects.requireNonNull(call.outcome()));
    }

    @Test
    void aSimulationFailsUnlessItExpectsTheException() {
        try (Simulation simulation = simulation(Cards::new)) {
            simulation.leader();
            assertThatThrownBy(() -> submit(simulation, new Reverse(7))).hasRootCauseMessage("hold 7");
        }
        try (Simulation simulation = simulation(Cards::new)) {
            simulation.expectRollbacks(NullPointerException.class);
            simulation.leader();
            submit(simulation, new Hold(8, 100));
            submit(simulation, new Remind(3));

            assertThat(submit(simulation, new Reverse(7))).isInstanceOf(TypedOutcome.Rejected.class);

            simulation.advance(Duration.ofMillis(2 * Cards.HOLD_MS));
            assertThat(simulation.events().stream().map(Cards.EVENTS::decode)).containsExactly("held 8", "expired 8");
        }
    }

    @Test
    void aSimulationReportsAnExceptionOfOneInstance() {
        AtomicInteger instances = new AtomicInteger();
        SimulationOptions options = SimulationOptions.of(3)
                .bare()
                .stateMachine(
                        () -> instances.incrementAndGet() % 2 == 0 ? new Cards() : new Cards.FixedWithoutVersion());
        try (Simulation simulation = new Simulation(1, options)) {
            simulation.expectRollbacks(NullPointerException.class);
            simulation.leader();

            assertThatThrownBy(() -> submit(simulation, new Reverse(7)))
                    .hasMessageContaining("an exception in one instance only");
        }
    }

    @ParameterizedTest(name = "hosts: {0}")
    @ValueSource(booleans = {false, true})
    @Tag("thorough")
    void aRollingUpgradePassesOnlyIfTheFixWaitsForItsVersion(boolean isOnHosts) {
        RollingUpgrade buggy = RollingUpgrade.from(
                        Cards::new,
                        n -> Cards.PROTOCOL.encodeCommand(n % 3 == 0 ? new Reverse(n % 7) : new Hold(n % 5, n)))
                .expectRollbacks(NullPointerException.class);
        RollingUpgrade upgrade = isOnHosts ? buggy.onHosts() : buggy;

        assertThat(upgrade.to(Cards.Fixed::new).report(1).transcript())
                .asString()
                .contains("NullPointerException", "no such hold");
        assertThatThrownBy(() -> upgrade.to(Cards.FixedWithoutVersion::new).run(1))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("versionInForce()");
    }

    /** Otherwise a state above half the heap has no room for the snapshot that replaces it. */
    @Test
    void aDiscardedStateIsFreed() {
        Cards machine = new Cards() {
            @Override
            public void discardState() {
                state = new Cards.State(new Table<>(), new Table<>(), 0);
            }
        };
        Service service = Service.of(machine);
        machine.undoableState().begin();
        machine.state.journal().put("row " + System.identityHashCode(machine), 1L);
        machine.undoableState().end();
        WeakReference<String> key = new WeakReference<>(machine.state.journal().firstKey());

        service.discardState();

        for (int attempt = 0; attempt < 10 && key.get() != null; attempt++) {
            System.gc();
        }
        assertThat(key.get()).isNull();
        Reference.reachabilityFence(service);
    }

    sealed interface Phase {}

    record Open(Optional<Table<Long, List<byte[]>>> rows) implements Phase {}

    record Nested(Phase phase, TreePMap<String, Table<Long, Long>> byTenant, String name) {}

    record WithList(Table<Long, Long> rows, List<String> admins) {}

    record WithBytes(byte[] key) {}

    record Deep(Optional<WithBytes> inner) {}

    record WithMap(TreeMap<String, Table<Long, Long>> byTenant) {}

    private static <S> @Nullable String obstacleOf(Class<S> type, S state) {
        return new Scripted<>(Format.BINARY, type, state).undoableState().obstacle();
    }

    @Test
    void onlyTablesAndImmutableValuesCanBeRolledBack() {
        assertThat(obstacleOf(Long.class, 0L)).isNull();
        assertThat(obstacleOf(Nested.class, new Nested(new Open(Optional.empty()), TreePMap.empty(), "")))
                .isNull();
        assertThat(obstacleOf(WithList.class, new WithList(new Table<>(), List.of())))
                .isEqualTo("WithList.admins is a mutable List");
        assertThat(obstacleOf(Deep.class, new Deep(Optional.empty()))).isEqualTo("WithBytes.key is a mutable byte[]");
        assertThat(obstacleOf(WithMap.class, new WithMap(new TreeMap<>())))
                .isEqualTo("WithMap.byTenant is a mutable TreeMap");
    }

    @Test
    void aTestCannotExpectRollbacksOfAnotherState() {
        var driver = TestDriver.of(
                Format.BINARY.protocol(),
                () -> new Scripted<>(Format.BINARY, WithList.class, new WithList(new Table<>(), new ArrayList<>())));

        assertThatIllegalStateException()
                .isThrownBy(() -> driver.expectRollbacks(Exception.class))
                .withMessageContaining("WithList.admins");
    }
}
