package io.balsa.internal.eventloop;

import static io.balsa.internal.eventloop.BusyNeighbour.LONGEST_NS;
import static io.balsa.internal.eventloop.BusyNeighbour.SHORTEST_NS;
import static io.balsa.internal.eventloop.BusyNeighbour.SLICE_NS;
import static io.balsa.internal.eventloop.BusyNeighbour.YIELDS_APART;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BusyNeighbourTest {
    private final BusyNeighbour neighbour = new BusyNeighbour();
    private long nowNs;

    /** Loses a slice, and lets time pass until the loop would yield again. @return how long that took */
    private long loseSlice() {
        neighbour.onYield(nowNs, nowNs + SLICE_NS);
        nowNs += SLICE_NS;
        long fromNs = nowNs;
        while (neighbour.isNear(nowNs)) {
            nowNs += SLICE_NS;
        }
        return nowNs - fromNs;
    }

    /** The monotonic clock may begin anywhere. */
    @ParameterizedTest
    @ValueSource(longs = {0, -5, Long.MIN_VALUE, Long.MAX_VALUE - SHORTEST_NS})
    void oneThatStaysIsAvoidedTwiceAsLongEachTimeUpToALimit(long beginNs) {
        nowNs = beginNs;
        assertThat(neighbour.isNear(nowNs)).isFalse();
        assertThat(loseSlice()).isZero();
        for (long expectedNs = SHORTEST_NS; expectedNs < 8 * LONGEST_NS; expectedNs *= 2) {
            assertThat(loseSlice()).isEqualTo(Math.min(expectedNs, LONGEST_NS));
        }
    }

    @Test
    void pausesNowAndThenAreNoNeighbour() {
        for (int pause = 0; pause < 10; pause++) {
            assertThat(loseSlice()).isZero();
            yieldBriefly(YIELDS_APART);
        }
    }

    @Test
    void otherLoopsBetweenItsSlicesDoNotHideIt() {
        loseSlice();
        yieldBriefly(YIELDS_APART - 1);
        assertThat(loseSlice()).isEqualTo(SHORTEST_NS);
    }

    @Test
    void oneThatWasAwayIsAvoidedBrieflyAgain() {
        for (int slice = 0; slice < 4; slice++) {
            loseSlice();
        }
        yieldBriefly(YIELDS_APART);
        assertThat(loseSlice()).isZero();
        assertThat(loseSlice()).isEqualTo(SHORTEST_NS);
    }

    private void yieldBriefly(int times) {
        for (int time = 0; time < times; time++) {
            neighbour.onYield(nowNs, nowNs + SLICE_NS - 1);
            nowNs += SLICE_NS - 1;
        }
    }
}
