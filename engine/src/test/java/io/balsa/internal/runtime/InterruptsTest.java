package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Outcome;
import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.platform.Interrupts;
import io.balsa.internal.runtime.TurnedCluster.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An interrupt is for who owns the thread: nothing below the loop and no other caller sees it. */
class InterruptsTest {
    private final TurnedCluster cluster = new TurnedCluster(1);
    private final Node node = cluster.leader();
    private final List<Boolean> seen = new ArrayList<>();

    /** Notes whether the thread is interrupted, and interrupts it. */
    private final OutcomeHandler interrupting = new OutcomeHandler() {
        @Override
        public void onApplied(long correlationId, long index, DirectBuffer result, int offset, int length) {
            interrupt();
        }

        @Override
        public void onNotAppended(long correlationId, Reason reason) {
            interrupt();
        }

        @Override
        public void onUnknown(long correlationId, Reason reason) {
            interrupt();
        }
    };

    private void interrupt() {
        seen.add(Thread.currentThread().isInterrupted());
        Thread.currentThread().interrupt();
    }

    @AfterEach
    void forget() {
        Thread.interrupted();
    }

    private void submit(int times) {
        for (int i = 0; i < times; i++) {
            node.calls.call(CallForms.SUBMIT, new UnsafeBuffer(Adder.add(1)), 0, Long.BYTES, i, interrupting);
        }
    }

    @Test
    void whatAHandlerLeavesBehindIsSeenAfterTheTurnOnly() {
        submit(3);
        while (seen.isEmpty()) {
            cluster.turn();
        }
        assertThat(seen).containsExactly(false, false, false);
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void aTurnInAnInterruptedThreadLeavesItInterrupted() {
        Thread.currentThread().interrupt();
        submit(1);
        while (seen.isEmpty()) {
            cluster.turn();
        }
        assertThat(seen).containsExactly(false);
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void theEndOfALoopIsNotBrokenOff() {
        submit(2);
        node.loop.finish(true);
        assertThat(seen).containsExactly(false, false);
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void whatAHandlerLeavesBehindAtTheEndIsGivenBack() {
        TurnedCluster three = new TurnedCluster(3);
        Node alone = three.leader();
        three.network.isolate(alone.id);
        alone.calls.call(CallForms.SUBMIT, new UnsafeBuffer(Adder.add(1)), 0, Long.BYTES, 1, interrupting);
        alone.turn();
        assertThat(seen).isEmpty();
        alone.loop.finish(true);
        assertThat(seen).containsExactly(false);
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void whatIsChainedToOneFutureDoesNotInterruptTheNext() {
        CompletableFuture<Outcome> first = node.add(1);
        CompletableFuture<Outcome> second = node.add(1);
        first.thenRun(this::interrupt);
        second.thenRun(this::interrupt);
        while (seen.isEmpty()) {
            cluster.turn();
        }
        assertThat(seen).containsExactly(false, false);
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void waitingGoesOnAndTheInterruptIsKept() throws Exception {
        CountDownLatch latch = new CountDownLatch(1);
        CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
        Thread waiting = Thread.ofPlatform().start(() -> {
            Thread.currentThread().interrupt();
            boolean isOver = Interrupts.await(latch, Long.MAX_VALUE / 2);
            interrupted.complete(isOver && Thread.interrupted());
        });
        while (waiting.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }
        waiting.interrupt();
        latch.countDown();
        assertThat(interrupted.get()).isTrue();
    }
}
