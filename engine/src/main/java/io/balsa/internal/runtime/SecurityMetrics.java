package io.balsa.internal.runtime;

import io.balsa.api.NodeStatus;
import io.balsa.metrics.Metric;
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

    private static Metric gauge(String name, String help, Map<String, String> tags, double value) {
        return new Metric(Metric.Kind.GAUGE, name, "", help, tags, value);
    }

    private static Metric counter(String name, String help, String tag, String tagValue, double value) {
        return new Metric(Metric.Kind.COUNTER, name, "", help, Map.of(tag, tagValue), value);
    }
}
