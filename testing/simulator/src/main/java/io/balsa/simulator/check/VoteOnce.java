package io.balsa.simulator.check;

import io.balsa.simulator.frame.SentFrame;
import org.agrona.collections.Object2LongHashMap;

/** 2: per node and term at most one grantee, across crashes. */
final class VoteOnce extends Checker {
    VoteOnce(ClusterView cluster) {
        super(cluster);
    }

    private static final int NOBODY = 0;

    /** Whom a node told somebody that it votes for, by node and term. A readmitted node is another voter, see {@link LivesApart}. */
    private final Object2LongHashMap<Life> told = new Object2LongHashMap<>(NOBODY);

    @Override
    void onVote(NodeView node, long term, int votedFor) {
        WrittenLog.State written = node.journal().written();
        if (term == written.term() && written.vote() != NOBODY) {
            count.judge();
        }
        boolean isSame = term != written.term() || written.vote() == NOBODY || written.vote() == votedFor;
        require(isSame, node, "votes for node %d, and did for node %d in that term", votedFor, written.vote());
    }

    /** Memory and disk agree: a vote that is forgotten is given again. */
    @Override
    void onTurn(NodeView node) {
        WrittenLog.State written = node.journal().written();
        boolean isKept = node.now().votedFor() == written.vote() && node.now().term() == written.term();
        require(
                isKept,
                node,
                "holds a vote for node %d, and wrote one for node %d",
                node.now().votedFor(),
                written.vote());
    }

    @Override
    void onSent(NodeView node, SentFrame frame) {
        if (frame.grantsVote()) {
            tell(node, frame.term(), frame.receiver());
        } else if (frame.requestsVote()) {
            tell(node, frame.term(), node.id());
        }
    }

    private void tell(NodeView node, long term, int grantee) {
        count.judge();
        long before = told.put(new Life(node.id(), node.generation(), term), grantee);
        require(
                before == NOBODY || before == grantee,
                node,
                "gave its vote to node %d and to node %d",
                before,
                grantee);
    }
}
