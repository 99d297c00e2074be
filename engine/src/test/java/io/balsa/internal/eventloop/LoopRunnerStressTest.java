package io.balsa.internal.eventloop;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Reason;
import io.balsa.config.LoopConfig;
import io.balsa.internal.client.CallEvents;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.Completions;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.runtime.TestConfigs;
import io.balsa.spi.Arrivals;
import io.balsa.testing.Bell;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Calls, and a stop, come when a loop is about to sleep for an hour, again and again: it is woken, or the test does not end. */
@Timeout(600)
class LoopRunnerStressTest {
    private static final int EFFORT = Integer.getInteger("test.effort", 1);
    private static final int LOOPS = 10 * EFFORT;
    private static final int CALLS = 1_000;
    private static final long HOUR_NS = TimeUnit.HOURS.toNanos(1);
    private static final UnsafeBuffer COMMAND = new UnsafeBuffer(new byte[] {1});

    @ParameterizedTest
    @EnumSource
    void aLoopNeverSleepsThroughACallOrAStop(LoopConfig.Profile profile) throws Exception {
        runLoops(profile, new Bell());
    }

    @ParameterizedTest
    @EnumSource(names = {"BALANCED", "VIRTUAL"})
    void norDoesOneThatParksBecauseItsTransportTellsNothing(LoopConfig.Profile profile) throws Exception {
        runLoops(profile, new Arrivals() {});
    }

    private static void runLoops(LoopConfig.Profile profile, Arrivals arrivals) throws Exception {
        LoopConfig sleepsAtOnce = LoopConfig.builder()
                .profile(profile)
                .idleSpins(0)
                .idleYields(0)
                .parkMinNs(HOUR_NS)
                .parkMaxNs(HOUR_NS)
                .parkIdleNs(HOUR_NS)
                .build();
        for (int i = 0; i < LOOPS; i++) {
            Answering loop = new Answering(arrivals);
            CountDownLatch ended = new CountDownLatch(1);
            LoopRunner runner =
                    new LoopRunner("loop", loop, sleepsAtOnce, SystemNanoClock.INSTANCE, 0, HOUR_NS, ended::countDown);
            loop.pendingCalls.connect(runner, new Completions.Consumer() {});
            runner.start();
            for (int call = 0; call < CALLS; call++) {
                loop.pendingCalls
                        .forms()
                        .call(CallForms.SUBMIT, COMMAND, 0, COMMAND.capacity(), HOUR_NS)
                        .get();
            }
            runner.stop();
            ended.await();
            assertThat(runner.failure()).isNull();
        }
    }

    /** Tells every caller at once. */
    private static final class Answering implements Loop {
        private final PendingCalls pendingCalls =
                new PendingCalls(TestConfigs.limits(), SystemNanoClock.INSTANCE, 0, CallEvents.logged());
        private final Arrivals arrivals;

        Answering(Arrivals arrivals) {
            this.arrivals = arrivals;
        }

        @Override
        public int turn() {
            int calls =
                    pendingCalls.take(System.nanoTime(), request -> pendingCalls.unknown(request, Reason.LEADER_LOST));
            pendingCalls.completions().drain();
            return calls;
        }

        @Override
        public boolean isQuiet() {
            return true;
        }

        @Override
        public Arrivals arrivals() {
            return arrivals;
        }

        @Override
        public void refuseCalls() {
            pendingCalls.close();
        }

        @Override
        public void finish(boolean inGoodOrder) {}

        @Override
        public void onStopping() {}

        @Override
        public void onBlocked(long ns) {}
    }
}
