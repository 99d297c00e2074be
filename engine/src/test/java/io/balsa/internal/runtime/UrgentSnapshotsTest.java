package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.StateSnapshot;
import io.balsa.internal.runtime.TurnedCluster.Node;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a node has its store write a snapshot at full speed. */
class UrgentSnapshotsTest {
    private static final int LOG_BYTES = 16 * 1024;
    /** The least that a command takes in the log. */
    private static final int COMMAND_BYTES = 56;

    private final TurnedCluster cluster = new TurnedCluster(1);
    private final List<Runnable> tasks = new ArrayList<>();
    private boolean hasBegun;

    @BeforeEach
    void start() {
        cluster.keepSnapshots(TestConfigs.snapshots(LOG_BYTES));
        cluster.background = tasks::add;
        cluster.kill(cluster.nodes.values().iterator().next());
        cluster.start(1);
    }

    /** @return whether the next snapshot was hurried, if so many commands are applied before its writer runs */
    private boolean isHurried(int commands, UnaryOperator<StateSnapshot> kind) {
        Node node = cluster.leader();
        node.adder.aroundSnapshots = state -> {
            hasBegun = true;
            return kind.apply(state);
        };
        while (!hasBegun) {
            runTasks();
            var unused = node.add(1);
            cluster.turns(5);
        }
        for (int i = 0; i < commands; i++) {
            cluster.outcome(node.add(1));
        }
        cluster.until(
                "the snapshot", () -> runTasks() && !cluster.store(1).list().isEmpty());
        return cluster.store(1).wasHurried();
    }

    private boolean runTasks() {
        while (!tasks.isEmpty()) {
            tasks.removeFirst().run();
        }
        return true;
    }

    @Test
    void notWhileTheLogGrowsLittle() {
        assertThat(isHurried(5, state -> state)).isFalse();
    }

    @Test
    void onceTheLogHasGrownByAQuarterOfWhatMakesTheNextOneDue() {
        assertThat(isHurried(LOG_BYTES / 4 / COMMAND_BYTES + 1, state -> state)).isTrue();
    }

    @Test
    void whenTheLoopWritesIt() {
        assertThat(isHurried(0, state -> new StateSnapshot() {
                    @Override
                    public void writeTo(OutputStream out) throws IOException {
                        state.writeTo(out);
                    }

                    @Override
                    public boolean isWrittenByLoop() {
                        return true;
                    }
                }))
                .isTrue();
    }
}
