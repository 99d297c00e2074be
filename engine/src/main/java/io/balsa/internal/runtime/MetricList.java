package io.balsa.internal.runtime;

import io.balsa.api.MemberStatus;
import io.balsa.api.NodeStatus;
import io.balsa.api.NodeStatus.Divergence.State;
import io.balsa.api.Reason;
import io.balsa.api.RoleName;
import io.balsa.internal.divergence.DivergenceMetrics;
import io.balsa.internal.snapshot.SnapshotSetup;
import io.balsa.metrics.Durations;
import io.balsa.metrics.Metric;
import io.balsa.metrics.NodeMetrics;
import io.balsa.metrics.Stage;
import io.balsa.node.Counter;
import io.balsa.node.Counters;
import io.balsa.node.DropReason;
import io.balsa.spi.DatagramCounts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Names what a node counts. {@code docs/metrics.md} lists the same names. */
final class MetricList {
    private static final double NS_PER_SECOND = 1e9;
    private static final double MS_PER_SECOND = 1e3;
    private static final Map<String, String> NO_TAGS = Map.of();

    private final List<Metric> values = new ArrayList<>();
    private final List<Durations> durations = new ArrayList<>();
    private final NodeStatus status;
    private final NodeLoop loop;
    private final Counters counters;

    MetricList(NodeStatus status, NodeLoop loop) {
        this.status = status;
        this.loop = loop;
        this.counters = loop.counters();
    }

    NodeMetrics read() {
        commands();
        queues();
        values.addAll(loop.details.load().metrics());
        raft();
        datagrams();
        log();
        status.members().forEach(this::member);
        standby();
        values.addAll(SecurityMetrics.of(status.security()));
        values.addAll(
                SecurityMetrics.ofCertificate(loop.parts.context.transport().statusValues()));
        values.addAll(loop.details.gauges().metrics());
        snapshots();
        divergence();
        disk();
        freeSpace();
        scrub();
        clocks();
        turns();
        times();
        return new NodeMetrics(values, durations);
    }

    private void commands() {
        count("balsa.commands", "Commands appended to the log as leader.", Counter.COMMANDS);
        values.add(new Metric(
                Metric.Kind.COUNTER,
                "balsa.command.size",
                "bytes",
                "Payload of those commands.",
                NO_TAGS,
                counters.get(Counter.COMMAND_BYTES)));
        count("balsa.batches", "Turns of the loop in which commands were appended.", Counter.BATCHES);
        count("balsa.commands.forwarded", "Commands passed on to the leader.", Counter.FORWARDED);
        count("balsa.queries", "Linearizable queries answered.", Counter.QUERIES);
        count("balsa.queries.failed", "Queries that the state machine failed to answer.", Counter.QUERY_FAILURES);
        values.add(StateGauges.rollbacks(loop.service().rollbacks().count()));
        count("balsa.handlers.failed", "Exceptions that callers' handlers let escape.", Counter.HANDLER_FAILURES);
        count(
                "balsa.replies.dropped",
                "Replies dropped because their receiver is too slow; it requests them again.",
                Counter.REPLIES_DROPPED);
        for (Reason reason : Reason.values()) {
            String help = "Calls that were not applied, or whose outcome is unknown.";
            count("balsa.calls.refused", help, Map.of("reason", name(reason)), counters.get(reason));
        }
    }

    private void queues() {
        gauge("balsa.calls.open", "", "Calls of this process that wait for their outcome.", Counter.PENDING_CALLS);
        gauge("balsa.queries.waiting", "", "Queries that wait for their answer.", Counter.PENDING_READS);
        gauge("balsa.calls.held", "bytes", "Commands kept until their outcome is known.", Counter.HELD_BYTES);
        gauge(
                "balsa.calls.queued",
                "bytes",
                "Calls that the loop has not taken yet.",
                NO_TAGS,
                loop.pendingCalls().waitingBytes());
        gauge("balsa.clients", "", "Remote clients connected.", Counter.CLIENTS);
        int maxClients = loop.parts
                .context
                .transport()
                .maxClients(loop.parts.context.limits().maxClients());
        gauge("balsa.clients.max", "", "Remote clients that may connect.", NO_TAGS, maxClients);
    }

