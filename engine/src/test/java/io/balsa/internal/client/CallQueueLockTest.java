package io.balsa.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.LimitsConfig;
import io.balsa.spi.ReplicationThreads;
import io.balsa.testing.BusyScheduler;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class CallQueueLockTest {
    @Test
    void aLoopDoesNotWaitBehindACallerThatHasNoCarrier() throws Exception {
        CallQueue queue = new CallQueue(LimitsConfig.builder().build(), System::nanoTime);
        long held = queue.lock();
        Thread caller = Thread.startVirtualThread(() -> queue.unlock(queue.lock()));
        Awaitility.await().until(() -> caller.getState() == Thread.State.WAITING);

        try (BusyScheduler _ = new BusyScheduler()) {
            Thread loop = ReplicationThreads.named("loop").newThread(queue::spare);
            loop.start();
            Awaitility.await().until(() -> LockSupport.getBlocker(loop) != null);
            queue.unlock(held);

            assertThat(loop.join(Duration.ofSeconds(30))).isTrue();
        }
        caller.join();
    }
}
