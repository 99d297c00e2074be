package io.balsa.internal.eventloop;

import static io.balsa.internal.eventloop.BusyStretch.LONGEST_NS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BusyStretchTest {
    private static final long SHORT_NS = LONGEST_NS / 10;

    private final BusyStretch stretch = new BusyStretch();
    private long nowNs = Long.MAX_VALUE - LONGEST_NS / 2;

    @BeforeEach
    void begin() {
        stretch.begin(nowNs);
    }

    @Test
    void shortTurnsWithoutAPauseEndInAYield() {
        assertThat(turnsUntilYield()).isEqualTo(11);
    }

    @Test
    void theTimeThatOthersHadTheProcessorDoesNotCount() {
        turnsUntilYield();
        nowNs += 50 * LONGEST_NS;
        stretch.begin(nowNs);

        assertThat(turnsUntilYield()).isEqualTo(11);
    }

    @Test
    void aLoopThatIsBehindYieldsOnlyOnceItHasCaughtUp() {
        for (int turn = 0; turn < 100; turn++) {
            assertThat(turn(LONGEST_NS)).isFalse();
        }

        assertThat(turn(SHORT_NS)).isTrue();
    }

    private int turnsUntilYield() {
        int turns = 1;
        while (!turn(SHORT_NS) && turns < 100) {
            turns++;
        }
        return turns;
    }

    private boolean turn(long ns) {
        nowNs += ns;
        return stretch.onTurn(nowNs);
    }
}
