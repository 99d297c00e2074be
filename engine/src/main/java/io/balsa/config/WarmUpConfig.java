package io.balsa.config;

import java.nio.file.Path;
import java.time.Duration;

/**
 * {@code balsa.warm-up}. {@code reference.conf} explains the keys.
 *
 * @param durationNs 0 for no warm-up
 * @hidden Internal, not part of the API.
 */
public record WarmUpConfig(long durationNs, Path directory) {
    /** The longest warm-up. */
    public static final Duration MAX_DURATION = Duration.ofHours(1);

    static WarmUpConfig read(SectionReader in) {
        return new WarmUpConfig(
                in.durationNs("duration", 0, MAX_DURATION.toNanos()),
                in.text("directory").isEmpty() ? Path.of(System.getProperty("java.io.tmpdir")) : in.path("directory"));
    }

    public boolean isEnabled() {
        return durationNs > 0;
    }
}
