package io.balsa.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.CommandId;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.config.LimitsConfig;
import io.balsa.internal.eventloop.ClosingSteps;
import io.balsa.testing.BusyScheduler;
import io.balsa.testing.StaticInitializer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Outcomes, timeouts and the end of calls, while the JDK's scheduler has no free carrier. The test is the loop. */
@Timeout(120)
class NoCarrierTest {
    private static final DirectBuffer COMMAND = new UnsafeBuffer(new byte[1]);
    private static final long FOREVER_NS = TimeUnit.HOURS.toNanos(1);
    private static final long SHORT_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final PendingCalls calls = new PendingCalls(
            LimitsConfig.builder().maxPendingCalls(1).build(), System::nanoTime, 1, CallEvents.logged());

    @Test
    @Tag("thorough")
    void aCallerInAnInitializerTimesOutAlthoughTheLoopIsStuck() throws Exception {
        Outcome outcome =
                StaticInitializer.run(() -> calls.forms().callAndWait(CallForms.QUERY, COMMAND, 0, 1, SHORT_NS));

        assertThat(outcome).isEqualTo(new Outcome.Unknown(Reason.DEADLINE));
    }

    @Test
    void aCallerInAnInitializerFindsAnOutcomeThatNobodyDelivers() throws Exception {
        calls.connect(() -> refuseAll(), new Completions.Consumer() {});

        Outcome outcome =
                StaticInitializer.run(() -> calls.forms().callAndWait(CallForms.QUERY, COMMAND, 0, 1, FOREVER_NS));

        assertThat(outcome).isEqualTo(new Outcome.NotAppended(Reason.FAILED));
    }

    @Test
    void rareCallsEndAndTimeOut() throws Exception {
        UnknownOutcomes.Doubt settled = calls.unknownOutcomes().begin(new CommandId(1, 1, 1));
        Outcome.Unknown open =
                calls.unknownOutcomes().begin(new CommandId(1, 2, 1)).tell(Reason.DEADLINE);
        Outcome never = new Outcome.NotAppended(Reason.SUPERSEDED);

        try (BusyScheduler _ = new BusyScheduler()) {
            var answer = calls.forms().whatBecameOf(settled.tell(Reason.DEADLINE), FOREVER_NS);
            settled.settle(never);

            assertThat(answer.get(30, TimeUnit.SECONDS)).isEqualTo(never);
            assertThat(calls.forms().whatBecameOf(open, SHORT_NS).get(30, TimeUnit.SECONDS))
                    .isSameAs(open);
            assertThat(calls.forms()
                            .session()
                            .reserveId(SHORT_NS)
                            .handle((_, failure) -> failure)
                            .get(30, TimeUnit.SECONDS))
                    .isInstanceOf(TimeoutException.class);
        }
    }

    @Test
    void closingCompletesTheLastFuturesAndReturns() throws Exception {
        Completer completer = new Completer(calls.completions(), 4);
        calls.connect(() -> {}, completer);
        try (BusyScheduler _ = new BusyScheduler()) {
            completer.keepThread("completer");
            CompletableFuture<Outcome> last = calls.forms().call(CallForms.SUBMIT, COMMAND, 0, 1);
            calls.end(new ClosingSteps(), System.nanoTime());
            completer.end();
            FutureTask<?> closing = new FutureTask<>(() -> completer.awaitEnd(FOREVER_NS), null);
            Thread.ofPlatform().daemon().start(closing);

            closing.get(30, TimeUnit.SECONDS);

            assertThat(last).isCompletedWithValue(new Outcome.NotAppended(Reason.CLOSED));
        }
    }

    @Test
    @Tag("thorough")
    void aCallerFindsRoomAlthoughTheOneBeforeItHasNoCarrier() throws Exception {
        var _ = calls.forms().call(CallForms.SUBMIT, COMMAND, 0, 1);
        Thread first =
                Thread.startVirtualThread(() -> calls.forms().callAndWait(CallForms.SUBMIT, COMMAND, 0, 1, FOREVER_NS));
        Awaitility.await().until(calls.forms()::hasCallersWaitingForRoom);
        Thread second = Thread.ofPlatform()
                .unstarted(() -> calls.forms().callAndWait(CallForms.QUERY, COMMAND, 0, 1, FOREVER_NS));

        try (BusyScheduler _ = new BusyScheduler()) {
            refuseAll();
            calls.completions().drain();
            second.start();

            Awaitility.await().atMost(30, TimeUnit.SECONDS).until(calls::hasWaiting);
        } finally {
            first.interrupt();
            second.interrupt();
        }
    }

    private void refuseAll() {
        calls.take(System.nanoTime(), request -> calls.notAppended(request, Reason.FAILED));
    }
}
