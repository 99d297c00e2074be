package io.balsa.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.LimitsConfig;
import io.balsa.spi.ReplicationThreads;
import io.balsa.testing.BusyScheduler;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.UnsafeBuffer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class CallQueueLockTest {
    @Test
    void aLoopDoesNotWaitBehindACallerThatHasNoCarrier() throws Exception {
        CallQueue queue = new CallQueue(LimitsConfig.builder().build(), System::nanoTime);
        assertLoopOvertakes(queue, () -> queue.unlock(queue.lock()), queue::spare);
    }

    @Test
    void aLoopEndsAGroupAlthoughACallerHasNoCarrier() throws Exception {
        CallQueue queue = new CallQueue(LimitsConfig.builder().build(), System::nanoTime);
        assertLoopOvertakes(queue, () -> queue.unlock(queue.lock()), queue::end);
    }

    @Test
    void aHandlerSubmitsToAStreamWhoseOtherCallerHasNoCarrier() throws Exception {
        PendingCalls calls = new PendingCalls(LimitsConfig.builder().build(), System::nanoTime, 1, CallEvents.logged());
        CallForms stream = calls.forms().in(new CallStream());
        Runnable submit = () -> assertThat(stream.call(CallForms.SUBMIT, new UnsafeBuffer(new byte[1]), 0, 1))
                .isNotDone();
        submit.run();
        assertLoopOvertakes(calls.queue(), submit, submit);
    }

    @Test
    void aCallerDoesNotWaitBehindOneThatHasNoCarrier() throws Exception {
        CallQueue queue = new CallQueue(LimitsConfig.builder().build(), System::nanoTime);
        Runnable call = () -> queue.unlock(queue.lock());
        assertOvertakes(queue, call, Thread.ofPlatform().unstarted(call));
    }

    private static void assertLoopOvertakes(CallQueue queue, Runnable ofCaller, Runnable ofLoop) throws Exception {
        assertOvertakes(queue, ofCaller, ReplicationThreads.named("loop").newThread(ofLoop));
    }

    private static void assertOvertakes(CallQueue queue, Runnable ofCaller, Thread later) throws Exception {
        long held = queue.lock();
        Thread caller = Thread.startVirtualThread(ofCaller);
        Awaitility.await().until(() -> LockSupport.getBlocker(caller) != null);

        try (BusyScheduler _ = new BusyScheduler()) {
            later.start();
            Awaitility.await()
                    .until(() -> LockSupport.getBlocker(later) != null || later.getState() == Thread.State.BLOCKED);
            queue.unlock(held);

            assertThat(later.join(Duration.ofSeconds(30))).isTrue();
        }
        caller.join();
    }
}
