package io.balsa.internal.runtime;

import io.balsa.api.MemberStatus;
import io.balsa.api.NodeStatus;
import io.balsa.api.Reason;
import io.balsa.api.Refusal;
import io.balsa.internal.peer.Refusals;
import io.balsa.internal.request.LoadLimit;
import io.balsa.internal.request.LoopContext;
import io.balsa.internal.snapshot.SnapshotSetup;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.StatusFrames;
import io.balsa.node.Counter;
import java.io.IOException;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Answers {@code StatusRequest}, which needs no hello, no leader and no state machine. A client repeats its request until it has a reply.
 * Requests are rare, so they allocate. Loop thread.
 */
final class StatusAnswers {
    /** How long a reading of the free disk space is used. */
    private static final long DISK_FRESH_NS = 1_000_000_000;
    /** How long requests are left unanswered for a new reading. A node with a hung disk must still report. */
    private static final long DISK_WAIT_NS = 200_000_000;

    private static final long UNKNOWN = Long.MAX_VALUE;

    private final NodeLoop loop;
    private final LoopContext context;
    private final Refusals refusals;
    final @Nullable SnapshotSetup disk;

    /** What the program around the node adds. Must not block. */
    volatile Supplier<? extends Map<String, ?>> added = Map::of;

    /** Null for a group on a host. */
    @Nullable
    StandbyLag standby;

    private volatile long freeBytes = UNKNOWN;
    private volatile boolean isMeasuring;
    private boolean hasMeasured;
    private long measuredAtNs;
    private long answeredInTurn = -1;

    /** @param disk null for a node that keeps no snapshots, which reports no free space */
    StatusAnswers(NodeLoop loop, LoopContext context, Refusals refusals, @Nullable SnapshotSetup disk) {
        this.loop = loop;
        this.context = context;
        this.refusals = refusals;
        this.disk = disk;
    }

    /** Answers at most one request in a turn, so that a flood of them cannot hold up the loop. */
    void onRequest(long link, long nonce) {
        long turn = context.counters().get(Counter.TURNS);
        if (turn == answeredInTurn) {
            return;
        }
        Reason refusal = context.authorizer().refusalOfStatus(link);
        if (refusal == null && waitsForDisk()) {
            return;
        }
        answeredInTurn = turn;
        Map<String, ?> values = refusal == null ? values() : Map.of(StatusFrames.REFUSED, StatusValues.word(refusal));
        ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
        int length = StatusFrames.writeReply(frame, context.raft().envelope(), nonce, values);
        if (length <= context.transport().maxFrameLength()) {
            context.transport().reply(link, frame, 0, length);
        }
    }

    boolean isRejected() {
        return refusals.refusedBy() != null;
    }

    /** Measures the free space unless that is fresh. @return whether a request is to be left unanswered meanwhile */
    boolean waitsForDisk() {
        SnapshotSetup setup = disk;
        long nowNs = context.clock().nowNs();
        if (setup != null && !isMeasuring && (!hasMeasured || nowNs - measuredAtNs >= DISK_FRESH_NS)) {
            hasMeasured = true;
            isMeasuring = true;
            measuredAtNs = nowNs;
            setup.elsewhere().execute(() -> measure(setup));
        }
        return isMeasuring && nowNs - measuredAtNs < DISK_WAIT_NS;
    }

    /** On a thread that may block. */
    private void measure(SnapshotSetup setup) {
        try {
            freeBytes = setup.store().freeBytes();
        } catch (IOException e) {
            freeBytes = UNKNOWN;
        } finally {
            isMeasuring = false;
        }
    }

    Map<String, Object> values() {
        NodeStatus status = loop.status();
        Envelope envelope = context.raft().envelope();
        Map<String, Object> values = StatusValues.of(status, loop.snapshotIndex());
        values.put(StatusFrames.KIND, StatusFrames.NODE);
        values.put("cluster_name", envelope.clusterName());
        values.put("group_id", envelope.groupId());
        addAwaited(values);
        loop.parts.router.histories.addTo(values);
        values.put("clock_ms", context.clock().wallMs());
        values.put("refused_by_members", StatusValues.word(refusals.refusedBy()));
        for (MemberStatus member : status.members()) {
            Refusal refusal = refusals.of(member.nodeId());
            if (refusal != null) {
                values.put("member" + member.nodeId() + "_refused", StatusValues.word(refusal));
            }
        }
        long free = freeBytes;
        if (disk != null && free != UNKNOWN) {
            values.put("disk_free", free);
            values.put("disk_free_limit", disk.config().minFreeBytes());
        }
        values.putAll(context.transport().statusValues());
        values.putAll(added.get());
        StatusValues.addStandby(values, standby);
        StatusValues.addPlainText(values, status.security());
        CodeGauges code = new CodeGauges();
        code.add(loop);
        code.putInto(values);
        StateGauges gauges = new StateGauges();
        gauges.add(loop);
        gauges.putInto(values);
        StatusValues.addStorage(values, context.counters());
        addLoad(values, status.nodeId());
        loop.parts.stages.putInto(values);
        for (Counter counter : Counter.values()) {
            values.putIfAbsent(StatusValues.word(counter), context.counters().get(counter));
        }
        return values;
    }

    /** The members that this node waits for, or that wait for it. */
    private void addAwaited(Map<String, Object> values) {
        int chosen = loop.divergence().resolution.awaitedMember();
        if (chosen != 0) {
            values.put(StatusFrames.AWAITS_STATE_OF, chosen);
        }
        if (loop.divergence().withholdsSnapshots()) {
            values.put(
                    StatusFrames.AWAITING_WITNESS,
                    loop.divergence().awaitingWitness().stream()
                            .map(String::valueOf)
                            .collect(Collectors.joining(", ")));
        }
        String founders = context.raft().members().awaitedFounders().stream()
                .map(founder -> Integer.toString(founder.id()))
                .collect(Collectors.joining(", "));
        if (!founders.isEmpty()) {
            values.put(StatusFrames.AWAITS_FOUNDERS, founders);
        }
    }

    /** Of the disk and of the state machine. */
    private void addLoad(Map<String, Object> values, int nodeId) {
        StatusValues.addSyncTime(values, context.raft().members().replication().syncNs(nodeId), context.raftConfig());
        if (loop.recentLoad != null) {
            LoadLimit load = loop.load();
            loop.recentLoad.onTimers(load.timers.totalNs(), load.timers.behindMs());
            loop.recentLoad.putInto(values, context.clock().nowNs(), load.busyNs(), load.refusals());
        }
    }
}
