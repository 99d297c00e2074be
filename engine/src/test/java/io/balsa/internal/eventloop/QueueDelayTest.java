package io.balsa.internal.eventloop;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class QueueDelayTest {
    private static final long MS = 1_000_000;
    private static final long DELAY_NS = 30 * MS;
    private static final int SMALL = 100;

    private final QueueDelay queue = new QueueDelay(DELAY_NS, 0);
    private long nowNs = -5 * MS;

    @Test
    void aDistanceIsNoQueue() {
        round(SMALL, 200);
        round(1_000_000, 210);

        assertThat(queue.excessNs(100_000_000, nowNs)).isZero();
    }

    @Test
    void aNarrowLinkIsAQueueAlsoAfterItHasRunEmpty() {
        round(SMALL, 1);
        round(100_000, 100);
        round(SMALL, 1);

        assertThat(queue.excessNs(200_000, nowNs)).isEqualTo(198 * MS);
    }

    @Test
    void aRoundLimitsAsSoonAsItIsOverdue() {
        round(SMALL, 1);
        round(10_000, 10);
        queue.begin(nowNs, 100_000, false);

        assertThat(queue.excessNs(200_000, nowNs + 32 * MS)).isZero();
        assertThat(queue.excessNs(200_000, nowNs + 33 * MS)).isEqualTo(198 * MS);
    }

    @Test
    void aStallIsForgottenAtTheNextRound() {
        round(SMALL, 1);
        round(10_000, 2_000);
        round(10_000, 1);

        assertThat(queue.hasQueue()).isFalse();
    }

    @Test
    void aSmallRoundThatTakesLongLimitsNothing() {
        round(SMALL, 1);
        queue.begin(nowNs, SMALL, true);
        assertThat(queue.excessNs(100_000_000, nowNs + 500 * MS)).isZero();

        queue.end(nowNs + 500 * MS);

        assertThat(queue.excessNs(100_000_000, nowNs + 500 * MS)).isZero();
    }

    @Test
    void syncsThatHaveBecomeSlowLiftTheLimitAfterTwoSmallRounds() {
        round(SMALL, 1);
        round(10_000, 500);
        round(SMALL, 500);
        assertThat(queue.hasQueue()).isTrue();

        round(SMALL, 500);

        assertThat(queue.excessNs(100_000_000, nowNs)).isZero();
    }

    @Test
    void aWaitForAStateMachineIsNoQueueButExcusesFewLaterRounds() {
        round(SMALL, 1);
        queue.begin(nowNs, 10_000, false);
        queue.onHeldUp(200 * MS);
        nowNs += 220 * MS;
        queue.end(nowNs);
        round(10_000, 220);
        assertThat(queue.hasQueue()).isFalse();

        round(10_000, 220);

        assertThat(queue.hasQueue()).isTrue();
    }

    @Test
    void aFirstRoundThatWasSharedWithABurstCountsByHalf() {
        QueueDelay hopeful = new QueueDelay(DELAY_NS, 2_000);
        hopeful.begin(nowNs, SMALL, true);
        hopeful.onSharing(1_000_000);

        hopeful.end(nowNs + 400 * MS);

        assertThat(hopeful.baseNs()).isEqualTo(200 * MS);
    }

    @Test
    void aFirstBurstIsLimitedByTheHopedCost() {
        QueueDelay hopeful = new QueueDelay(DELAY_NS, 2_000);

        assertThat(hopeful.excessNs(1_000_000, nowNs)).isEqualTo(2_000 * MS);
    }

    private void round(long units, long ms) {
        queue.onProgress(nowNs);
        queue.begin(nowNs, units, units <= SMALL);
        nowNs += ms * MS;
        queue.end(nowNs);
    }
}
