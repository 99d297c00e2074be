package io.balsa.simulator;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.node.Counter;
import io.balsa.simulator.check.Checkers;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member repairs a hole of more than a hundred replies over a round trip of 100 ms. */
class DistantRepairTest {
    private static final long MS = 1_000_000;
    private static final int WRITES = 500;
    private static final int ENTRIES_PER_REPLY = 4;
    private static final Duration LONG = Duration.ofSeconds(120);

    private final Simulation simulation = new Simulation(
            1,
            SimulationOptions.of(3)
                    .segmentBytes(1 << 20)
                    .node(NodeOptions.DEFAULT
                            .raft(NodeOptions.DEFAULT.raft().toBuilder()
                                    .maxAppendBytes(ENTRIES_PER_REPLY * 64)
                                    .build())
                            .snapshots(null)));

    @AfterEach
    void close() {
        simulation.close();
    }

    private Node withHole() {
        Checkers.all(simulation);
        Node leader = simulation.leader();
        for (int i = 0; i < WRITES; i++) {
            simulation.await(simulation.client(leader.id()).propose(Registers.write(1, i)));
        }
        Node node = simulation.node(leader.id() % 3 + 1);
        simulation.until("it has all", () -> node.durableIndex() == leader.lastIndex());
        simulation.network().everyLink(link -> link.delay(50 * MS, 50 * MS));
        node.storage().deleteSegment(node.storage().segments().getFirst());
        node.scrub();
        simulation.until("the damage is found", () -> count(node, Counter.JOURNAL_DAMAGE_FOUND) > 0);
        return node;
    }

    private static long count(Node node, Counter counter) {
        return requireNonNull(node.host().process()).loop().counters().get(counter);
    }

    private void assertPatched(Node node) {
        simulation.until("the repair ends", LONG, () -> count(node, Counter.JOURNAL_DAMAGE_REPAIRED) > 0);
        assertThat(node.firstIndex()).isEqualTo(1);
    }

    @Test
    void severalRepliesArriveInEachRoundTrip() {
        Node node = withHole();
        long startNs = simulation.nowNs();
        assertPatched(node);

        long roundTrips = (simulation.nowNs() - startNs) / (100 * MS);
        assertThat(roundTrips).isLessThan(WRITES / ENTRIES_PER_REPLY / 5);
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.01, 0.04})
    void repliesAndRequestsMayBeLostDuplicatedAndReordered(double rate) {
        Node node = withHole();
        simulation.network().everyLink(link -> {
            link.loss(rate);
            link.duplication(rate);
            link.reordering(rate);
        });
        assertPatched(node);
    }
}
