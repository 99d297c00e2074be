package io.balsa.api;

import org.jspecify.annotations.Nullable;

/**
 * Receives the events of a node. Called in order on a dedicated virtual thread, never on the event loop: a slow listener delays only later
 * events.
 */
public interface RaftListener {
    /** This node's role changed. */
    default void onRole(RoleName role, long term) {}

    /** The leader of the term became known; {@code leaderId} is 0 when no leader is known any more. */
    default void onLeader(int leaderId, long term) {}

    /** A membership took effect on this node. */
    default void onMembership(Membership membership) {}

    /** A member responded, for the first time or again; or it has not responded for several election timeouts. */
    default void onMember(int nodeId, boolean answers) {}

    /** This node rejects the messages of a member. Reported once, until the member is accepted again. */
    default void onRefused(int nodeId, Refusal why) {}

    /**
     * A member rejects this node's messages. This node takes no part in elections until an operator follows the advice in its log output.
     * Reported once after each start; {@code nodeId} is 0 if the rejection is known from an earlier run.
     */
    default void onRefusedBy(int nodeId, Refusal why) {}

    /**
     * A node has the same cluster name, but its log comes from another bootstrap or backup. The two nodes reject each other's messages.
     * Reported as often as {@link #onRefused}, which the default calls with {@link Refusal#OTHER_CLUSTER}.
     */
    default void onOtherHistory(int nodeId) {
        onRefused(nodeId, Refusal.OTHER_CLUSTER);
    }

    /**
     * This node has no data and its configuration file makes it a voter, but another member in that file belongs to a cluster that does not
     * list this node. It does not bootstrap a cluster, and waits to be added to that one. Reported once after each start. The default calls
     * {@link #onRefusedBy} with {@link Refusal#NO_MEMBER}.
     */
    default void onNotListed(int nodeId) {
        onRefusedBy(nodeId, Refusal.NO_MEMBER);
    }

    /**
     * The state machine is more than {@code balsa.raft.max-apply-lag} behind the commit index, because it replays the log after a start or catches
     * up after an outage. Reads on this node may be stale or delayed. Reported once, until {@link #onCaughtUp}.
     */
    default void onCatchingUp(long appliedIndex, long committedIndex) {}

    /** The state machine has caught up again. */
    default void onCaughtUp(long appliedIndex) {}

    /** This node's clock, or the cluster time, became wrong or is correct again. {@link ClockEvent} says what {@code ms} means. */
    default void onClock(ClockEvent event, long ms) {}

    /** This node's state machine has diverged from the other members', or that is resolved. Reported whenever the state changes. */
    default void onDivergence(NodeStatus.Divergence divergence) {}

    /** The node has stopped. {@code cause} is the failure, or null after {@code close}. */
    default void onStopped(@Nullable Throwable cause) {}
}
