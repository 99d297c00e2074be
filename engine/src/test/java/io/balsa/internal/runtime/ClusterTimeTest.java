package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.internal.client.CallForms;
import io.balsa.internal.runtime.TurnedCluster.Node;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Timers of a state machine, on three replicas. */
class ClusterTimeTest {
    private final TurnedCluster cluster = new TurnedCluster(3);

    private void addLater(long number, long delayMs) {
        byte[] command = Adder.addLater(number, delayMs);
        Node asked = cluster.leader();
        assertThat(cluster.outcome(asked.calls.call(CallForms.SUBMIT, new UnsafeBuffer(command), 0, command.length))
                        .isApplied())
                .isTrue();
    }

    private void untilAdded(Long... numbers) {
        cluster.until(
                "the timers",
                () -> cluster.nodes.values().stream().allMatch(node -> node.adder.added.equals(List.of(numbers))));
    }

    @Test
    void timersFireWithoutAnyCommand() {
        addLater(7, 300);
        addLater(8, 100);
        long before = cluster.leader().loop.raft().lastIndex();
        cluster.turns(50);
        assertThat(cluster.leader().adder.added).isEmpty();
        untilAdded(8L, 7L);
        cluster.turns(500);
        untilAdded(8L, 7L);
        assertThat(cluster.leader().loop.raft().lastIndex())
                .as("an entry for each")
                .isEqualTo(before + 2);
    }

    @Test
    void aTimerOutlivesItsLeader() {
        addLater(7, 200);
        cluster.kill(cluster.leader());
        untilAdded(7L);
    }

    @Test
    void aTimerOutlivesTheLogThatSetIt() {
        cluster.keepSnapshots(TestConfigs.snapshots(4096));
        for (Node node : List.copyOf(cluster.nodes.values())) {
            cluster.kill(node);
            cluster.start(node.id);
        }
        addLater(7, 10_000);
        for (int i = 0; i < 400; i++) {
            assertThat(cluster.outcome(cluster.leader().add(0)).isApplied()).isTrue();
        }
        Node again = cluster.follower();
        cluster.kill(again);
        Node back = cluster.start(again.id);
        assertThat(back.loop.raft().firstIndex()).isGreaterThan(10);
        cluster.until("the timer", () -> back.adder.sum() == 7);
        assertThat(cluster.leader().adder.sum()).isEqualTo(7);
    }
}
