package io.balsa.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.internal.runtime.TestConfigs;
import io.balsa.journal.Durability;
import io.balsa.simulator.check.Checkers;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** With page-cache, recovery takes a missing first segment for a purge if the newest snapshot covers it. That snapshot may be damaged. */
class LostFirstSegmentTest {
    private final Simulation simulation = new Simulation(
            1,
            SimulationOptions.of(3)
                    .node(NodeOptions.DEFAULT
                            .durability(Durability.PAGE_CACHE)
                            .snapshots(TestConfigs.snapshotsBuilder(1 << 20)
                                    .logToStatePercent(100)
                                    .build())));

    @Test
    void aNodeWhoseOlderSnapshotDoesNotReachItsLogAppliesNothingUntilItHasFetchedAState() {
        Checkers.all(simulation);
        Node leader = simulation.leader();
        Node node = simulation.node(leader.id() % 3 + 1);
        write(leader, 1);
        node.takeSnapshot();
        write(leader, 2);
        write(leader, 3);
        restart(node);
        write(leader, 4);
        node.takeSnapshot();
        write(leader, 5);
        node.storage().deleteSegment(node.storage().segments().getFirst());
        node.storage().damageSnapshot();
        simulation.network().isolate(node.id());

        for (int i = 0; i < 2; i++) {
            restart(node);
            assertThat(node.snapshots()).singleElement().matches(older -> older.index() < node.firstIndex() - 1);
            assertThat(node.appliedIndex()).isZero();
        }
        simulation.network().heal();
        simulation.until("it has a state", () -> node.appliedIndex() == leader.lastIndex());
    }

    private void restart(Node node) {
        node.crash();
        node.start();
        simulation.advance(Duration.ofMillis(300));
    }

    private void write(Node leader, long key) {
        simulation.await(simulation.client(leader.id()).propose(Registers.write(key, key)));
        simulation.advance(Duration.ofMillis(300));
    }
}
