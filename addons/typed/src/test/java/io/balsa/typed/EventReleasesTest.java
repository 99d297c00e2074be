package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.CommandFeed;
import io.balsa.api.StateMachine;
import io.balsa.simulator.Node;
import io.balsa.simulator.SimFeed;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import io.balsa.typed.Till.First;
import io.balsa.typed.Till.Second;
import io.balsa.typed.TypedEventsTest.Ranked;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Releases that change the type of the events, in a simulated cluster whose replicas compare them. */
class EventReleasesTest {
    private static final Protocol<Long, String, Long> BINARY = Till.BINARY;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyMemberHasTheSameEventsThroughTwoReleases(boolean isBinary) {
        Protocol<Long, String, Long> protocol = isBinary ? BINARY : Till.JSON;
        try (Releases cluster = withWholeLog(3, protocol, () -> Till.withoutEvents(protocol))) {
            rollOut(cluster, () -> Till.first(protocol), 10);
            rollOut(cluster, () -> Till.second(protocol), 20);

            // Each release is in force from the restart of node 3 on.
            List<Object> expected = new ArrayList<>();
            for (long amount : List.of(13, 21, 22)) {
                Till.firstEvents(amount).stream()
                        .map(event -> asReadBySecond(protocol, event))
                        .forEach(expected::add);
            }
            expected.addAll(Till.secondEvents(23));
            for (Node node : cluster.simulation.nodes()) {
                assertThat(events(cluster, node, Till.second(protocol).type)).isEqualTo(expected);
            }
        }
    }

    @Test
    void aReleaseThatCannotPublishTheEventsInForceDoesNotStart() {
        try (Releases cluster = new Releases(1, BINARY, () -> Till.second(BINARY))) {
            cluster.submit(1);
            for (int snapshots = 0; snapshots < 2; snapshots++) {
                assertThat(cluster.refusal(1, () -> new Till<>(BINARY, Long.class, List::of)))
                        .hasStackTraceContaining("the type of the events changed from sealed Second to long");
                assertThat(cluster.refusal(1, () -> Till.first(BINARY)))
                        .hasStackTraceContaining("First.Total was renamed or removed");
                assertThat(cluster.refusal(1, () -> Till.withoutEvents(BINARY)))
                        .hasStackTraceContaining("keep its withEvents");
                cluster.restart(1, () -> Till.second(BINARY));
                cluster.snapshot();
            }
        }
    }

    @Test
    void aMemberThatMissedTheReleaseIsOutdatedInsteadOfDiverging() {
        try (Releases cluster = withWholeLog(3, BINARY, () -> Till.first(BINARY))) {
            cluster.simulation.network().partition(List.of(3));
            cluster.simulation.advance(Duration.ofSeconds(10));
            assertThat(cluster.refusal(1, () -> Till.second(BINARY))).isNull();
            assertThat(cluster.refusal(2, () -> Till.second(BINARY))).isNull();
            cluster.simulation.advance(Duration.ofSeconds(70));
            cluster.submit(1);
            cluster.simulation.network().heal();
            cluster.settle();

            assertThat(cluster.simulation.node(3).isOutdated()).isTrue();
            cluster.restart(3, () -> Till.second(BINARY));
            assertThat(events(cluster, cluster.simulation.node(3), Till.second(BINARY).type))
                    .isEqualTo(Till.secondEvents(1));
        }
    }

    @Test
    void aHeldReleaseIsRolledBack() {
        try (Releases cluster = withWholeLog(3, BINARY, () -> Till.first(BINARY))) {
            cluster.simulation.leader().holdUpgrade(Duration.ofSeconds(10));
            cluster.settle();
            rollOut(cluster, () -> Till.second(BINARY), 10);
            rollOut(cluster, () -> Till.first(BINARY), 20);

            assertThat(events(cluster, cluster.simulation.node(1), Till.first(BINARY).type))
                    .hasSize(12)
                    .startsWith(Till.firstEvents(11).toArray(First[]::new));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theRaiseOfAVersionPublishesTheEventsOfItsRelease(boolean isNewCluster) {
        Supplier<StateMachine> raising = () -> new Till<>(BINARY, Second.class, Till::secondEvents) {
            @Override
            public int highestVersion() {
                return 1;
            }

            @Override
            public void onVersionRaised(int from, int to, long index, long clusterTimeMs) {
                publishAll(to);
            }
        };
        try (Releases cluster = withWholeLog(1, BINARY, isNewCluster ? raising : () -> Till.first(BINARY))) {
            cluster.restart(1, raising);

            assertThat(events(cluster, cluster.simulation.node(1), Till.second(BINARY).type))
                    .isEqualTo(Till.secondEvents(1));
        }
    }

    /** Replicas of 0.10.0 publish its bytes, and compare them. */
    @ParameterizedTest
    @ValueSource(ints = {19, 20})
    void anUndecodableEventIsEmptiedOnlyFromTheClustersVersion20On(int version) {
        Ranked compared = new Ranked(1, new TreeSet<>(String.CASE_INSENSITIVE_ORDER));
        SimulationOptions options =
                SimulationOptions.of(1).stateMachine(() -> new Till<>(BINARY, Ranked.class, _ -> List.of(compared)));
        try (Simulation simulation = new Simulation(1, options)) {
            simulation.node(1).imitateVersion(version);
            simulation.advance(Duration.ofSeconds(5));
            simulation.await(simulation.remoteClient().propose(BINARY.encodeCommand(1L)));
            CommandFeed feed = Objects.requireNonNull(SimFeed.open(simulation.node(1), calls -> calls.tail(1)))
                    .feed()
                    .topics(Till.TOPIC);
            List<Boolean> areEmpty = new ArrayList<>();
            for (int turn = 0; turn < 100; turn++) {
                simulation.advance(Duration.ofMillis(10));
                feed.pollTopics(event -> areEmpty.add(event.length() == 0), Duration.ZERO);
            }

            assertThat(areEmpty).containsExactly(version == 20);
        }
    }

    /** Without snapshots, so that each release also replays the commands of the earlier ones. */
    private static Releases withWholeLog(
            int nodes, Protocol<Long, String, Long> protocol, Supplier<StateMachine> first) {
        SimulationOptions options = SimulationOptions.of(nodes).stateMachine(first);
        return new Releases(options.node(options.node().snapshots(null)), protocol);
    }

    /** Submits a command after each restart, with the node's id added to the amount. */
    private static void rollOut(Releases cluster, Supplier<StateMachine> release, long amount) {
        for (int id = 1; id <= 3; id++) {
            cluster.restart(id, release);
            cluster.submit(amount + id);
            cluster.settle();
        }
    }

    private static Second asReadBySecond(Protocol<Long, String, Long> protocol, First event) {
        return Till.second(protocol).type.decode(Till.first(protocol).type.codec.encode(event));
    }

    private static <E> List<E> events(Releases cluster, Node node, EventType<E> type) {
        List<E> events = new ArrayList<>();
        SimFeed reader =
                Objects.requireNonNull(SimFeed.open(node, calls -> calls.tail(1).topics(Till.TOPIC)));
        long end = node.appliedIndex();
        for (int turn = 0; turn < 100 && reader.feed().position() <= end; turn++) {
            reader.feed().pollTopics(event -> events.add(type.decode(event)), Duration.ZERO);
            cluster.simulation.advance(Duration.ofMillis(10));
        }
        return events;
    }
}
