package io.balsa.transport.aeron;

import io.balsa.config.ConfigSection;
import io.balsa.config.HomePaths;
import io.balsa.config.SectionReader;
import io.balsa.config.SecurityConfig;
import io.balsa.transport.aeron.AeronConfig.DriverConfig;
import io.balsa.transport.aeron.AeronConfig.DriverIdle;
import io.balsa.transport.aeron.AeronConfig.DriverMode;
import io.balsa.transport.aeron.AeronConfig.HandshakeConfig;
import io.balsa.transport.aeron.AeronConfig.LinkConfig;
import io.balsa.transport.aeron.AeronConfig.UdpConfig;

/**
 * Reads {@link AeronConfig}. Found by {@code ServiceLoader}.
 *
 * @hidden Internal, not part of the API.
 */
public final class AeronSection implements ConfigSection<AeronConfig> {
    private static final long US = 1_000;
    private static final long MS = 1_000 * US;
    private static final long MINUTE = 60_000 * MS;
    private static final long HOUR = 60 * MINUTE;
    private static final int KIB = 1 << 10;
    private static final int MIB = 1 << 20;
    private static final int GIB = 1 << 30;

    @Override
    public String path() {
        return "balsa.transport";
    }

    @Override
    public Class<AeronConfig> type() {
        return AeronConfig.class;
    }

    @Override
    public AeronConfig read(SectionReader in) {
        return new AeronConfig(driver(in), udp(in), links(in), handshakes(in), SecurityConfig.read(in));
    }

    /** Empty for the default. A relative one starts from the working directory, as {@code aeron.dir} of an external driver does. */
    private static String driverDirectory(SectionReader in) {
        String text = in.freeText("driver.directory");
        try {
            return HomePaths.expand(text).toString();
        } catch (IllegalArgumentException e) {
            in.reject("driver.directory", String.valueOf(e.getMessage()));
            return text;
        }
    }

    private static DriverConfig driver(SectionReader in) {
        DriverMode mode = in.choice("driver.mode", DriverMode.class);
        if (mode != DriverMode.DEDICATED) {
            in.warnOfNoEffect("without driver.mode = dedicated; remove it", "driver.idle");
        }
        if (mode != DriverMode.EMBEDDED) {
            in.warnOfNoEffect(
                    "without driver.mode = embedded; remove it",
                    "driver.conduct-every",
                    "driver.bytes-per-poll",
                    "driver.receives-per-poll");
        }
        return new DriverConfig(
                mode,
                driverDirectory(in),
                in.choice("driver.idle", DriverIdle.class),
                in.flag("driver.sparse"),
                in.durationNs("driver.conduct-every", US, 10 * MS),
                in.integer("driver.receives-per-poll", 1, 64 * KIB),
                in.durationNs("driver.open-timeout", MS, 5 * MINUTE),
                in.durationNs("driver.close-timeout", MS, 5 * MINUTE),
                (int) in.bytes("driver.bytes-per-poll", KIB, GIB));
    }

    private static UdpConfig udp(SectionReader in) {
        return new UdpConfig(
                in.host("udp.bind-address"),
                (int) in.bytes("udp.mtu", UdpConfig.MTU_MIN, UdpConfig.MTU_MAX),
                (int) in.bytes("udp.loopback-mtu", UdpConfig.MTU_MIN, UdpConfig.MTU_MAX),
                (int) in.bytes("udp.receive-window", UdpConfig.MTU_MIN, 64 * MIB),
                (int) in.bytes("udp.receive-buffer", 64 * KIB, GIB),
                (int) in.bytes("udp.send-buffer", 64 * KIB, GIB),
                in.flag("udp.congestion-control"),
                in.flag("udp.offload"));
    }

    private static HandshakeConfig handshakes(SectionReader in) {
        return new HandshakeConfig(
                in.integer("handshakes.max", 1, 64 * KIB),
                in.integer("handshakes.max-per-host", 1, 64 * KIB),
                (int) in.bytes("handshakes.max-bytes", KIB, MIB),
                in.durationNs("handshakes.timeout", 100 * MS, HOUR));
    }

    private static LinkConfig links(SectionReader in) {
        return new LinkConfig(
                (int) in.powerOfTwoBytes("links.term-length", LinkConfig.TERM_MIN, LinkConfig.TERM_MAX),
                (int) in.powerOfTwoBytes("links.client-term-length", LinkConfig.TERM_MIN, LinkConfig.TERM_MAX),
                (int) in.bytes("links.max-frame-length", 64 * KIB, GIB),
                in.integer("links.fragments-per-poll", 1, 64 * KIB),
                in.durationNs("links.liveness-timeout", 200 * MS, HOUR),
                in.durationNs("links.retry-min", MS, MINUTE),
                in.durationNs("links.retry-max", MS, MINUTE),
                in.durationNs("links.resolve-every", 10 * MS, HOUR),
                in.durationNs("links.resolve-timeout", 0, HOUR),
                in.flag("links.detect-closed-ports"),
                in.integer("links.max-opening", 1, 64 * KIB),
                in.durationNs("links.opening-lease", 100 * MS, HOUR),
                in.integer("links.spare-headroom", 0, 64 * KIB));
    }
}
