package io.balsa.admin;

import io.balsa.RaftNode;
import io.balsa.api.MemberStatus;
import io.balsa.api.NodeStatus;
import io.balsa.internal.runtime.StatusDetails;
import io.balsa.node.Counter;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Whether a node lives, and whether it is ready for clients. Any thread. */
final class NodeHealth implements Health {
    private final RaftNode node;

    NodeHealth(RaftNode node) {
        this.node = node;
    }

    /** A node without a leader lives: a restart would only make it worse. */
    @Override
    public @Nullable String whyNotLive() {
        if (node.isStopped()) {
            return "the node has stopped";
        }
        // Each call waits a second, and one such pause is no reason for a restart.
        NodeStatus status = node.status();
        return status.isStalled() && node.status().isStalled()
                ? "the node's event loop is stalled by the state machine or an overloaded machine; its log has the"
                        + " stack trace"
                : null;
    }

    @Override
    public @Nullable String whyNotReady() {
        String dead = whyNotLive();
        if (dead != null) {
            return dead;
        }
        NodeStatus status = node.status();
        if (node.statusDetails().isRejected()) {
            return "the other members reject this node; see its log for the cause";
        }
        if (status.divergence().state() == NodeStatus.Divergence.State.FENCED) {
            return "the node's state differs from the majority's, and is being replaced; see its log";
        }
        if (node.statusDetails().gauges().code().isOutdated()) {
            return "the state machine is too old for the log; upgrade this node";
        }
        if (node.counters().get(Counter.MISSING_STATE_INDEX) > 0) {
            return "the node has lost its state, and waits for a snapshot from another member";
        }
        if (status.leaderId() == 0) {
            return "there is no leader, or this node cannot reach it";
        }
        return whyNotInMajority(node.statusDetails(), status);
    }

    private static @Nullable String whyNotInMajority(StatusDetails details, NodeStatus status) {
        String catchingUp = details.isCatchingUp() ? "the node is catching up: " + progress(status) : null;
        return switch (details.obstacle()) {
            case NONE -> catchingUp;
            case STOPPING -> "the node is shutting down";
            case DISK_FULL -> "the node's disk is full";
            case DISK_HUNG -> "a sync of the node's disk hangs";
            case NO_VOTE -> "the node may not vote until the other members have accepted it";
            case UNHEARD -> "the leader does not hear this node; check the network from this node to the leader";
            case ENTRY_TOO_LONG -> "the node cannot store the next entry; its log names the limits to raise";
            case STREAM_STUCK ->
                "the node gets the leader's heartbeats, but not the next entry; check the logs of both, and the"
                        + " network";
            case CUT_OFF ->
                "the node does not hear a voter that the leader hears; check the network between the followers";
            case LAGGING ->
                Objects.requireNonNullElse(
                        catchingUp,
                        "the node has not acknowledged what the others committed; check its disk and network");
            case NOT_CAUGHT_UP -> Objects.requireNonNullElse(catchingUp, "the node is catching up with a new leader");
        };
    }

    /** Its own commit index ends with its log, which may be far shorter than the leader's. */
    private static String progress(NodeStatus status) {
        long lag = status.members().stream()
                .filter(member -> member.nodeId() == status.nodeId())
                .mapToLong(MemberStatus::lag)
                .findAny()
                .orElse(status.commitIndex() - status.appliedIndex());
        return lag > 0
                ? status.appliedIndex() + " of " + (status.appliedIndex() + lag) + " entries are applied"
                : "it waits for the first commit of the leader";
    }
}
