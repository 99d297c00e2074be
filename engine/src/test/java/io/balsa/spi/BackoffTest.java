package io.balsa.spi;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class BackoffTest {
    private final Backoff backoff = new Backoff(10, 50);

    @Test
    void doublesUpToTheCapAndStartsAgainAfterAReset() {
        assertThat(LongStream.generate(backoff::nextNs).limit(5)).containsExactly(10L, 20L, 40L, 50L, 50L);
        backoff.reset();
        assertThat(backoff.pauseNs()).isZero();
        assertThat(backoff.nextNs()).isEqualTo(10);
    }

    @Test
    void aCapBelowTheFirstPauseDoesNotShortenIt() {
        assertThat(LongStream.generate(new Backoff(10, 5)::nextNs).limit(2)).containsExactly(10L, 10L);
    }

    @Test
    void isDueWhenThePauseHasPassedAlsoIfTheClockWraps() {
        long nowNs = Long.MAX_VALUE - 3;
        assertThat(backoff.isDue(nowNs)).isTrue();
        backoff.failed(nowNs);
        assertThat(backoff.leftNs(nowNs + 9)).isEqualTo(1);
        assertThat(backoff.isDue(nowNs + 9)).isFalse();
        assertThat(backoff.isDue(nowNs + 10)).isTrue();
    }

    @Test
    void rareFailuresDoNotAddUp() {
        backoff.failed(0);
        backoff.resetIfQuiet(60);
        assertThat(backoff.pauseNs()).isEqualTo(10);
        backoff.resetIfQuiet(61);
        assertThat(backoff.pauseNs()).isZero();
    }

    @Test
    void noCountOverflows() {
        assertThat(Backoff.doubled(10, -1, 50)).isEqualTo(10);
        assertThat(Backoff.doubled(10, 2, 50)).isEqualTo(40);
        assertThat(Backoff.doubled(10, 3, 50)).isEqualTo(50);
        assertThat(Backoff.doubled(10, 64, 50)).isEqualTo(50);
        assertThat(Backoff.doubled(10, 62, Long.MAX_VALUE)).isEqualTo(Long.MAX_VALUE);
    }
}
