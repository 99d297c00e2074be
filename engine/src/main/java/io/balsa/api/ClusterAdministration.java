package io.balsa.api;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Requests that manage the cluster itself: its members, its leader, its time and its upgrades. One part of {@link ReplicatedStateMachine}.
 * Thread safe.
 */
public interface ClusterAdministration {
    /** As {@link #members(Duration)}, with a timeout of 5 seconds. */
    default CompletableFuture<ClusterOutcome> members() {
        return members(Duration.ofSeconds(5));
    }

    /**
     * Fetches the membership from the leader. A {@link MembershipChange} is based on the index in the answer.
     *
     * @return completed with the outcome, never exceptionally, like the futures of the other administrative requests
     */
    CompletableFuture<ClusterOutcome> members(Duration timeout);

    /** As {@link #changeMembers(MembershipChange, Duration)}, with a timeout of an hour, because a new member may take long to catch up. */
    default CompletableFuture<ClusterOutcome> changeMembers(MembershipChange change) {
        return changeMembers(change, Duration.ofHours(1));
    }

    /**
     * Adds, removes, promotes or demotes members, or changes their addresses. New members must already be running. They receive the log before they vote.
     *
     * @param timeout after it the outcome is unknown, but the change continues
     * @throws IllegalArgumentException when an address is not {@code host:port}
     */
    CompletableFuture<ClusterOutcome> changeMembers(MembershipChange change, Duration timeout);

    /** As {@link #transferLeadership(int, Duration)}, with a timeout of 30 seconds. */
    default CompletableFuture<ClusterOutcome> transferLeadership(int nodeId) {
        return transferLeadership(nodeId, Duration.ofSeconds(30));
    }

    /**
     * Transfers leadership to another member. Commands wait during the transfer. If the target does not become leader within an election
     * timeout, the current leader continues.
     *
     * @param nodeId the target; 0 for the member with the highest priority and the longest log
     */
    CompletableFuture<ClusterOutcome> transferLeadership(int nodeId, Duration timeout);

    /** As {@link #readmit(int, Duration)}, with a timeout of an hour, because the member may take long to catch up. */
    default CompletableFuture<ClusterOutcome> readmit(int nodeId) {
        return readmit(nodeId, Duration.ofHours(1));
    }

    /**
     * Readmits a member whose data directory is empty or an older copy. Its node must be running, and the other members must form a
     * majority. From then on they reject its earlier data directories. Completes when the member has caught up and may vote. Has no effect
     * for the leader itself.
     *
     * @param timeout after it the outcome is unknown; repeat the request then
     */
    CompletableFuture<ClusterOutcome> readmit(int nodeId, Duration timeout);

    /**
     * Sets a cluster time that is in the future back to the majority's clock. Sessions keep their remaining time. State machines are
     * notified by {@link StateMachine#onTimeReset}.
     *
     * @param keepDeadlines false: each timer keeps its remaining time; true: it keeps its absolute deadline, so that none fires earlier
     *     than requested
     * @param timeout after it the outcome is unknown. Repeating the request is safe: it is refused once the time is correct
     */
    CompletableFuture<ClusterOutcome> resetClusterTime(boolean keepDeadlines, Duration timeout);

    /**
     * Keeps a newer schema or {@linkplain StateMachine#highestVersion version} from coming into force, so that upgraded members can still be
     * rolled back. The hold is replicated, and lasts until {@link #releaseUpgrade}. It needs the role {@code operate}.
     *
     * @param timeout after it the outcome is unknown. Repeating the request is safe
     */
    CompletableFuture<ClusterOutcome> holdUpgrade(Duration timeout);

    /** Ends {@link #holdUpgrade}. The newer schema and version come into force as soon as the members have them. */
    CompletableFuture<ClusterOutcome> releaseUpgrade(Duration timeout);
}
