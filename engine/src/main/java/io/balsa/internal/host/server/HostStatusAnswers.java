package io.balsa.internal.host.server;

import io.balsa.api.Membership;
import io.balsa.internal.core.RaftView;
import io.balsa.internal.host.HostReport;
import io.balsa.internal.host.HostValues;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.runtime.CodeGauges;
import io.balsa.internal.runtime.LoopView;
import io.balsa.internal.runtime.StatusValues;
import io.balsa.internal.wire.StatusFrames;
import io.balsa.node.Counter;
import io.balsa.spi.Transport;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/** Answers status requests, which need no leader and wake no group. A client repeats its request until it has a reply. Shard thread. */
final class HostStatusAnswers {
    /** A report visits every replica. It is reused for this many times what it took, so that clients cannot keep the shard busy. */
    private static final int REUSE_FACTOR = 20;

    private final ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
    private final Shard shard;
    private @Nullable HostReport recent;
    private long staleAtNs;

    HostStatusAnswers(Shard shard) {
        this.shard = shard;
    }

    /** A {@code StatusRequest}. Every role may ask, but not a removed host. */
    void onRequest(long link, long nonce, int groupId) {
        LoopView loop = shard.catalogueLoop();
        if (loop != null && groupId == 0 && shard.security.mayRead(link) && loop.waitsForDisk()) {
            recent = null;
        } else if (loop != null) {
            Map<String, String> values = shard.security.mayRead(link)
                    ? (groupId == 0 ? HostValues.of(recentReport(loop)) : valuesOf(shard.find(groupId)))
                    : Map.of(StatusFrames.REFUSED, "removed_member");
            reply(link, StatusFrames.writeReply(frame, loop.raft().envelope(), nonce, values));
        }
    }

    /** Only the kind, unless the replica runs. */
    private static Map<String, String> valuesOf(@Nullable Replica replica) {
        Map<String, String> values = new LinkedHashMap<>();
        values.put(StatusFrames.KIND, StatusFrames.REPLICA);
        if (replica != null && !replica.hasEnded() && replica.loop() instanceof LoopView loop) {
            CodeGauges code = new CodeGauges();
            code.add(loop);
            code.putInto(values);
        }
        return values;
    }

    private void reply(long link, int length) {
        Transport transport = shard.setup.transport();
        if (length <= transport.maxFrameLength()) {
            transport.reply(link, frame, 0, length);
        }
    }

    private HostReport recentReport(LoopView loop) {
        long beganNs = shard.nowNs();
        if (recent == null || beganNs - staleAtNs >= 0) {
            recent = report(loop);
            staleAtNs = beganNs + REUSE_FACTOR * (shard.nowNs() - beganNs);
        }
        return recent;
    }

    /** @param loop of the catalogue's replica */
    private HostReport report(LoopView loop) {
        RaftView raft = loop.raft();
        HostSummary now = shard.summarize();
        Membership hosts = raft.membership();
        Catalogue catalogue = shard.catalogue;
        return new HostReport(
                shard.hosts.self(),
                new HostReport.CatalogueView(
                        raft.leaderId(),
                        raft.members().configurationIndex(),
                        hosts.all(),
                        now.groups(),
                        catalogue.drained(),
                        catalogue.successors()),
                now.replicas(),
                now.asleep(),
                HostReport.Groups.of(now.leaders(), now.someLeaders()),
                HostReport.Groups.of(now.moving(), now.someMoving()),
                HostReport.Groups.of(now.leaderless()),
                HostReport.Groups.of(now.blocked()),
                HostReport.Groups.of(now.stopped()),
                now.hostsDown(),
                now.totals().commands(),
                HostReport.Tls.of(shard.setup.transport().security()),
                shard.snapshots,
                furtherValues(loop, now));
    }

    private Map<String, String> furtherValues(LoopView loop, HostSummary now) {
        Map<String, String> values = new LinkedHashMap<>();
        loop.statusValues().forEach((name, value) -> values.put(name, String.valueOf(value)));
        now.storage().putInto(values);
        StatusValues.addSyncTime(values, shard.disk.syncs.observedNs(), shard.groupConfig);
        now.gauges().putInto(values);
        now.gauges().code().putInto(values);
        if (loop.clusterVersion() < now.gauges().code().clusterVersion()) {
            values.put(CodeGauges.CLUSTER_VERSION, Integer.toString(loop.clusterVersion()));
        }
        HostReport.Groups.of(shard.groupsHoldingVersion()).putInto(values, HostValues.HOLDING_VERSION);
        nameUnhealthyGroups(values);
        addLoad(values);
        // Tools would take it for balsa.cluster.group-id.
        values.remove("group_id");
        // Unlimited in length; the report names a few.
        values.remove("raft_plain_text_clients");
        HostReport.Groups.of(shard.readmission.waitingGroups()).putInto(values, HostValues.READMITTING);
        String failedJoin = shard.failedJoins.reason();
        if (failedJoin != null) {
            values.put(HostValues.REFUSES_REPLICAS, failedJoin);
        }
        return values;
    }

    private void addLoad(Map<String, String> values) {
        shard.groupLoads.putInto(values, shard.hosts.nowNs());
        long most = 0;
        for (Replica replica : shard.replicas()) {
            long refusals = shard.groupLoads.recentRefusals(replica.spec.id());
            if (refusals > most) {
                most = refusals;
                values.put(HostValues.MOST_REFUSED, replica.spec.name());
            }
        }
    }

    /** The catalogue's own state is among the other values. */
    private void nameUnhealthyGroups(Map<String, String> values) {
        List<String> fenced = new ArrayList<>();
        List<String> disputed = new ArrayList<>();
        List<String> awaitingWitness = new ArrayList<>();
        List<String> timeAhead = new ArrayList<>();
        for (Replica replica : shard.replicas()) {
            LoopView loop = replica.loop();
            if (loop == null || replica.hasEnded() || replica.isCatalogue()) {
                continue;
            }
            switch (loop.divergence().state()) {
                case FENCED -> fenced.add(replica.spec.name());
                case DISPUTED -> disputed.add(replica.spec.name());
                default -> {}
            }
            if (loop.divergence().withholdsSnapshots()) {
                awaitingWitness.add(replica.spec.name());
            }
            if (replica.leads() && loop.counters().get(Counter.CLUSTER_TIME_AHEAD_MS) > 0) {
                timeAhead.add(replica.spec.name());
            }
        }
        HostReport.Groups.of(fenced).putInto(values, HostReport.FENCED);
        HostReport.Groups.of(disputed).putInto(values, HostReport.DISPUTED);
        HostReport.Groups.of(awaitingWitness).putInto(values, HostReport.AWAITING_WITNESS);
        HostReport.Groups.of(timeAhead).putInto(values, HostReport.TIME_AHEAD);
    }
}
