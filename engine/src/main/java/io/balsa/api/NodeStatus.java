package io.balsa.api;

import java.util.List;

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
        List<MemberStatus> members) {
    public NodeStatus {
        peers = List.copyOf(peers);
        members = List.copyOf(members);
    }

    /** A status with an empty {@link #members} list. */
    public NodeStatus(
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
            List<PeerStatus> peers) {
        this(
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
                List.of());
    }
}
