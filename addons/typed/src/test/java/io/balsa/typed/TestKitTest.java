package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Command;
import io.balsa.api.StateMachine;
import io.balsa.simulator.NondeterminismError;
import io.balsa.simulator.OtherJvms;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import io.balsa.typed.Scripted.Format;
import io.balsa.typed.Scripted.Request;
import io.balsa.typed.Scripted.Share;
import io.balsa.typed.Scripted.Step;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The mistakes in a typed state machine that the simulator reports without any fault. */
class TestKitTest {
    record Bank(SequencedMap<Long, Long> accounts) {}

    record NamedBank(SequencedMap<Long, Long> accounts, Optional<String> name) {}

    record Team(List<Long> members) {
        Team {
            if (members.size() > 2) {
                throw new IllegalArgumentException("too many members");
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void statesAreComparedByDefault(Format format) {
        AtomicLong shared = new AtomicLong();

        assertThatThrownBy(() -> run(format, () -> counter(format).onStep((_, _) -> shared.incrementAndGet())))
                .isInstanceOf(NondeterminismError.class)
                .hasMessageContaining("two states");
        assertThat(run(format, () -> counter(format)).unexercised()).noneMatch(gap -> gap.contains("comparing"));
    }

    @ParameterizedTest
    @EnumSource
    void aFieldBesideTheStateIsReported(Format format) {
        Supplier<StateMachine> maker = () -> {
            AtomicLong beside = new AtomicLong();
            return counter(format).onStep((_, _) -> beside.incrementAndGet()).withStateHash();
        };

        assertThatThrownBy(() -> run(format, maker))
                .isInstanceOf(NondeterminismError.class)
                .hasMessageContaining("a field that the snapshot leaves out");
    }

    @ParameterizedTest
    @EnumSource
    void aDefensiveCopyWithoutAnOrderIsReported(Format format) {
        assertThatThrownBy(() -> run(format, () -> counter(format), new Share(Set.of("a", "b", "c"))))
                .hasMessageContainingAll("Share.names", "differs between JVMs", "LinkedHashSet");
    }

    @ParameterizedTest
    @EnumSource
    void aShallowCopyIsReported(Format format) {
        assertThatThrownBy(() -> run(format, () -> bank(format).copying(bank -> new Bank(bank.accounts()))))
                .hasMessageContainingAll("copyForSnapshot()", "Bank.accounts");
    }

    @ParameterizedTest
    @EnumSource
    void aCollectionThatComesBackDifferentIsReported(Format format) {
        assertThatThrownBy(() -> run(format, () -> bank(format).onStep((_, _) -> new Bank(new TreeMap<>()))))
                .hasMessageContainingAll("Bank.accounts", "java.util.TreeMap");
    }

    @ParameterizedTest
    @EnumSource
    void aStateThatCannotBeReadBackIsReported(Format format) {
        Supplier<StateMachine> maker =
                () -> new Scripted<>(format, Team.class, new Team(new ArrayList<>())).onStep((team, id) -> {
                    team.members().add(id);
                    return team;
                });

        assertThatThrownBy(() -> run(format, maker)).hasMessageContaining("too many members");
    }

    @Test
    void aFieldThatShowsOnlyInMessagesIsReported() {
        Supplier<StateMachine> maker = () -> new Scripted<>(Format.BINARY, Long.class, 0L) {
            private transient int sent;

            @Override
            protected String apply(Request request, Command entry) {
                send(entry.session(), "message " + sent++);
                return "ok";
            }
        };

        assertThatThrownBy(() -> run(Format.BINARY, maker)).hasMessageContaining("messages or timers");
    }

    @Tag("thorough")
    @Test
    void iterationOrderInsideApplyIsReportedByOtherJvms() {
        assertThatThrownBy(() -> OtherJvms.check(() -> run(
                        Format.BINARY,
                        () -> counter(Format.BINARY)
                                .onStep((_, _) -> Set.of(1L, 2L).iterator().next()))))
                .isInstanceOf(NondeterminismError.class)
                .hasMessageContainingAll("the state after the command at index", "differs between JVMs");
    }

    @Tag("thorough")
    @ParameterizedTest
    @EnumSource
    void aDeterministicStateMachinePassesInOtherJvms(Format format) {
        assertThatNoException().isThrownBy(() -> OtherJvms.check(() -> run(format, () -> counter(format))));
    }

    @Test
    void aScenarioThatCannotBeSentIsExplained() {
        Object captured = new Object();

        assertThatIllegalArgumentException()
                .isThrownBy(() -> OtherJvms.check(() -> new Simulation(captured.hashCode())))
                .withMessageContaining("captures a java.lang.Object");
    }

    @Test
    void aRollingUpgradeOfTheStateTypesAndTheCodecPasses() {
        boolean[] isUpgraded = {false};
        Supplier<StateMachine> old = () -> bank(Format.JSON);
        Supplier<StateMachine> upgraded = () ->
                new Scripted<>(Format.BINARY, NamedBank.class, new NamedBank(new LinkedHashMap<>(), Optional.empty()));
        try (Simulation simulation = new Simulation(
                1, SimulationOptions.of(3).stateMachine(() -> isUpgraded[0] ? upgraded.get() : old.get()))) {
            SimClient client = simulation.remoteClient();
            for (int i = 1; i < 120; i++) {
                if (i % 30 == 0) {
                    isUpgraded[0] = true;
                    simulation.node(i / 30).crash();
                    simulation.node(i / 30).start();
                }
                assertThat(simulation
                                .await(client.propose(Format.JSON.protocol().encodeCommand(new Step(i))))
                                .isApplied())
                        .isTrue();
            }
        }
    }

    private static Scripted<Long> counter(Format format) {
        return new Scripted<>(format, Long.class, 0L).onStep((count, number) -> 31 * count + number);
    }

    private static Scripted<Bank> bank(Format format) {
        return new Scripted<>(format, Bank.class, new Bank(new LinkedHashMap<>()));
    }

    private static Simulation run(Format format, Supplier<StateMachine> maker) {
        return run(format, maker, new Step(1));
    }

    private static Simulation run(Format format, Supplier<StateMachine> maker, Request request) {
        try (Simulation simulation = new Simulation(1, SimulationOptions.of(3).stateMachine(maker))) {
            SimClient client = simulation.client(simulation.leader().id());
            for (int i = 0; i < 30; i++) {
                simulation.await(client.propose(format.protocol().encodeCommand(request)));
            }
            return simulation;
        }
    }
}
