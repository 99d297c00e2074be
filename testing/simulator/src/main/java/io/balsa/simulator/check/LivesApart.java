package io.balsa.simulator.check;

import io.balsa.api.Member;
import io.balsa.api.PeerStatus;
import io.balsa.internal.core.Raft;
import io.balsa.simulator.Node;
import io.balsa.simulator.frame.SentFrame;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * 28: a readmitted member is another voter than its lives before. A leader counts only what the generation that its configuration names has
 * acknowledged. A new generation is never in a term before its readmission, and votes only with a log that has that.
 */
final class LivesApart extends Checker {
    /** Highest index that each readmitted life acknowledged. */
    private final Map<Life, Long> acknowledged = new LinkedHashMap<>();
    /** The lowest term whose leader knew each generation to be committed, which a deposed one may learn last. The term of the key is 0. */
    private final Map<Life, Long> committedIn = new LinkedHashMap<>();

    LivesApart(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onSent(NodeView node, SentFrame frame) {
        if (frame.isAcknowledgement() && node.generation() > 0) {
            acknowledged.merge(new Life(node.id(), node.generation(), frame.term()), frame.matchIndex(), Math::max);
        }
    }

    @Override
    void onTurnEnd(NodeView view) {
        Node node = view.node();
        Raft raft = node == null ? null : node.raft();
        if (raft == null) {
            return;
        }
        if (view.generation() > 0) {
            requireBegun(view, raft);
        }
        if (view.now().isLeader() && hasReadmitted(view)) {
            raft.peers().forEach(peer -> requireOwnWord(view, peer));
            noteCommitted(view, raft);
        }
    }

    private static boolean hasReadmitted(NodeView leader) {
        for (Member member : leader.membership().all()) {
            if (leader.generationOf(member.id()) > 0) {
                return true;
            }
        }
        return false;
    }

    private void requireBegun(NodeView node, Raft raft) {
        count.judge();
        int generation = node.generation();
        long since = committedIn.getOrDefault(new Life(node.id(), generation, 0), Long.MAX_VALUE);
        require(
                since < Long.MAX_VALUE,
                node,
                "has generation %d in term %d before that is committed",
                generation,
                raft.term());
        require(raft.term() >= since, node, "is in term %d, and was readmitted in term %d", raft.term(), since);
        int logged = node.generationOf(node.id());
        // While a log is rebuilt its floor decides, see RepairKeepsPromises.
        boolean mayVote = raft.candidacy().mayVote() && raft.repair().floor() == null;
        // A configuration names no generation of a member that it removed, and counts no vote of it.
        boolean isRemoved = raft.membership().find(node.id()) == null;
        if (logged != generation && raft.candidacy().mayVote() && (!mayVote || isRemoved)) {
            count.exempt();
        }
        require(
                !mayVote || logged == generation || isRemoved,
                node,
                "may vote in generation %d, its log names %d",
                generation,
                logged);
    }

    private void requireOwnWord(NodeView leader, PeerStatus peer) {
        int generation = leader.generationOf(peer.nodeId());
        if (generation > 0) {
            count.judge();
        }
        long told = acknowledged.getOrDefault(
                new Life(peer.nodeId(), generation, leader.now().term()), 0L);
        require(
                generation == 0 || peer.matchIndex() <= told,
                leader,
                "counts index %d for node %d, whose new incarnation did not acknowledge it",
                peer.matchIndex(),
                peer.nodeId());
    }

    private void noteCommitted(NodeView leader, Raft raft) {
        if (raft.members().configurationIndex() <= raft.commitIndex()) {
            for (Member member : raft.membership().all()) {
                committedIn.merge(new Life(member.id(), leader.generationOf(member.id()), 0), raft.term(), Math::min);
            }
        }
    }
}
