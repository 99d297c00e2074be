package io.balsa.simulator.check;

import io.balsa.simulator.frame.SentFrame;

/** 1: at most one leader per term, over the whole history. */
final class ElectionSafety extends Checker {
    ElectionSafety(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onTurn(NodeView node) {
        if (node.now().isLeader()) {
            requireAlone(node, node.now().term());
        }
    }

    @Override
    void onSent(NodeView node, SentFrame frame) {
        if (frame.isAppend()) {
            requireAlone(node, frame.term());
        }
    }

    private void requireAlone(NodeView node, long term) {
        count.judge();
        int leader = cluster.leaderships().leaderIn(term);
        require(leader == node.id(), node, "leads in term %d, which is the term of node %d", term, leader);
    }
}
