package io.balsa.api;

import org.jspecify.annotations.Nullable;

/**
 * Hooks for an embedder. Called on a virtual thread of their own, in order, never on the loop: a slow listener delays only
 * the listeners.
 */
public interface RaftListener {
    /** This node's part changed. */
    default void onRole(RoleName role, long term) {}

    /** A leader of the term became known; 0 when none is known any more. */
    default void onLeader(int leaderId, long term) {}

    /** A configuration took effect here. */
    default void onMembership(Membership membership) {}

    /** A member is heard, for the first time or again; or it has not answered for some election timeouts. */
    default void onMember(int nodeId, boolean answers) {}

    /** This node hears a member, and does not listen to it. Told once, until the member is listened to again. */
    default void onRefused(int nodeId, Refusal why) {}

    /**
     * A member does not listen to this node, which takes no part in elections until somebody does what the log says. Told once after
     * each start; {@code nodeId} is 0 when that is known from an earlier one.
     */
    default void onRefusedBy(int nodeId, Refusal why) {}

    /**
     * A node has the same cluster name, but its log began with another bootstrap or backup. Neither node listens to the other. Reported as
     * {@link #onRefused} is; by default through that, with {@link Refusal#OTHER_CLUSTER}.
     */
    default void onOtherHistory(int nodeId) {
        onRefused(nodeId, Refusal.OTHER_CLUSTER);
    }

    /**
     * This node is empty and its file makes it a voter, but another member of that file belongs to a cluster that does not list this node.
     * It founds no cluster, and waits to be added to that one. Reported once after each start; by default through {@link #onRefusedBy}, with
     * {@link Refusal#NO_MEMBER}.
     */
    default void onNotListed(int nodeId) {
        onRefusedBy(nodeId, Refusal.NO_MEMBER);
    }

    /**
     * The state machine is more than a second behind what is committed: after a start it replays the log, or the node was away
     * and gets what it missed. Reads here may be old, or wait. Told once, until {@link #onCaughtUp}.
     */
    default void onCatchingUp(long appliedIndex, long committedIndex) {}

    /** The state machine has caught up again. */
    default void onCaughtUp(long appliedIndex) {}

    /** This node's clock, or the cluster time, is wrong, or right again. {@link ClockEvent} says what {@code ms} means. */
    default void onClock(ClockEvent event, long ms) {}

    /** The node has stopped: by {@code close} when {@code cause} is null, else because of it. */
    default void onStopped(@Nullable Throwable cause) {}
}
