package io.balsa.cli.doctor;

import io.balsa.api.Member;
import io.balsa.cli.survey.RedisSettings;
import io.balsa.config.AdminConfig;
import io.balsa.config.BalsaConfig;
import io.balsa.config.SecurityConfig;
import io.balsa.config.SecurityConfig.Mode;
import io.balsa.internal.security.CertificateName;
import io.balsa.internal.security.Credentials;
import io.balsa.internal.security.TlsFailures.Failure;
import io.balsa.spi.TransportException;
import io.balsa.transport.aeron.AeronConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Checks that the node's ports are protected, and that its certificate is usable. */
final class Security {
    private static final String TLS = "tls";
    private static final String CERTIFICATE = "certificate";
    private static final Duration LONGEST_NOTICE = Duration.ofDays(30);
    /** Issuers of short-lived certificates renew them when about a third of their time is left. */
    private static final int NOTICES_PER_LIFETIME = 4;

    private final BalsaConfig config;
    private final SecurityConfig security;

    Security(BalsaConfig config) {
        this.config = config;
        security = config.section(SecurityConfig.class);
    }

    Finding exposure() {
        try {
            ConfigChecks.checkPorts(config);
        } catch (IllegalArgumentException | TransportException e) {
            String reason = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
            return Finding.fail(TLS, "the node does not start: " + reason, "balsa config check shows what to change");
        }
        if (security.mode() == Mode.REQUIRE) {
            return Finding.ok(TLS, "required on every port");
        }
        List<String> open = exposedPorts();
        String mode = "balsa.security.mode is " + security.mode();
        if (open.isEmpty()) {
            return Finding.ok(TLS, mode + ", and all ports are on loopback");
        }
        return Finding.warn(
                TLS,
                mode + ", so other machines can use plain text at " + String.join(", ", open),
                security.mode() == Mode.OFF
                        ? "create certificates with balsa cert, then set the mode to prefer and later to require"
                        : "set the mode to require once balsa status lists no plain text");
    }

    private List<String> exposedPorts() {
        List<String> open = new ArrayList<>();
        Member self = config.cluster().initialMembers().find(config.cluster().nodeId());
        String bound = config.section(AeronConfig.class).udp().bindAddress();
        if (self != null) {
            addIfExposed(open, "Raft", bound.isEmpty() ? Sockets.placeOf(self).getHostString() : bound);
        }
        addIfExposed(open, "Redis", RedisSettings.of(config).address());
        AdminConfig admin = config.section(AdminConfig.class);
        if (admin.enabled()) {
            addIfExposed(open, "admin", admin.address());
        }
        return open;
    }

    private static void addIfExposed(List<String> open, String port, String host) {
        InetAddress address = new InetSocketAddress(host, 0).getAddress();
        if (address == null || !address.isLoopbackAddress()) {
            open.add("the " + port + " port (" + host + ")");
        }
    }

    Finding certificate() {
        Credentials.View keys;
        try {
            keys = Credentials.load(config);
        } catch (IllegalArgumentException e) {
            return Finding.fail(CERTIFICATE, String.valueOf(e.getMessage()), "correct balsa.security or its files");
        }
        Instant expiry = keys.expiry();
        if (expiry == null) {
            return Finding.ok(CERTIFICATE, "not in use");
        }
        Failure problem = keys.problem();
        if (problem != null) {
            return Finding.fail(CERTIFICATE, problem.toString(), "replace the files; a running node reloads them");
        }
        if (keys.name() instanceof CertificateName name
                && security.denies(name.identity().name())) {
            return Finding.fail(
                    CERTIFICATE,
                    name + " is listed in balsa.security.denied",
                    "take it off the list, or add this machine under a new id");
        }
        X509Certificate own = keys.chain().getFirst();
        Instant ownExpiry = own.getNotAfter().toInstant();
        Duration left = Duration.between(Instant.now(), expiry);
        Duration share =
                Duration.between(own.getNotBefore().toInstant(), ownExpiry).dividedBy(NOTICES_PER_LIFETIME);
        boolean isAuthority = expiry.isBefore(ownExpiry)
                || keys.authorities().stream()
                        .anyMatch(
                                authority -> authority.getNotAfter().toInstant().equals(expiry));
        if (left.compareTo(LONGEST_NOTICE) < 0 && (isAuthority || left.compareTo(share) < 0)) {
            return isAuthority
                    ? Finding.warn(CERTIFICATE, "its authority expires at " + expiry, "rotate the authority")
                    : Finding.warn(CERTIFICATE, "expires at " + expiry, "renew it; a running node reloads the files");
        }
        return secrecy("of " + keys.name() + ", valid until " + expiry);
    }

    private Finding secrecy(String otherwise) {
        Path key = Stream.of(security.key(), security.keyStore(), security.certificate())
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow();
        try {
            if (Files.getPosixFilePermissions(key).contains(PosixFilePermission.OTHERS_READ)) {
                return Finding.warn(CERTIFICATE, "every user may read its key, " + key, "chmod 600 " + key);
            }
        } catch (IOException | UnsupportedOperationException e) {
            return Finding.ok(CERTIFICATE, otherwise + "; the permissions of its key are not known");
        }
        return Finding.ok(CERTIFICATE, otherwise);
    }
}
