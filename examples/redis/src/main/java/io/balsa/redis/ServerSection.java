package io.balsa.redis;

import io.balsa.config.ConfigSection;
import io.balsa.config.SectionReader;
import io.balsa.config.SecurityConfig;

/** Reads {@link ServerConfig}. */
public final class ServerSection implements ConfigSection<ServerConfig> {
    private static final long MS = 1_000_000;
    private static final long HOUR = 3_600_000 * MS;
    private static final int KIB = 1 << 10;
    private static final int MIB = 1 << 20;
    private static final int MANY = 1 << 20;
    private static final long LONGEST = 1L << 50;

    /** For the service loader. */
    public ServerSection() {}

    @Override
    public String path() {
        return "balsa.server";
    }

    @Override
    public Class<ServerConfig> type() {
        return ServerConfig.class;
    }

    @Override
    public ServerConfig read(SectionReader in) {
        return new ServerConfig(
                in.host("address"),
                in.integer("port", 0, 65535),
                in.integer("max-connections", 1, 1_000_000),
                in.integer("max-pipeline", 1, MANY),
                in.integer("max-arguments", 1, MANY),
                (int) in.bytes("max-value-length", 64, 64 * MIB),
                (int) in.bytes("max-request-length", 64, 128 * MIB),
                in.integer("max-scan", 1, MANY),
                in.bytes("output-buffer-limit", 64 * KIB, 16L * KIB * MIB),
                in.durationNs("write-timeout", 10 * MS, HOUR),
                in.durationNs("idle-timeout", 0, 24 * HOUR),
                in.durationNs("busy-timeout", MS, HOUR),
                in.durationNs("close-timeout", MS, HOUR),
                in.durationNs("tcp-keepalive", 0, 24 * HOUR),
                in.durationNs("farewell", 0, HOUR),
                new MemoryConfig(
                        in.bytes("max-memory", 0, LONGEST),
                        in.bytes("max-memory-clients", 0, LONGEST),
                        in.bytes("subscription-memory", 64 * KIB, 16L * KIB * MIB)),
                new ScriptConfig(
                        in.durationNs("script-timeout", MS, HOUR),
                        in.bytes("script-memory", 64 * KIB, 16L * KIB * MIB),
                        in.bytes("script-cache", 64 * KIB, 16L * KIB * MIB),
                        in.bytes("script-memory-total", 0, LONGEST),
                        in.integer("script-processors", 0, 1024)),
                readAccess(in));
    }

    private static AccessConfig readAccess(SectionReader in) {
        if (SecurityConfig.read(in).mode() != SecurityConfig.Mode.REQUIRE) {
            in.warnOfNoEffect(
                    "on clients that use plain text; set balsa.security.mode = require", "client-certificates");
        }
        return new AccessConfig(
                in.choice("client-certificates", AccessConfig.ClientCertificates.class),
                in.flag("protected-mode"),
                in.integer("max-unauthenticated", 1, 1_000_000),
                (int) in.bytes("max-unauthenticated-bytes", KIB, 64 * MIB),
                in.durationNs("authentication-timeout", 10 * MS, HOUR),
                in.durationNs("max-user-staleness", 10 * MS, HOUR),
                in.integer("password-iterations", 1000, PasswordHash.MAX_ITERATIONS));
    }
}
