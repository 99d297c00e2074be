package io.balsa.internal.host.server;

import io.balsa.internal.divergence.DivergenceMetrics;
import io.balsa.internal.runtime.StateGauges;
import io.balsa.internal.runtime.StorageMetrics;
import io.balsa.metrics.Metric;
import io.balsa.metrics.NodeMetrics;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The metrics of a host. None has a tag for a group. */
public final class HostMetrics {
    /** Prefixes of the metrics of the catalogue's replica that describe the host, and keep their names, so that the alerts for nodes work. */
    private static final List<String> OF_CATALOGUE = List.of(
            "balsa.leader",
            "balsa.term",
            // Every client stays connected to the leader of the catalogue.
            "balsa.clients",
            "balsa.member.",
            "balsa.clock.",
            "balsa.cluster.time.",
            "balsa.tls.",
            "balsa.udp.",
            "balsa.certificate.",
            "balsa.disk.free",
            "balsa.scrub.");

    private HostMetrics() {}

    public static NodeMetrics of(HostSummary host, NodeMetrics catalogue, boolean isStalled) {
        List<Metric> all = new ArrayList<>(gauges(host));
        all.add(gauge("stalled", "1 while no group gets a turn.", isStalled ? 1 : 0));
        all.addAll(counters(host));
        all.addAll(host.totals().load().metrics());
        all.addAll(host.gauges().metrics());
        all.addAll(StorageMetrics.of(host.storage().counters()));
        all.add(StateGauges.rollbacks(host.totals().rollbacks()));
        all.addAll(DivergenceMetrics.gauges(host.fenced(), host.disputed()));
        all.addAll(DivergenceMetrics.counters(
                host.totals().divergences(), host.totals().repairs()));
        catalogue.values().stream()
                .filter(metric -> OF_CATALOGUE.stream().anyMatch(metric.name()::startsWith))
                .forEach(all::add);
        return new NodeMetrics(all, catalogue.durations());
    }

    private static List<Metric> gauges(HostSummary host) {
        return List.of(
                gauge("groups", "Groups in the catalogue.", host.groups()),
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
                        "Other hosts that this one cannot reach.",
                        host.hostsDown().size()),
                gauge("drained", "1 while this host is drained.", host.isDrained() ? 1 : 0));
    }

    private static List<Metric> counters(HostSummary host) {
        return List.of(
                counter(
                        "commands",
                        "Commands appended by the groups that this host leads.",
                        host.totals().commands()),
                counter(
                        "entries.applied",
                        "Committed entries that its replicas have applied.",
                        host.totals().applied()),
                counter(
                        "elections",
                        "Times that a replica here became candidate.",
                        host.totals().elections()),
                counter("turns", "Turns of the event loops of all groups.", host.turns()),
                counter(
                        "frames.dropped",
                        "Frames that were damaged, for no replica here, or beyond its inbox.",
                        host.framesDropped()));
    }

    private static Metric gauge(String name, String help, long value) {
        return new Metric(Metric.Kind.GAUGE, "balsa.host." + name, "", help, Map.of(), (double) value);
    }

    private static Metric counter(String name, String help, long value) {
        return new Metric(Metric.Kind.COUNTER, "balsa.host." + name, "", help, Map.of(), (double) value);
    }
}
