package io.balsa.internal.platform;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class WaitingThreadsTest {
    private static final int TASKS = 200_000;

    /** A shard that waited for a lock behind one of its own groups would never wake. */
    @Test
    void handingOverNeverWaitsAndEveryTaskRunsWithinTheLimit() throws InterruptedException {
        Executor executor = WaitingThreads.named("test", 2);
        CountDownLatch left = new CountDownLatch(2 * TASKS);
        AtomicInteger running = new AtomicInteger();
        AtomicInteger most = new AtomicInteger();
        Runnable task = () -> {
            most.accumulateAndGet(running.incrementAndGet(), Math::max);
            running.decrementAndGet();
            left.countDown();
        };
        CompletableFuture<Long> other =
                CompletableFuture.supplyAsync(() -> waitsWhileSubmitting(executor, task), Thread.ofPlatform()::start);

        assertThat(waitsWhileSubmitting(executor, task) + other.join()).isZero();
        left.await();
        assertThat(most.get()).isLessThanOrEqualTo(2);
    }

    private static long waitsWhileSubmitting(Executor executor, Runnable task) {
        long before = waits();
        for (int i = 0; i < TASKS; i++) {
            executor.execute(task);
        }
        return waits() - before;
    }

    private static long waits() {
        return ManagementFactory.getThreadMXBean()
                .getThreadInfo(Thread.currentThread().threadId())
                .getWaitedCount();
    }
}
