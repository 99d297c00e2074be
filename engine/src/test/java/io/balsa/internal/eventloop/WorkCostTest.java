package io.balsa.internal.eventloop;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class WorkCostTest {
    private static final long US = 1_000;
    private static final long MS = 1_000 * US;

    private long nowNs;
    private final LoopClock clock = new LoopClock(() -> nowNs, () -> 0);
    private final WorkCost cost = new WorkCost(clock);

    @Test
    void oneVerySlowCallHardlyChangesThePrediction() {
        slices(50, 5, MS, 0);
        slices(1, 1, 5_000 * MS, 0);

        assertThat(cost.predictNs(1)).isBetween(200 * US, 400 * US);
    }

    @Test
    void callsThatStaySlowAreBelievedFromTheSecondOn() {
        slices(3, 1, 100 * US, 0);
        slices(2, 1, 500 * MS, 0);

        assertThat(cost.predictNs(1)).isGreaterThan(80 * MS);
    }

    @Test
    void theTimeBetweenSlicesCountsOnlyWhileWorkWaits() {
        slices(200, 5, MS, MS);
        assertThat(cost.predictNs(1)).isBetween(390 * US, 400 * US);
        assertThat(cost.callNs()).isBetween(195 * US, 200 * US);

        cost.onIdle();
        nowNs += 60_000 * MS;
        slices(1, 5, MS, 0);

        assertThat(cost.predictNs(1)).isLessThan(400 * US);
        assertThat(cost.totalNs()).isEqualTo(201 * MS);
    }

    @Test
    void aSliceIsShortUnlessTheRestOfTheTurnIsLong() {
        assertThat(cost.begin(100)).isEqualTo(MS);
        slices(1, 5, MS, 0);
        nowNs += 500 * US;

        assertThat(cost.begin(100)).isEqualTo(16 * MS);
    }

    @Test
    void aShortQueueHasShortSlicesThatAreNoShorterThanTheirGaps() {
        slices(200, 5, MS, 0);
        assertThat(cost.begin(2)).isEqualTo(50 * US);
        assertThat(cost.begin(32)).isBetween(390 * US, 400 * US);

        nowNs += 500 * US;
        assertThat(cost.begin(2)).isEqualTo(500 * US);
    }

    private void slices(int count, int calls, long tookNs, long gapNs) {
        for (int i = 0; i < count; i++) {
            nowNs += gapNs;
            clock.turn();
            cost.begin(calls);
            nowNs += tookNs;
            cost.end(calls, true);
        }
    }
}
