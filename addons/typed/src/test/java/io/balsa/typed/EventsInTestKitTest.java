package io.balsa.typed;

import static io.balsa.typed.Till.BINARY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.CommandFeed.Event;
import io.balsa.api.StateMachine;
import io.balsa.simulator.NondeterminismError;
import io.balsa.simulator.Operation;
import io.balsa.simulator.OtherJvms;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import io.balsa.simulator.TestDriver;
import io.balsa.simulator.upgrade.RollingUpgrade;
import io.balsa.simulator.upgrade.UpgradeReport;
import io.balsa.typed.Till.First;
import io.balsa.typed.Till.Second;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The test kit shows published events, and compares them. */
class EventsInTestKitTest {
    record Sold(long amount) {}

    private static final EventType<Sold> SOLD = BINARY.withEvents(Sold.class).events(Sold.class);

    @Test
    void theDriverShowsEachEventOnceThroughRestartsAndUpgrades() {
        var driver = TestDriver.of(BINARY, () -> Till.first(BINARY));
        driver.advance(Duration.ofSeconds(5));
        driver.submit(7L);
        assertThat(driver.events().stream().map(Till.first(BINARY).type::decode))
                .isEqualTo(Till.firstEvents(7));
        assertThat(driver.events()).allSatisfy(event -> {
            assertThat(event.topic()).isEqualTo(Till.TOPIC);
            assertThat(event.clusterTimeMs()).isEqualTo(driver.now().toEpochMilli());
        });

        driver.restart();
        driver.submit(8L);
        driver.upgrade(() -> Till.second(BINARY));
        driver.submit(9L);

        List<Second> all =
                driver.events().stream().map(Till.second(BINARY).type::decode).toList();
        assertThat(all).hasSize(8).endsWith(Till.secondEvents(9).toArray(Second[]::new));
        assertThat(driver.events()).map(Event::index).isSorted();
    }

    @Test
    void aSimulationShowsEachEventOnceThroughPowerCuts() {
        try (Simulation simulation = new Simulation(1, SimulationOptions.of(3).stateMachine(selling(Sold::new)))) {
            SimClient client = simulation.remoteClient();
            List<Sold> expected = new ArrayList<>();
            for (long amount = 1; amount <= 30; amount++) {
                Operation sale = client.propose(BINARY.encodeCommand(amount));
                if (amount % 10 == 0) {
                    var leader = simulation.leader();
                    leader.powerCut();
                    leader.start();
                }
                assertThat(simulation.await(sale).isApplied()).isTrue();
                expected.add(new Sold(amount));
            }

            assertThat(simulation.events().stream().map(SOLD::decode)).isEqualTo(expected);
        }
    }

    @Test
    void twoInstancesThatPublishDifferentlyAreReported() {
        AtomicLong shared = new AtomicLong();

        assertThatThrownBy(() -> run(selling(_ -> new Sold(shared.incrementAndGet()))))
                .isInstanceOf(NondeterminismError.class)
                .hasMessageContaining("two sets of events");
    }

    @Test
    void aNodeThatLeavesOutAnEventIsReported() {
        try (Simulation simulation = new Simulation(1, SimulationOptions.of(3).stateMachine(selling(Sold::new)))) {
            var other = simulation.node(simulation.leader().id() % 3 + 1);
            other.stop();
            other.start(other.options().stateMachine(() -> new Till<>(BINARY, Sold.class, _ -> List.of())));

            assertThatThrownBy(() -> {
                        simulation.remoteClient().propose(BINARY.encodeCommand(1L));
                        simulation.advance(Duration.ofSeconds(5));
                    })
                    .isInstanceOf(NondeterminismError.class)
                    .hasMessageContaining("events unlike another node's");
        }
    }

    @Test
    void aRollingUpgradeNamesTheEventInWhichTheReleasesDiffer() {
        RollingUpgrade upgrade = RollingUpgrade.from(selling(Sold::new), _ -> BINARY.encodeCommand(5L))
                .to(selling(amount -> new Sold(amount + 1)));

        assertThatThrownBy(() -> upgrade.run(1))
                .hasMessageContainingAll("publishes to till Sold[amount=5]", "publishes to till Sold[amount=6]");
    }

    @Tag("thorough")
    @Test
    void aRollingUpgradeShowsTheEventsOfBothReleases() {
        UpgradeReport report = RollingUpgrade.from(() -> Till.first(BINARY), n -> BINARY.encodeCommand(n % 100L))
                .to(() -> Till.second(BINARY))
                .withRollback()
                .report(1);

        assertThat(Till.first(BINARY).type.decode(report.events().getFirst())).isInstanceOf(First.Paid.class);
        assertThat(report.events().stream().map(Till.second(BINARY).type::decode))
                .hasAtLeastOneElementOfType(Second.Total.class);
    }

    @Tag("thorough")
    @Test
    void anEventThatDependsOnTheJvmIsReportedByOtherJvms() {
        assertThatThrownBy(() -> OtherJvms.check(() ->
                        run(selling(_ -> new Sold(Set.of(1L, 2L).iterator().next())))))
                .hasMessageContainingAll("an event at index", "differs between JVMs");
    }

    private static Supplier<StateMachine> selling(LongFunction<Sold> event) {
        return () -> new Till<>(BINARY, Sold.class, amount -> List.of(event.apply(amount)));
    }

    private static Simulation run(Supplier<StateMachine> release) {
        try (Simulation simulation = new Simulation(1, SimulationOptions.of(3).stateMachine(release))) {
            simulation.await(simulation.remoteClient().propose(BINARY.encodeCommand(1L)));
            return simulation;
        }
    }
}
