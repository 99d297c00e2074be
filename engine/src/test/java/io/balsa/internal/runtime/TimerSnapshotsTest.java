package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.balsa.api.StateSnapshot;
import io.balsa.internal.runtime.TurnedCluster.Node;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TimerSnapshotsTest {
    private static final int TIMERS = 100_000;
    private static final int STORED_BYTES = 24 * TIMERS;

    private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private final TurnedCluster cluster = new TurnedCluster(1);
    private final Queue<Runnable> helperTasks = new ArrayDeque<>();

    private record Wrapped(StateSnapshot state, boolean isWrittenByLoop) implements StateSnapshot {
        @Override
        public void writeTo(OutputStream out) throws IOException {
            state.writeTo(out);
        }
    }

    /** The store is in memory, so whoever writes the timers allocates their bytes. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLoopLeavesManyTimersToTheHelper(boolean isStateWrittenByLoop) {
        cluster.keepSnapshots(TestConfigs.snapshots(1 << 30));
        cluster.background = helperTasks::add;
        cluster.kill(cluster.leader());
        Node node = cluster.start(1);
        node.adder.aroundSnapshots = state -> new Wrapped(state, isStateWrittenByLoop);
        cluster.openSession(cluster.leader());
        node.adder.labour = () -> {
            for (int timer = 0; timer < TIMERS; timer++) {
                node.loop.service().effects().schedule(timer, Long.MAX_VALUE - timer);
            }
        };
        cluster.outcome(node.add(1));
        node.adder.labour = () -> node.loop.service().effects().cancel(0);

        node.loop.wantSnapshot();
        long before = threads.getCurrentThreadAllocatedBytes();
        cluster.turns(3);
        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(STORED_BYTES * 9 / 10);

        assertThat(cluster.outcome(node.submit(Adder.addLater(1, TimeUnit.DAYS.toMillis(1))))
                        .isApplied())
                .isTrue();
        cluster.until("the snapshot", () -> {
            if (helperTasks.poll() instanceof Runnable task) {
                task.run();
            }
            return node.loop.snapshotIndex() > 0;
        });
        cluster.background = Runnable::run;
        cluster.kill(node);
        assertThat(cluster.start(1).loop.service().pendingTimers()).isEqualTo(TIMERS);
    }
}
