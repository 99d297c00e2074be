package io.balsa.simulator.check;

import io.balsa.api.Freshness;
import io.balsa.api.Outcome;
import io.balsa.simulator.Node;
import io.balsa.simulator.Operation;
import io.balsa.simulator.frame.SentFrame;

/** 19: after a failed write or sync no acknowledgement or vote leaves in that life, and no client is told that something was applied. */
final class FailStop extends Checker {
    FailStop(ClusterView cluster) {
        super(cluster);
    }

    /** A node that ends without a word after the failure has passed. */
    @Override
    void onEnd(NodeView view) {
        if (view.node() instanceof Node node && view.failsBy(node.storage().failedWrites())) {
            count.judge();
        }
    }

    @Override
    void onSent(NodeView node, SentFrame frame) {
        if (node.hasFailedWrite()) {
            count.judge();
            boolean isPromise = frame.isAcknowledgement() || frame.grantsVote() || frame.requestsVote();
            require(!isPromise, node, "promises something after its disk has failed");
            require(!frame.reportsApplied(), node, "tells another process of a command after its disk has failed");
        }
    }

    /** A follower only relays the leader's result of a command, or of a query that it forwarded because its full disk left it behind. */
    @Override
    void onEnded(Operation operation) {
        if (operation.outcome() instanceof Outcome.Applied applied && operation.nodeId() != 0) {
            NodeView node = cluster.node(operation.nodeId());
            boolean isOwnRead = operation.kind() == Operation.Kind.QUERY
                    && applied.index() <= node.now().applied();
            boolean isOwnWord = isOwnRead || node.now().isLeader();
            // A turn answers stale reads before it writes.
            boolean hasFailed =
                    operation.freshness().equals(Freshness.LATEST) ? node.hasFailedWrite() : node.hadFailedWrite();
            if (node.hasFailedWrite()) {
                count.judgeUnless(!isOwnWord || !hasFailed);
            }
            require(!isOwnWord || !hasFailed, node, "tells a client of a command after its disk has failed");
        }
    }
}