    private void raft() {
        boolean leads = status.role() == RoleName.LEADER;
        gauge("balsa.leader", "", "1 on the leader, 0 on any other node.", NO_TAGS, leads ? 1 : 0);
        gauge("balsa.leader.known", "", "1 while the node knows a leader.", NO_TAGS, status.leaderId() == 0 ? 0 : 1);
        gauge("balsa.term", "", "Present term.", NO_TAGS, status.term());
        count("balsa.elections", "Times this node became candidate.", Counter.ELECTIONS);
        count("balsa.leaderships", "Times this node became leader.", Counter.LEADERSHIPS);
        count("balsa.frames.received", "Frames received, those dropped included.", Counter.FRAMES);
        for (DropReason reason : DropReason.values()) {
            String help = "Frames dropped without being processed.";
            count("balsa.frames.dropped", help, Map.of("reason", name(reason)), counters.get(reason));
        }
    }

    private void datagrams() {
        DatagramCounts counts = loop.parts.context.transport().datagramCounts();
        Map<String, String> sent = Map.of("direction", "sent");
        Map<String, String> received = Map.of("direction", "received");
        String datagrams = "UDP datagrams that streams have sent, and that listening sockets have received.";
        count("balsa.udp.datagrams", datagrams, sent, counts.sent());
        count("balsa.udp.datagrams", datagrams, received, counts.received());
        String calls = "System calls that carried those datagrams.";
        count("balsa.udp.system.calls", calls, sent, counts.sendCalls());
        count("balsa.udp.system.calls", calls, received, counts.receiveCalls());
    }

    private void clocks() {
        gauge(
                "balsa.clock.skew",
                "seconds",
                "By how much this node's clock is ahead of the other members'; 0 within the limit.",
                NO_TAGS,
                counters.get(Counter.CLOCK_SKEW_MS) / MS_PER_SECOND);
        gauge(
                "balsa.cluster.time.ahead",
                "seconds",
                "By how much the cluster time is ahead of the clocks; 0 within the limit.",
                NO_TAGS,
                counters.get(Counter.CLUSTER_TIME_AHEAD_MS) / MS_PER_SECOND);
    }

    private void log() {
        gauge("balsa.log.first.index", "", "First index still in the log.", NO_TAGS, status.firstIndex());
        gauge("balsa.log.last.index", "", "Last index in the log.", NO_TAGS, status.lastIndex());
        gauge("balsa.log.durable.index", "", "Last index that is durable here.", NO_TAGS, status.durableIndex());
        gauge("balsa.log.commit.index", "", "Last index known to be committed.", NO_TAGS, status.commitIndex());
        gauge("balsa.log.applied.index", "", "Last index applied here.", NO_TAGS, status.appliedIndex());
        count("balsa.entries.applied", "Entries applied.", Counter.APPLIED);
        count("balsa.entries.applied.cold", "Entries read from the journal to be applied.", Counter.APPLIED_COLD);
    }

    /** What a node cannot know of a member is left out. */
    private void member(MemberStatus member) {
        Map<String, String> tags = Map.of("member", Integer.toString(member.nodeId()));
        gauge("balsa.member.answers", "", "1 while the member is reachable.", tags, member.answers() ? 1 : 0);
        if (status.role() == RoleName.LEADER) {
            gauge(
                    "balsa.member.disk.full",
                    "",
                    "1 while the member's disk is full.",
                    tags,
                    member.isDiskFull() ? 1 : 0);
        }
        if (member.lag() != MemberStatus.UNKNOWN) {
            gauge("balsa.member.lag", "", "Entries that the member lacks.", tags, member.lag());
        }
        if (member.silentMs() != MemberStatus.UNKNOWN) {
            double seconds = member.silentMs() / MS_PER_SECOND;
            gauge("balsa.member.silence", "seconds", "Time since the last contact with the member.", tags, seconds);
        }
        if (member.roundTripNs() != MemberStatus.UNKNOWN) {
            double seconds = member.roundTripNs() / NS_PER_SECOND;
            String help = "Time that the member takes to acknowledge entries, smoothed.";
            gauge("balsa.member.round.trip", "seconds", help, tags, seconds);
        }
    }

    private void standby() {
        StandbyLag.Reading lag = loop.details.standby();
        if (lag != null) {
            gauge("balsa.learner", "", "1 on a learner, 0 on a voter.", NO_TAGS, lag.isLearner() ? 1 : 0);
            gauge(
                    "balsa.standby.lag.entries",
                    "",
                    "Committed entries that this learner knows that it lacks.",
                    NO_TAGS,
                    lag.entries());
            gauge(
                    "balsa.standby.lag",
                    "seconds",
                    "This learner has every command that was committed longer ago.",
                    NO_TAGS,
                    lag.ms() / MS_PER_SECOND);
            gauge(
                    "balsa.standby.apply.lag",
                    "seconds",
                    "How long the oldest entry that this learner has stored has waited for its state machine.",
                    NO_TAGS,
                    lag.applyMs() / MS_PER_SECOND);
        }
    }

