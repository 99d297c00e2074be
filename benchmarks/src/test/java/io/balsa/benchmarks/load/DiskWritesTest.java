package io.balsa.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalLong;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class DiskWritesTest {
    @Test
    void readsSectorsAndFlushes() {
        assertThat(DiskWrites.parse("   1   2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17\n"))
                .isEqualTo(new DiskWrites(7 * 512, 16));
        assertThat(DiskWrites.parse("1 2 3 4 5 6 7 8 9 10 11")).isNull();
    }

    @Test
    void decodesDeviceNumbersAboveOneByte() {
        assertThat(DiskWrites.deviceName(0xfe00)).isEqualTo("254:0");
        assertThat(DiskWrites.deviceName(0x11032c)).isEqualTo("259:300");
    }

    @Test
    void theDifferenceIsDividedByTheCommands() {
        Measured measured = new Measured(
                Pace.closed(1),
                10,
                1,
                1,
                null,
                OptionalLong.empty(),
                OptionalLong.empty(),
                new Histogram(3),
                true,
                null);
        assertThat(measured.syncsPerCommand()).isNull();

        Measured counted = measured.with(new DiskWrites(5000, 7).since(new DiskWrites(1000, 2)))
                .cold();
        assertThat(counted.diskBytesPerCommand()).isEqualTo(400);
        assertThat(counted.syncsPerCommand()).isEqualTo(0.5);
    }
}
