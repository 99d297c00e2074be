package io.balsa.spi;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Stamps rise, also where the time is set back. */
class TimeStampsTest {
    @Test
    void everyTimeOfAnEarlierReleaseIsAStampOfTheFirstEra() {
        assertThat(TimeStamps.era(Plausible.MOST_COUNTED)).isZero();
        assertThat(TimeStamps.millis(Plausible.MOST_COUNTED)).isEqualTo(Plausible.MOST_COUNTED);
    }

    @Test
    void eachResetRaisesTheStampAndSaysWhatItDoesToDeadlines() {
        long stamp = 9_000;
        for (boolean keeps : new boolean[] {true, true, false, false, true}) {
            long next = TimeStamps.reset(stamp, 1_000, keeps);
            assertThat(next).isGreaterThan(stamp);
            assertThat(TimeStamps.millis(next)).isEqualTo(1_000);
            stamp = TimeStamps.advance(next, 9_000);
            assertThat(TimeStamps.millis(stamp)).isEqualTo(9_000);
            assertThat(TimeStamps.keepsDeadlines(stamp)).isEqualTo(keeps);
        }
    }

    @Test
    void aClockThatIsBehindOrImpossibleMovesNothing() {
        long stamp = TimeStamps.reset(0, 1_000, false);
        for (long nowMs : new long[] {999, -1, Plausible.MOST_COUNTED + 1, Long.MAX_VALUE}) {
            assertThat(TimeStamps.advance(stamp, nowMs)).isEqualTo(stamp);
        }
    }

    @Test
    void erasLastForMoreThanFiveHundredResets() {
        int resets = 0;
        for (long stamp = 0; TimeStamps.isPlausible(stamp); resets++) {
            stamp = TimeStamps.reset(stamp, 1_000, true);
        }
        assertThat(resets).isBetween(502, 1_024);
        assertThat(TimeStamps.isPlausible(-1)).isFalse();
    }
}
