package io.balsa.internal.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.internal.peer.TransferWindows.Window;
import org.junit.jupiter.api.Test;

class TransferWindowsTest {
    private static final long MS = 1_000_000;

    private final TransferWindows windows = new TransferWindows(1000);
    private final Window first = windows.open(1, 0);

    @Test
    void aWindowIsWhatArrivedInARoundTripAndAQuarter() {
        first.onRoundTrip(100 * MS);
        for (int ms = 50; ms <= 500; ms += 50) {
            first.onPiece(100, ms * MS);
        }
        assertThat(first.aheadBytes(500 * MS)).isEqualTo(250);
        assertThat(first.aheadBytes(625 * MS)).isZero();
    }

    @Test
    void theQueueOfAnotherTransferIsNotTakenForDistance() {
        first.onRoundTrip(100 * MS);
        Window sameLink = windows.open(1, 0);
        Window otherLink = windows.open(2, 0);
        sameLink.onRoundTrip(400 * MS);
        otherLink.onRoundTrip(400 * MS);

        assertThat(sameLink.roundTripNs()).isEqualTo(100 * MS);
        assertThat(otherLink.roundTripNs()).isEqualTo(400 * MS);
    }

    @Test
    void aLaterTransferGetsItsShareAsTheFirstFreesIt() {
        assertThat(first.reserve(0, 5000, 100)).isEqualTo(1000);
        Window second = windows.open(2, 0);
        assertThat(second.reserve(0, 5000, 100)).isZero();
        assertThat(first.reserve(800, 5000, 100)).isEqualTo(800);
        assertThat(second.reserve(0, 5000, 100)).isEqualTo(200);
        assertThat(first.reserve(0, 5000, 100)).isEqualTo(500);
        assertThat(second.reserve(200, 5000, 100)).isEqualTo(500);
        first.close();
        assertThat(second.reserve(500, 5000, 100)).isEqualTo(1000);
    }

    @Test
    void theWindowOfAReplicaThatHasEndedExpires() {
        first.reserve(0, 5000, 100);
        assertThat(windows.open(2, 10_000 * MS).reserve(0, 5000, 100)).isEqualTo(1000);
    }
}
