package io.balsa.simulator.check;

import io.balsa.api.Member;
import java.util.List;

/**
 * 10: what a leader commits is durable on a majority of the voters in force, of both halves when joint. Its own disk counts like any
 * other; another member only when it said so in the leader's term, whatever its disk holds.
 */
final class DurableQuorum extends Checker {
    DurableQuorum(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onTurn(NodeView node) {
        if (node.now().isLeader() && node.now().commit() != node.before().commit()) {
            requireQuorum(node);
        }
    }

    @Override
    void onTurnEnd(NodeView node) {
        if (node.hasCountedBeforeSteppingDown()) {
            cluster.judgements.reach("a leader commits and steps down in one round");
            requireQuorum(node);
        }
    }

    private void requireQuorum(NodeView node) {
        long commit = node.now().commit();
        requireMajority(node, node.membershipBefore().voters(), commit);
        if (node.membershipBefore().isJoint()) {
            requireMajority(node, node.membershipBefore().outgoing(), commit);
        }
    }

    private void requireMajority(NodeView leader, List<Member> voters, long index) {
        long term = leader.termAt(index);
        int have = 0;
        int intact = 0;
        for (int i = 0; i < voters.size(); i++) {
            int id = voters.get(i).id();
            Terms durable = cluster.node(id).journal().durable().log();
            // A node that lost the entry to damage still votes as if it had it.
            boolean isStored = durable.termAt(index) == term || cluster.node(id).hasFloorFor(index, term);
            // A leader cannot know that a directory was lost after its acknowledgement.
            boolean wasStored = cluster.node(id).heldBeforeWipe(index, term);
            have += (isStored || wasStored) && hasToldOf(leader, id, index) ? 1 : 0;
            intact += durable.termAt(index) == term && hasToldOf(leader, id, index) ? 1 : 0;
        }
        count.judgeUnless(2 * intact <= voters.size() && 2 * have > voters.size());
        require(2 * have > voters.size(), leader, "commits %d, which is durable on %d voters only", index, have);
    }

    private boolean hasToldOf(NodeView leader, int voter, long index) {
        NodeView.Seen leading = leader.now().isLeader() ? leader.now() : leader.before();
        return voter == leader.id() || cluster.acknowledgements().of(voter, leading.term()) >= index;
    }
}
