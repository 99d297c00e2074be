package io.balsa.transport.aeron;

import io.balsa.transport.aeron.AeronConfig.DriverMode;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Configurations for tests. */
final class Configs {
    private static final int MIB = 1024 * 1024;

    private Configs() {}

    /** An embedded driver with small buffers and short times. */
    static AeronConfig fast() {
        return with(DriverMode.EMBEDDED, "");
    }

    /** Like {@link #fast}, but no link times out during a test: whatever a test then sees was not caused by the liveness timeout. */
    static AeronConfig withoutLivenessTimeout() {
        return with(DriverMode.EMBEDDED, "", MIB, TimeUnit.HOURS.toNanos(1));
    }

    /** Datagrams of the size that Ethernet carries, on links that do not time out. */
    static AeronConfig ethernet(boolean hasOffload) {
        return AeronConfig.of("""
            balsa.transport {
              udp { loopback-mtu = 1344, offload = %s }
              links { term-length = 1MiB, liveness-timeout = 1h, resolve-timeout = 0s }
            }
            """.formatted(hasOffload));
    }

    static AeronConfig with(DriverMode mode, String directory) {
        return with(mode, directory, MIB, TimeUnit.SECONDS.toNanos(1));
    }

    static AeronConfig with(DriverMode mode, String directory, int termLength, long livenessNs) {
        return AeronConfig.of("""
            balsa.transport {
              driver { mode = %s, directory = "%s", conduct-every = 100us, close-timeout = 1s }
              udp { loopback-mtu = 8KiB, receive-window = 256KiB }
              links { term-length = %d, liveness-timeout = %dus, resolve-every = 1s, resolve-timeout = 0s }
            }
            """.formatted(
                        mode.name().toLowerCase(Locale.ROOT),
                        directory.replace('\\', '/'),
                        termLength,
                        TimeUnit.NANOSECONDS.toMicros(livenessNs)));
    }
}
