package io.balsa.api;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A consistent view of one node, taken between two iterations of its event loop.
 *
 * @param nodeId id of the node
 * @param role its Raft role
 * @param term current term
 * @param votedFor the node it voted for in this term; 0 for none
 * @param leaderId the leader of this term; 0 if unknown
 * @param firstIndex first index still in its log
 * @param lastIndex last index in its log
 * @param durableIndex last index that is durable here
 * @param commitIndex last index known to be committed
 * @param appliedIndex last index applied by its state machine
 * @param durability its durability level: {@code fsync}, {@code page-cache}, or the name that another journal uses
 * @param membership the current membership
 * @param peers on the leader, the replication progress of the other members, ordered by id; otherwise empty
 * @param members the health of every member, including this node, as far as it is known here
 * @param security which of its links are not protected by TLS, and what it refused
 * @param divergence whether its state machine agrees with those of the other members
 * @param isStalled whether the event loop did not answer within a second, usually because the state machine blocks it. The other
 *     components are then the last ones known, and may be out of date
 */
public record NodeStatus(
        int nodeId,
        RoleName role,
        long term,
        int votedFor,
        int leaderId,
        long firstIndex,
        long lastIndex,
        long durableIndex,
        long commitIndex,
        long appliedIndex,
        String durability,
        Membership membership,
        List<PeerStatus> peers,
        List<MemberStatus> members,
        Security security,
        Divergence divergence,
        boolean isStalled) {
    /**
     * The result of comparing this node's state machine with those of the other members.
     *
     * @param state the latest verdict
     * @param fromIndex first index of the entries in which the state machine diverged; 0 with {@link State#NONE}
     * @param toIndex last index of those entries; 0 with {@link State#NONE}
     * @param checkedIndex last index at which a majority was seen to agree with this node; 0 for none
     */
    public record Divergence(State state, long fromIndex, long toIndex, long checkedIndex) {
        /** Nothing was compared. */
        public static final Divergence NONE = new Divergence(State.NONE, 0, 0, 0);

        /** How a node stands. */
        public enum State {
            /** No difference is known, or the majority agrees with this node. */
            NONE,
            /** This node differs from another member, and no majority agrees with either. Only the leader's side answers. */
            DISPUTED,
            /** A majority differs from this node. It stores entries and votes, but applies nothing, answers no queries and does not lead. */
            FENCED,
            /** It was fenced, has taken over the leader's state or one that an operator chose, and serves again. */
            REPAIRED
        }
    }

    /**
     * The state of transport security on a node or host. Counts start at 0 with the process.
     *
     * @param mode the value of {@code balsa.security.mode} in effect: {@code off}, {@code prefer} or {@code require}
     * @param plainTextMembers ids of the members that exchange plain text with this one, in either direction; empty with {@code off}
     * @param plainTextClients addresses of the clients that are connected in plain text; empty with {@code off}
     * @param mismatchedFrames frames dropped because their envelope disagreed with the sender's certificate
     * @param plainTextFrames plain-text frames dropped because TLS is required
     * @param failedHandshakes failed TLS handshakes by cause, such as {@code expired}; causes are in lower case, from a fixed set
     */
    public record Security(
            String mode,
            List<Integer> plainTextMembers,
            List<String> plainTextClients,
            long mismatchedFrames,
            long plainTextFrames,
            Map<String, Long> failedHandshakes) {
        /** TLS is not in use. */
        public static final Security OFF = new Security("off", List.of(), List.of(), 0, 0, Map.of());

        public Security {
            plainTextMembers = List.copyOf(plainTextMembers);
            plainTextClients = List.copyOf(plainTextClients);
            failedHandshakes = Collections.unmodifiableMap(new TreeMap<>(failedHandshakes));
        }
    }

    public NodeStatus {
        peers = List.copyOf(peers);
        members = List.copyOf(members);
    }

    /**
     * A copy that is marked as stalled.
     *
     * @hidden Internal, not part of the API.
     */
    public NodeStatus asStalled() {
        return new NodeStatus(
                nodeId,
                role,
                term,
                votedFor,
                leaderId,
                firstIndex,
                lastIndex,
                durableIndex,
                commitIndex,
                appliedIndex,
                durability,
                membership,
                peers,
                members,
                security,
                divergence,
                true);
    }
}
