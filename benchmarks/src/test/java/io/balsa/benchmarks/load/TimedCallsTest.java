package io.balsa.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.balsa.benchmarks.peer.Session;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** The outcomes that a sweep counts, on a clock that the test sets. Calls are due every 100 ms, for 4 s, with a timeout of 1 s. */
class TimedCallsTest {
    private static final long MS = 1_000_000;

    private final Recording recording = new Recording();
    private final UnsafeBuffer call = new UnsafeBuffer(new byte[Long.BYTES]);
    private final CallTally tally = new CallTally(0, 4000 * MS);
    private final TimedCalls calls;
    private boolean isFull;
    private long nowMs;
    private long sent;

    TimedCallsTest() throws Exception {
        calls = new TimedCalls(1000 * MS, () -> nowMs * MS, _ -> new SilentSession(), recording);
        calls.follow(Pace.open(10));
        calls.countIn(tally);
    }

    private boolean offer() {
        call.putLong(0, sent, ByteOrder.LITTLE_ENDIAN);
        boolean isTaken = calls.offer(call, Long.BYTES);
        sent += isTaken ? 1 : 0;
        return isTaken;
    }

    @Test
    void timesCountFromWhenACallWasDue() {
        offer();
        nowMs = 500;
        offer();
        offer();
        nowMs = 600;
        calls.onUnknown(0, "LEADER_LOST");
        calls.onReply(1);
        calls.onRefused(2, "BUSY");

        SweepReport.Calls report = tally.report();
        assertThat(report.p50Ms()).isCloseTo(500, withinPercentage(1));
        assertThat(report.refusalP50Ms()).isCloseTo(400, withinPercentage(1));
        assertThat(report.refused()).containsExactly(entry("BUSY", 1L));
        assertThat(report.unknown()).containsExactly(entry("LEADER_LOST", 1L));
        assertThat(report.sent()).isEqualTo(3).isEqualTo(recording.answered());
    }

    @Test
    void aLateFirstCallDoesNotShortenTheLatencyOfTheOthers() {
        nowMs = 30;
        offer();
        calls.onRefused(0, "BUSY");
        nowMs = 100;
        offer();
        nowMs = 150;
        calls.onReply(1);

        assertThat(tally.report().p50Ms()).isCloseTo(50, withinPercentage(1));
    }

    @Test
    void backPressureRefusesACallOfAnOpenLoopAndDelaysOneOfAClosedLoop() {
        isFull = true;
        assertThat(offer()).isTrue();
        calls.follow(Pace.closed(1));
        assertThat(offer()).isFalse();
        calls.poll();
        isFull = false;
        assertThat(offer()).isTrue();
        calls.onReply(1);

        assertThat(tally.report().refused()).containsExactly(entry(TimedCalls.BACK_PRESSURE, 1L));
        assertThat(tally.report().answered()).isOne();
    }

    @Test
    void aLateOrMissingAnswerFailsOnceAtTheDeadline() {
        offer();
        nowMs = 100;
        offer();
        nowMs = 1001;
        calls.onReply(0);
        assertThat(calls.hasOutcomesBefore(101 * MS)).isFalse();
        nowMs = 3000;
        calls.poll();
        calls.onReply(1);

        assertThat(calls.hasOutcomesBefore(101 * MS))
                .as("calls that are due, but not sent")
                .isFalse();
        offer();
        assertThat(calls.hasOutcomesBefore(101 * MS)).isTrue();
        assertThat(tally.report().unknown()).containsExactly(entry(TimedCalls.LATE, 2L));
        assertThat(tally.report().p50Ms()).isNull();
        assertThat(tally.report().failedBySecond()).containsExactly(0L, 2L);
        assertThat(recording.answered()).isEqualTo(2);
    }

    @Test
    void aPeerMayReportARefusalJustAfterTheDeadline() {
        offer();
        nowMs = 1200;
        calls.poll();
        calls.onRefused(0, "DEADLINE");

        assertThat(tally.report().refused()).containsExactly(entry("DEADLINE", 1L));
        assertThat(tally.report().unknown()).isEmpty();
    }

    @Test
    void aCallInFlightKeepsItsSlot() {
        calls.follow(Pace.open(1_000_000));
        offer();
        isFull = true;
        while (sent < Recording.MOST_UNDER_WAY) {
            offer();
        }
        assertThat(offer()).isFalse();
        calls.onReply(0);
        calls.poll();

        assertThat(tally.report().answered()).isOne();
        assertThat(offer()).isTrue();
    }

    @Test
    void theRateIsThatOfTheSecondHalfWithoutWhatAQueueDeliversAfterwards() {
        tally.answered(1000 * MS, 1999 * MS);
        tally.answered(1900 * MS, 2000 * MS);
        tally.answered(3900 * MS, 4000 * MS);

        assertThat(tally.report().answered()).isEqualTo(3);
        assertThat(tally.report().answeredPerSec()).isEqualTo(0.5);
        assertThat(tally.report().answeredBySecond()).containsExactly(0L, 1L, 1L, 0L, 1L);
    }

    @Test
    void callsAfterThePeriodCountOnlyTowardTheRecovery() {
        tally.unknown(-1, 9000 * MS, "DEADLINE");
        assertThat(tally.hasFailures()).isFalse();
        tally.refused(3000 * MS, 3000 * MS, "BUSY");
        assertThat(tally.failingAfterwardsNs()).isZero();
        tally.refused(5000 * MS, 5500 * MS, "BUSY");

        assertThat(tally.failingAfterwardsNs()).isEqualTo(1500 * MS);
        assertThat(tally.report().sent()).isOne();
        assertThat(tally.report().failedBySecond()).containsExactly(0L, 0L, 0L, 1L, 0L, 1L);
    }

    private final class SilentSession implements Session {
        @Override
        public boolean offer(DirectBuffer command, int length) {
            return !isFull;
        }

        @Override
        public void poll() {}

        @Override
        public boolean bringsAnswers() {
            return false;
        }

        @Override
        public void close() {}
    }
}
