package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.NodeStatus.Divergence.State;
import io.balsa.api.StateInspector;
import io.balsa.config.DivergenceConfig;
import io.balsa.internal.divergence.HashBudget;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.node.Counter;
import java.util.function.BooleanSupplier;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** State hashes that come from a {@link StateInspector}. A turn of the cluster takes a millisecond. */
class InspectedStateTest {
    private static final long MS = 1_000_000;
    private static final DivergenceConfig CONFIG = new DivergenceConfig(1_000 * MS, false, 2, 0);

    private final TurnedCluster cluster = new TurnedCluster(3);
    private final int[] hashes = new int[4];
    private long hashCostNs;

    @Test
    void aHashThatIsFinishedOffTheLoopFencesAReplica() {
        start(_ -> 7, null);
        Node follower = cluster.follower();
        follower.adder.corrupt(100);

        write(3);

        assertThat(follower.count(Counter.DIVERGENCES)).isOne();
        assertThat(follower.loop.divergence().state()).isEqualTo(State.REPAIRED);
        assertThat(follower.adder.sum()).isEqualTo(cluster.leader().adder.sum());
    }

    @Test
    void hashesOfDifferentFormatsAreNotCompared() {
        start(id -> id - 1, null);

        write(5);

        assertThat(hashes[2]).isPositive();
        assertThat(cluster.nodes.values())
                .allMatch(node -> node.loop.divergence().state() == State.NONE);
    }

    @Test
    void loopsThatShareABudgetStayWithinItAndAllGetTurns() {
        hashCostNs = 9 * MS;
        start(_ -> 7, new HashBudget(CONFIG));

        write(30);

        assertThat((hashes[1] + hashes[2] + hashes[3]) * hashCostNs).isLessThan(35_000 * MS * 2 / 100);
        assertThat(cluster.nodes.keySet()).allMatch(id -> hashes[id] > 2);
    }

    private void start(IntToLongFunction formats, @Nullable HashBudget budget) {
        cluster.keepSnapshots(TestConfigs.snapshots(1 << 30));
        cluster.keepNotes();
        for (Node node : cluster.nodes.values()) {
            node.adder.inspector = new Inspector(node, formats.applyAsLong(node.id));
            node.loop.divergence().start(CONFIG, budget);
        }
        write(1);
    }

    private void write(int seconds) {
        for (int i = 0; i < 10 * seconds; i++) {
            assertThat(cluster.outcome(cluster.leader().add(1)).isApplied()).isTrue();
            cluster.turns(100);
        }
    }

    private record Deferred(boolean isDone, long finish) implements StateInspector.PendingHash {}

    private final class Inspector implements StateInspector {
        private final Node node;
        private final long format;

        Inspector(Node node, long format) {
            this.node = node;
            this.format = format;
        }

        @Override
        public long hashFormat() {
            return format;
        }

        @Override
        public PendingHash beginHash(BooleanSupplier isOutOfTime) {
            hashes[node.id]++;
            cluster.clock.advanceNs(hashCostNs);
            return new Deferred(hashCostNs > 0, node.adder.sum() + format);
        }

        @Override
        public void enableTestChecks() {}
    }
}
