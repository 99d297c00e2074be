package io.balsa.simulator.check;

import io.balsa.simulator.Node;
import io.balsa.simulator.frame.SentFrame;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * 21: a node that has promised a lease helps to elect no other leader until the promise ends by its own clock, whatever hints it gets. Only a
 * handover releases it. {@link FreshReads} covers the promises of an earlier process.
 */
final class VotesWithheld extends Checker {
    private final Int2ObjectHashMap<Voter> voters = new Int2ObjectHashMap<>();

    private static final class Voter {
        // The newest append that it has taken.
        long term;
        long requestId;
        long takenAtNs;
        /** 0 before its first promise. */
        long promisedInTerm;

        long promisedUntilNs;
        /** The highest term for which a successor has asked for its vote. */
        long handoverTerm;
    }

    VotesWithheld(ClusterView cluster) {
        super(cluster);
    }

    /** A view that a test has made by hand has no node. */
    private static long clockOf(NodeView view) {
        return view.node() instanceof Node node ? node.monotonicNs() : 0;
    }

    @Override
    void onEnd(NodeView node) {
        voters.remove(node.id());
    }

    @Override
    void onTaken(NodeView node, SentFrame frame) {
        Voter voter = voters.computeIfAbsent(node.id(), _ -> new Voter());
        if (frame.isFromSuccessor()) {
            voter.handoverTerm = Math.max(voter.handoverTerm, frame.term());
        } else if (frame.isAppend()
                && (frame.term() > voter.term || (frame.term() == voter.term && frame.requestId() > voter.requestId))) {
            voter.term = frame.term();
            voter.requestId = frame.requestId();
            voter.takenAtNs = clockOf(node);
        }
    }

    @Override
    void onSent(NodeView node, SentFrame frame) {
        Voter voter = voters.get(node.id());
        if (voter == null) {
            return;
        }
        if (frame.votesWithheldNs() > 0 && frame.term() == voter.term && frame.requestId() == voter.requestId) {
            voter.promisedInTerm = voter.term;
            voter.promisedUntilNs = voter.takenAtNs + frame.votesWithheldNs();
        } else if (voter.promisedInTerm > 0
                && (frame.grantsVote() || frame.requestsVote())
                && frame.term() > voter.promisedInTerm) {
            boolean isReleased = frame.isFromSuccessor() || (frame.grantsVote() && frame.term() <= voter.handoverTerm);
            count.judgeUnless(isReleased);
            long leftNs = voter.promisedUntilNs - clockOf(node);
            require(
                    isReleased || leftNs <= 0,
                    node,
                    "votes in term %d, %d ns before its promise ends",
                    frame.term(),
                    leftNs);
        }
    }
}
