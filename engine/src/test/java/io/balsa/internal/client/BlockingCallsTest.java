package io.balsa.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.api.ReplicatedStateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Blocking calls on virtual threads. The test moves the clock and acts as the loop. */
@Timeout(60)
class BlockingCallsTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final byte[] PAYLOAD = {7};

    private final AtomicLong nowNs = new AtomicLong(-5);
    private final PendingCalls calls =
            new PendingCalls(CallsFixture.limits().build(), nowNs::get, 1, CallEvents.logged());
    private final ReplicatedStateMachine cluster = new CallMethods(calls.forms());
    private final Queue<Outcome> outcomes = new ConcurrentLinkedQueue<>();

    @AfterEach
    void endLoop() {
        CallsFixture.end(calls, nowNs.get());
        calls.completions().drain();
    }

    @Test
    void blockedCallersScheduleNoTimer() {
        List<Thread> callers = block(200, HOUR);

        // A parked virtual thread is in this state exactly if the JDK has scheduled a timer for it.
        assertThat(callers.stream()
                        .filter(caller -> caller.getState() == Thread.State.TIMED_WAITING)
                        .count())
                .isZero();
    }

    @Test
    void theSweepEndsCallsAndTheCompleterWakesTheirCallers() throws InterruptedException {
        List<Thread> callers = block(20, HOUR);
        calls.take(nowNs.get(), _ -> {});

        calls.sweep(nowNs.addAndGet(HOUR.toNanos()), false);
        calls.flush(nowNs.get());

        assertThat(outcomes).isEmpty();
        assertThat(calls.completions().drain()).isEqualTo(20);
        join(callers);
        assertThat(outcomes).hasSize(20).containsOnly(new Outcome.NotAppended(Reason.NO_LEADER));
    }

    @Test
    void callsTimeOutWhileTheLoopIsStuck() throws InterruptedException {
        List<Thread> patient = block(3, HOUR.multipliedBy(3));
        List<Thread> taken = block(10, HOUR);
        calls.take(nowNs.get(), _ -> {});
        List<Thread> queued = block(10, HOUR);

        nowNs.addAndGet(2 * HOUR.toNanos());
        join(taken);
        join(queued);
        assertThat(outcomes).hasSize(20);

        nowNs.addAndGet(2 * HOUR.toNanos());
        join(patient);
        assertThat(outcomes).hasSize(23).containsOnly(new Outcome.Unknown(Reason.DEADLINE));
    }

    @Test
    void aCallThatTimedOutIsResolvedWhenTheLoopContinues() throws InterruptedException {
        List<Thread> caller = block(1, HOUR);
        List<Request> sent = new ArrayList<>();
        calls.take(nowNs.get(), sent::add);
        nowNs.addAndGet(2 * HOUR.toNanos());
        join(caller);

        CallsFixture.echo(calls, sent.getFirst());
        calls.completions().drain();

        Outcome.Unknown unknown = (Outcome.Unknown) outcomes.remove();
        assertThat(cluster.whatBecameOf(unknown, HOUR).join().asBytes()).isEqualTo(PAYLOAD);
    }

    /** Starts commands and queries alternately, and returns when all wait for their outcomes. */
    private List<Thread> block(int count, Duration timeout) {
        List<Thread> callers = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            boolean isCommand = i % 2 == 0;
            callers.add(Thread.startVirtualThread(() -> outcomes.add(
                    isCommand ? cluster.submitAndWait(PAYLOAD, timeout) : cluster.queryAndWait(PAYLOAD, timeout))));
        }
        Awaitility.await()
                .pollInterval(Duration.ofMillis(2))
                .forever()
                .until(() -> callers.stream().allMatch(BlockingCallsTest::isParked));
        return callers;
    }

    private static boolean isParked(Thread caller) {
        return LockSupport.getBlocker(caller) instanceof Waiter && caller.getState() != Thread.State.RUNNABLE;
    }

    private static void join(List<Thread> callers) throws InterruptedException {
        for (Thread caller : callers) {
            caller.join();
        }
    }
}
