package io.balsa.internal.host.server;

import static io.balsa.internal.host.server.SnapshotScheduler.BATCH;
import static io.balsa.internal.host.server.SnapshotScheduler.PERIOD_NS;
import static io.balsa.internal.host.server.SnapshotScheduler.TURNS_PER_SNAPSHOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.internal.eventloop.BackgroundTasks;
import io.balsa.spi.SnapshotStore;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SnapshotSchedulerTest {
    private final List<Integer> shared = new ArrayList<>();
    private final List<Integer> alone = new ArrayList<>();
    private final SnapshotScheduler scheduler = new SnapshotScheduler(
            null, new BackgroundTasks(Runnable::run), (group, mayShare) -> (mayShare ? shared : alone).add(group), 0);

    @Test
    void groupsThatAreDueTogetherAreAskedInBatchesAndOnce() {
        want(1000);
        want(1000);

        scheduler.poll(0, true);
        scheduler.poll(PERIOD_NS - 1, true);
        assertThat(shared).hasSize(BATCH);

        IntStream.range(1, 20).forEach(period -> scheduler.poll(period * PERIOD_NS, true));
        assertThat(shared).isEqualTo(IntStream.rangeClosed(1, 1000).boxed().toList());
    }

    @Test
    void aBusyHostAsksOnlyAFewOfTheGroupsThatHaveTurns() {
        want(1000);

        for (int round = 0; round < 100; round++) {
            scheduler.onTurns(2 * TURNS_PER_SNAPSHOT, true);
            scheduler.poll(round * PERIOD_NS, true);
        }

        assertThat(shared).hasSizeBetween(200, 210);
    }

    @Test
    void aGroupThatIsDueAgainWaitsForTheOthers() {
        want(BATCH + 1);
        scheduler.poll(0, true);
        want(BATCH);

        scheduler.poll(PERIOD_NS, true);

        assertThat(shared.get(BATCH)).isEqualTo(BATCH + 1);
    }

    @Test
    void veryManyGroupsGetLargerBatches() {
        want(16_000);

        scheduler.poll(0, true);

        assertThat(shared).hasSize(1000);
    }

    @Test
    void aFewGroupsAndThoseOfAHostThatMayBeRolledBackShareNoWrite() {
        want(3);
        scheduler.poll(0, true);
        want(100);
        scheduler.poll(PERIOD_NS, false);

        assertThat(alone).hasSize(103);
        assertThat(shared).isEmpty();
    }

    @Test
    void aFailedFlushIsRepeatedAfterAPause() {
        AtomicInteger flushes = new AtomicInteger();
        SnapshotStore full = (SnapshotStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {SnapshotStore.class}, (_, method, _) -> {
                    if (method.getName().equals("needsFlush")) {
                        return true;
                    }
                    throw new IllegalStateException("injected " + flushes.incrementAndGet());
                });
        BackgroundTasks tasks = new BackgroundTasks(Runnable::run);
        SnapshotScheduler failing = new SnapshotScheduler(full, tasks, (_, _) -> {}, 0);

        for (int period = 0; period < 25; period++) {
            failing.poll(period * PERIOD_NS, true);
            tasks.poll();
        }

        assertThat(flushes).hasValue(3);
    }

    private void want(int groups) {
        IntStream.rangeClosed(1, groups).forEach(scheduler::want);
    }
}
