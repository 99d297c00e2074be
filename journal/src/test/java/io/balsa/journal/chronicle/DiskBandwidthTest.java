package io.balsa.journal.chronicle;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DiskBandwidthTest {
    private static final int PIECE = 1 << 20;
    private static final long MS = 1_000_000;

    private final DiskBandwidth bandwidth = new DiskBandwidth();
    private long nowNs;

    private void zeros(int bytes, long... ms) {
        for (long took : ms) {
            nowNs += took * MS;
            bandwidth.onZerosSynced(bytes, took * MS, nowNs);
        }
    }

    private void records(int bytesPerMs, int ms) {
        for (int i = 0; i < ms; i++) {
            nowNs += MS;
            bandwidth.onRecords(bytesPerMs, nowNs);
        }
    }

    @Test
    void neitherAStallNorALongLatencyMakesADiskSlow() {
        zeros(PIECE, 3, 2_000);
        assertThat(bandwidth.isSlow()).isFalse();
        zeros(PIECE, 35, 35);
        zeros(PreparedFile.SLICE, 25, 25);

        assertThat(bandwidth.isSlow()).isFalse();
        assertThat(bandwidth.skipsZeros()).isFalse();
    }

    @Test
    void aSlowDiskIsMeasuredAgainWithOnePiece() {
        zeros(PIECE, 200, 200);
        records(5_000, 19_000);
        assertThat(bandwidth.skipsZeros()).isTrue();

        records(5_000, 2_000);
        assertThat(bandwidth.skipsZeros()).isFalse();
        assertThat(bandwidth.isSlow()).isTrue();
        zeros(PIECE, 200);
        assertThat(bandwidth.skipsZeros()).isTrue();

        records(5_000, 21_000);
        zeros(PIECE, 3);
        assertThat(bandwidth.isSlow()).isFalse();
    }

    @Test
    void fastRecordsShowThatItIsNotSlow() {
        zeros(PIECE, 200, 200);

        records(100_000, 300);

        assertThat(bandwidth.isSlow()).isFalse();
        assertThat(bandwidth.skipsZeros()).isFalse();
    }
}
