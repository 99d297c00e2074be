package io.balsa.simulator;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.api.TimeReset;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TimerDeadlinesTest {
    private static final byte[] EXTEND = {1};
    private static final byte[] CANCEL = {0};
    private static final long DAY_MS = 86_400_000;

    private final TestDriver<byte[], byte[], byte[]> driver = TestDriver.of(Lease::new);
    private final Instant start = driver.now();

    @Test
    void aDeadlineIsKnownWhileItsTimerIsPending() {
        assertState(0, "");
        driver.submit(EXTEND);
        driver.submit(EXTEND);
        driver.restart();
        assertState(start.toEpochMilli() + 2 * DAY_MS, "");

        driver.advance(Duration.ofDays(2));
        assertState(0, "fired with deadline 0;");

        driver.submit(EXTEND);
        driver.submit(CANCEL);
        assertState(0, "fired with deadline 0;");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aResetOfTheTimeAdjustsTheTimers(boolean keepDeadlines) {
        driver.submit(EXTEND);
        driver.advance(Duration.ofHours(6));

        driver.resetClusterTime(start, keepDeadlines);
        driver.restart();

        Duration left = Duration.ofHours(keepDeadlines ? 24 : 18);
        assertThat(driver.now()).isEqualTo(start);
        driver.advance(left.minusMillis(1));
        assertState(start.plus(left).toEpochMilli(), "back PT6H;");
        driver.advance(Duration.ofMillis(1));
        assertState(0, "back PT6H;fired with deadline 0;");
    }

    @Test
    void aResetGoesOnlyBack() {
        for (Instant to : new Instant[] {start, Instant.MAX, Instant.EPOCH, Instant.MIN}) {
            assertThatThrownBy(() -> driver.resetClusterTime(to, false))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("before " + start);
        }
        assertState(0, "");
    }

    @Test
    void bothInstancesOfASimulatedNodeSeeTheSameDeadlines() {
        try (var simulation = new Simulation(1, SimulationOptions.of(1).stateMachine(Lease::new))) {
            for (byte[] command : new byte[][] {EXTEND, EXTEND, CANCEL, EXTEND}) {
                Operation call = simulation.client(1).propose(command);
                simulation.advance(Duration.ofSeconds(3));
                assertThat(requireNonNull(call.outcome()).isApplied()).isTrue();
            }
        }
    }

    @Test
    void aTimerWithoutOnTimerFailsTheTest() {
        assertThatThrownBy(() -> TestDriver.of(Deaf::new).submit(EXTEND))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("Deaf schedules timer 7, but does not override onTimer");
        assertThatThrownBy(() -> {
                    try (var simulation =
                            new Simulation(1, SimulationOptions.of(1).stateMachine(Deaf::new))) {
                        simulation.client(1).propose(EXTEND);
                        simulation.advance(Duration.ofSeconds(3));
                    }
                })
                .hasMessageContaining("does not override onTimer");
    }

    private void assertState(long deadlineMs, String events) {
        assertThat(driver.query(new byte[0])).asString(US_ASCII).isEqualTo(deadlineMs + " " + events);
    }

    /** Extends a timer by a day, or cancels it, and returns its deadlines before and after. */
    private static class Deaf implements StateMachine {
        String events = "";
        private @Nullable Effects effects;

        @Override
        public void attach(Effects attached) {
            effects = attached;
        }

        long deadlineMs() {
            return requireNonNull(effects).deadlineMs(7);
        }

        @Override
        public void apply(Command command, ResultWriter result) {
            result.putLong(deadlineMs());
            if (command.buffer().getByte(command.offset()) == CANCEL[0]) {
                requireNonNull(effects).cancel(7);
            } else {
                requireNonNull(effects).schedule(7, Math.max(deadlineMs(), command.clusterTimeMs()) + DAY_MS);
            }
            result.putLong(deadlineMs());
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
            result.putBytes((deadlineMs() + " " + events).getBytes(US_ASCII));
        }

        @Override
        public StateSnapshot snapshot() {
            byte[] state = events.getBytes(US_ASCII);
            return out -> out.write(state);
        }

        @Override
        public Runnable restore(InputStream state) throws IOException {
            String restored = new String(state.readAllBytes(), US_ASCII);
            return () -> events = restored;
        }
    }

    private static final class Lease extends Deaf {
        @Override
        public void onTimer(long timer, long index, long clusterTimeMs) {
            events += "fired with deadline " + deadlineMs() + ";";
        }

        @Override
        public void onTimeReset(TimeReset reset) {
            events += "back " + Duration.ofMillis(reset.fromMs() - reset.toMs()) + ";";
        }
    }
}