    private void snapshots() {
        count("balsa.snapshots", "Snapshots written.", Counter.SNAPSHOTS);
        count("balsa.snapshots.failed", "Snapshots that could not be written.", Counter.SNAPSHOT_FAILURES);
        count("balsa.snapshots.installed", "Snapshots installed from other members.", Counter.SNAPSHOTS_INSTALLED);
        gauge("balsa.snapshot.index", "", "Last index in the newest snapshot.", NO_TAGS, loop.snapshotIndex());
    }

    private void divergence() {
        NodeStatus.Divergence divergence = status.divergence();
        values.addAll(DivergenceMetrics.gauges(
                divergence.state() == State.FENCED ? 1 : 0, divergence.state() == State.DISPUTED ? 1 : 0));
        values.addAll(DivergenceMetrics.counters(
                counters.get(Counter.DIVERGENCES), counters.get(Counter.DIVERGENCE_REPAIRS)));
        String help = "Last index at which a majority agreed with this state machine.";
        gauge("balsa.divergence.checked.index", "", help, NO_TAGS, divergence.checkedIndex());
    }

    private void disk() {
        values.addAll(StorageMetrics.of(counters));
        count(
                "balsa.queries.forwarded",
                "Queries passed to the leader because of a full disk, a dispute or an overload.",
                Counter.QUERIES_FORWARDED);
    }

    /** Left out where the store does not know it. */
    private void freeSpace() {
        SnapshotSetup disk = loop.parts.router.status.disk;
        if (disk == null) {
            return;
        }
        long free;
        try {
            free = disk.store().freeBytes();
        } catch (IOException e) {
            return;
        }
        if (free != Long.MAX_VALUE) {
            gauge("balsa.disk.free", "bytes", "Free space on the disk of the data directory.", NO_TAGS, free);
            gauge(
                    "balsa.disk.free.limit",
                    "bytes",
                    "Free space below which the disk counts as low.",
                    NO_TAGS,
                    disk.config().minFreeBytes());
        }
    }

    private void scrub() {
        count("balsa.scrub.passes", "Completed passes of the scrub.", NO_TAGS, loop.parts.journal.scrubPasses());
        String help = "Read by the scrub from the journal and the snapshots.";
        values.add(new Metric(
                Metric.Kind.COUNTER, "balsa.scrub.read", "bytes", help, NO_TAGS, loop.parts.journal.scrubbedBytes()));
    }

    private void turns() {
        gauge("balsa.loop.stalled", "", "1 while the loop does not answer.", NO_TAGS, status.isStalled() ? 1 : 0);
        count("balsa.loop.turns", "Turns of the loop.", Counter.TURNS);
        count("balsa.loop.turns.idle", "Turns that found nothing to do.", Counter.IDLE_TURNS);
        double longest = counters.get(Counter.MAX_TURN_NS) / NS_PER_SECOND;
        gauge("balsa.loop.turn.longest", "seconds", "Longest turn since the start.", NO_TAGS, longest);
        double blocked = counters.get(Counter.BLOCKED_NS) / NS_PER_SECOND;
        values.add(new Metric(
                Metric.Kind.COUNTER,
                "balsa.loop.blocked",
                "seconds",
                "Time for which the loop was blocked, usually by the state machine.",
                NO_TAGS,
                blocked));
    }

    private void times() {
        for (Stage stage : Stage.values()) {
            durations.add(new Durations(
                    "balsa.command.stage",
                    "From a caller's call until its command reached a stage on the leader; sampled.",
                    Map.of("stage", name(stage)),
                    loop.parts.stages.latencies().of(stage).copy()));
        }
        durations.add(new Durations(
                "balsa.journal.sync",
                "Syncs of the journal.",
                NO_TAGS,
                loop.parts.stages.latencies().syncs().copy()));
    }

    private void count(String name, String help, Counter counter) {
        count(name, help, NO_TAGS, counters.get(counter));
    }

    private void count(String name, String help, Map<String, String> tags, double value) {
        values.add(new Metric(Metric.Kind.COUNTER, name, "", help, tags, value));
    }

    private void gauge(String name, String unit, String help, Counter counter) {
        gauge(name, unit, help, NO_TAGS, counters.get(counter));
    }

    private void gauge(String name, String unit, String help, Map<String, String> tags, double value) {
        values.add(new Metric(Metric.Kind.GAUGE, name, unit, help, tags, value));
    }

    private static String name(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
