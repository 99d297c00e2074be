package io.balsa.internal.host;

import io.balsa.metrics.Metric;
import io.balsa.metrics.NodeMetrics;
import java.util.List;
import java.util.Map;

/** The metrics of a host. None has a tag for a group, so their number is fixed. */
public final class HostMetrics {
    private HostMetrics() {}

    public static NodeMetrics of(HostSummary host) {
        return new NodeMetrics(
                List.of(
                        gauge("replicas", "Groups with a replica on this host.", host.replicas()),
                        gauge("leaders", "Groups that this host leads.", host.leaders()),
                        gauge("asleep", "Replicas that are idle and get no turns.", host.asleep()),
                        gauge("moving", "Groups that still have a member on a replaced host.", host.moving()),
                        gauge(
                                "leaderless",
                                "Replicas that know no leader on a running host.",
                                host.leaderless().size()),
                        gauge(
                                "blocked",
                                "Replicas whose state machine or handler is blocked.",
                                host.blocked().size()),
                        gauge(
                                "stopped",
                                "Replicas that have failed or were closed.",
                                host.stopped().size()),
                        gauge(
                                "peers.down",
                                "Other hosts that this one does not hear.",
                                host.hostsDown().size()),
                        gauge("drained", "1 while this host is drained.", host.isDrained() ? 1 : 0),
                        counter("turns", "Turns of the event loops of all groups.", host.turns()),
                        counter(
                                "frames.dropped",
                                "Frames that were damaged, for no replica here, or beyond its inbox.",
                                host.framesDropped())),
                List.of());
    }

    private static Metric gauge(String name, String help, long value) {
        return new Metric(Metric.Kind.GAUGE, "balsa.host." + name, "", help, Map.of(), (double) value);
    }

    private static Metric counter(String name, String help, long value) {
        return new Metric(Metric.Kind.COUNTER, "balsa.host." + name, "", help, Map.of(), (double) value);
    }
}
