package io.balsa.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TransferRateTest {
    private static final long LOWEST = 64 * 1024;
    private static final long ELECTION_NS = 125_000_000;
    private static final int FRAME_BYTES = 32_000;

    @Test
    void turnsThatAreTooShortForAByteAddUp() {
        TransferRate rate = new TransferRate(LOWEST, ELECTION_NS);

        for (long nowNs = 0; nowNs <= 1_000_000_000; nowNs += 2_000) {
            rate.fill(nowNs);
        }

        assertThat(rate.allowance()).isBetween(LOWEST * 9 / 10, LOWEST);
    }

    @Test
    void onlyALowRateShortensTheChunks() {
        assertThat(new TransferRate(LOWEST, ELECTION_NS).chunkBytes(4, FRAME_BYTES))
                .isEqualTo(4096);
        assertThat(new TransferRate(128 << 20, ELECTION_NS).chunkBytes(4, FRAME_BYTES))
                .isEqualTo(FRAME_BYTES);
    }
}
