package io.balsa.internal.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.testing.SendingTransport;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;

/** With the default times: a heartbeat every 50 ms, and an election timeout of 500 ms. */
class PortWatchTest {
    private static final long MS = 1_000_000;
    private static final int LEADER = 2;

    private final PortWatch watch = new PortWatch(new AlwaysClosed(), 50 * MS, 500 * MS);
    private long nowMs;

    private static final class AlwaysClosed extends SendingTransport {
        @Override
        public boolean isPortClosed(int nodeId, long silentNs) {
            return true;
        }

        @Override
        public boolean send(
                int to, DirectBuffer head, int at, int headLength, DirectBuffer body, int offset, int length) {
            return true;
        }

        @Override
        public int maxFrameLength() {
            return 0;
        }
    }

    private void hear(int frames, int gapMs, long incarnation) {
        for (int ms = 1; ms <= frames * gapMs; ms++) {
            if (ms % gapMs == 0) {
                watch.onHeard(LEADER, incarnation);
            }
            assertThat(watch.poll(LEADER, ++nowMs * MS)).isFalse();
        }
        assertThat(watch.isClosed(LEADER)).isFalse();
    }

    private long msUntilHint() {
        long sinceMs = nowMs;
        while (!watch.isClosed(LEADER) && nowMs - sinceMs < 60_000) {
            watch.poll(LEADER, ++nowMs * MS);
        }
        return nowMs - sinceMs;
    }

    @Test
    void anIdleLinkIsProbedOnlyWhenAHeartbeatIsClearlyLate() {
        hear(100, 65, 1);
        assertThat(msUntilHint()).isEqualTo(75);
    }

    @Test
    void aBusyLinkIsProbedSoon() {
        hear(100, 2, 1);
        assertThat(msUntilHint()).isEqualTo(5);
    }

    @Test
    void eachFalseHintDoublesTheTimeForWhichHintsAreIgnored() {
        hear(2, 50, 1);
        msUntilHint();
        hear(1, 1, 1);
        assertThat(msUntilHint()).isEqualTo(10_000);
        hear(1, 1, 1);
        assertThat(msUntilHint()).isEqualTo(20_000);
    }

    @Test
    void aRestartDoesNotMakeAHintFalse() {
        hear(2, 50, 1);
        msUntilHint();
        hear(1, 50, 2);
        assertThat(msUntilHint()).isEqualTo(75);
    }

    @Test
    void aRestartRightAfterTheFrameThatBeganTheWatchDoesNotMakeAHintFalse() {
        hear(1, 1, 1);
        msUntilHint();
        hear(1, 50, 2);
        assertThat(msUntilHint()).isEqualTo(75);
    }

    @Test
    void aHintRightAfterTheFrameThatBeganTheWatchCanProveFalse() {
        hear(1, 1, 1);
        msUntilHint();
        hear(1, 1, 1);
        assertThat(msUntilHint()).isEqualTo(10_000);
    }
}
