package io.balsa.internal.runtime;

import io.balsa.api.NodeStatus;
import io.balsa.internal.security.Credentials;
import io.balsa.metrics.Metric;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The metrics of transport security, for a node and for a host. {@code docs/metrics.md} lists the same names. */
public final class SecurityMetrics {
    private SecurityMetrics() {}

    public static List<Metric> of(NodeStatus.Security security) {
        List<Metric> metrics = new ArrayList<>();
        for (String mode : List.of("off", "prefer", "require")) {
            int value = mode.equals(security.mode()) ? 1 : 0;
            metrics.add(gauge("balsa.tls.mode", "1 for the security mode in effect.", Map.of("mode", mode), value));
        }
        String links = "Links that are not protected although TLS is enabled.";
        int members = security.plainTextMembers().size();
        int clients = security.plainTextClients().size();
        metrics.add(gauge("balsa.tls.plain.links", links, Map.of("peer", "member"), members));
        metrics.add(gauge("balsa.tls.plain.links", links, Map.of("peer", "client"), clients));
        String dropped = "Frames dropped as plain text, or because their sender is not the one in the certificate.";
        metrics.add(counter("balsa.tls.frames.dropped", dropped, "reason", "mismatch", security.mismatchedFrames()));
        metrics.add(counter("balsa.tls.frames.dropped", dropped, "reason", "plain_text", security.plainTextFrames()));
        Map<String, Long> failed = new TreeMap<>(security.failedHandshakes());
        failed.putIfAbsent("other", 0L);
        failed.forEach((cause, count) -> metrics.add(counter(
                "balsa.tls.handshakes.failed", "Failed TLS handshakes.", "cause", cause.replace(' ', '_'), count)));
        return metrics;
    }

    /** @param transport its status values */
    static List<Metric> ofCertificate(Map<String, Object> transport) {
        double expiry = transport.get(Credentials.EXPIRY) instanceof String time
                ? (double) Instant.parse(time).getEpochSecond()
                : Double.POSITIVE_INFINITY;
        return List.of(
                new Metric(
                        Metric.Kind.GAUGE,
                        "balsa.certificate.expiry.timestamp",
                        "seconds",
                        "When the certificate in use or its authority expires, in Unix time; infinite with TLS off.",
                        Map.of(),
                        expiry),
                gauge(
                        "balsa.certificate.reload.failed",
                        "1 while changed security settings or files cannot be used; see the log for the cause.",
                        Map.of(),
                        transport.containsKey(Credentials.RELOAD_FAILURE) ? 1 : 0));
    }

    private static Metric gauge(String name, String help, Map<String, String> tags, double value) {
        return new Metric(Metric.Kind.GAUGE, name, "", help, tags, value);
    }

    private static Metric counter(String name, String help, String tag, String tagValue, double value) {
        return new Metric(Metric.Kind.COUNTER, name, "", help, Map.of(tag, tagValue), value);
    }
}
