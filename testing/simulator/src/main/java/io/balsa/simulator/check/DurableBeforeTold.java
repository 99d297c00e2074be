package io.balsa.simulator.check;

import io.balsa.simulator.frame.SentFrame;
import org.agrona.collections.Long2LongHashMap;

/** 3: term and vote are durable before any message leaves that depends on them. */
final class DurableBeforeTold extends Checker {
    /** By node: the term of its last offer of a snapshot. */
    private final Long2LongHashMap offeredIn = new Long2LongHashMap(-1);

    DurableBeforeTold(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onSent(NodeView node, SentFrame frame) {
        WrittenLog.State durable = node.journal().durable();
        long term = termOfSender(frame);
        if (term > 0) {
            count.judge();
        }
        require(term <= durable.term(), node, "speaks in term %d, durable is term %d", term, durable.term());
        if (frame.kind() == SentFrame.Kind.SNAPSHOT_OFFER) {
            offeredIn.put(node.id(), term);
        }
        if (frame.grantsVote()) {
            requireVote(node, term, frame.receiver());
        } else if (frame.requestsVote()) {
            requireVote(node, term, node.id());
        }
    }

    @Override
    void onTurn(NodeView node) {
        if (node.now().term() > node.journal().durable().term()
                && node.before().isLeader()
                && offeredIn.get(node.id()) == node.before().term()) {
            cluster.judgements.reach("a leader that offers snapshots enters a term that is not durable");
        }
    }

    /** The term that the sender is in; 0 when the frame does not tell it. */
    private static long termOfSender(SentFrame frame) {
        if (!frame.isPreVote()) {
            return frame.term();
        }
        if (frame.isGranted()) {
            return 0;
        }
        return frame.kind() == SentFrame.Kind.VOTE_REQUEST ? frame.term() - 1 : frame.term();
    }

    private void requireVote(NodeView node, long term, int grantee) {
        WrittenLog.State durable = node.journal().durable();
        boolean isDurable = durable.term() > term || durable.vote() == grantee;
        require(isDurable, node, "gives its vote to node %d, durable is one for node %d", grantee, durable.vote());
    }
}
