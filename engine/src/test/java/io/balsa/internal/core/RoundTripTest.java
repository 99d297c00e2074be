package io.balsa.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** How long a member takes to answer. */
class RoundTripTest {
    private final RoundTrip trip = new RoundTrip();

    @Test
    void isUnknownUntilAnAnswerCame() {
        assertThat(trip.smoothedNs()).isEqualTo(-1);
        trip.onSent(1, 100);
        trip.onReply(1, 900);
        assertThat(trip.smoothedNs()).isEqualTo(800);
    }

    @Test
    void theNewestWeighsAnEighth() {
        trip.onSent(1, 0);
        trip.onReply(1, 800);
        trip.onSent(2, 1_000);
        trip.onReply(2, 1_000 + 1_600);
        assertThat(trip.smoothedNs()).isEqualTo(900);
    }

    @Test
    void oneIsTimedAtATimeAndALaterAnswerStandsInForOneThatWasLost() {
        trip.onSent(5, 0);
        trip.onSent(6, 50);
        trip.onReply(4, 60);
        assertThat(trip.smoothedNs()).isEqualTo(-1);
        trip.onReply(6, 70);
        assertThat(trip.smoothedNs()).isEqualTo(70);
    }
}
