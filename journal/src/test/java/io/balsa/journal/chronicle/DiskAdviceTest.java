package io.balsa.journal.chronicle;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** A file that cannot be made for want of descriptors is no full disk. */
class DiskAdviceTest {
    @Test
    void theLimitIsNamedWhenItIsReached() {
        assertThat(DiskAdvice.on(new IOException("Zu viele offene Dateien"), 149, 150))
                .contains("150", "ulimit -n")
                .doesNotContain("make room");
        assertThat(DiskAdvice.on(new IOException("/data/x: Too many open files"), 100, 150))
                .contains("ulimit -n");
        assertThat(DiskAdvice.on(new IOException("No space left on device"), 100, 150))
                .startsWith("make room");
    }

    @Test
    void anUnknownFailureIsNoFullDisk() {
        assertThat(DiskAdvice.on(new IOException("Read-only file system"), Path.of(".")))
                .doesNotContain("make room");
    }
}
