package io.balsa.simulator.check;

import io.balsa.simulator.Node;
import io.balsa.spi.EntryFrame;

/** 11: commit never falls in a life; applied <= commit <= last; a follower commits only what this request verified (Raft, Figure 2: the last new entry). */
final class CommitInBounds extends Checker {
    private final AppendedCode appended = new AppendedCode();

    CommitInBounds(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onTurn(NodeView node) {
        NodeView.Seen now = node.now();
        require(
                now.commit() >= node.before().commit(),
                node,
                "commits %d after %d",
                now.commit(),
                node.before().commit());
        require(
                now.applied() >= node.before().applied(),
                node,
                "applied %d after %d",
                now.applied(),
                node.before().applied());
        require(now.applied() <= now.commit(), node, "applied %d beyond commit %d", now.applied(), now.commit());
        require(now.commit() <= now.lastIndex(), node, "commits %d beyond last %d", now.commit(), now.lastIndex());
        boolean isCovered = now.firstIndex() - 1 <= now.applied()
                || node.isMissingState()
                || hasSkipped(node, now.firstIndex() - 1);
        count.judgeUnless(now.firstIndex() - 1 > now.applied() && isCovered);
        require(isCovered, node, "purged to %d beyond %d", now.firstIndex(), now.applied());
    }

    @Override
    void onAppend(NodeView node, EntryFrame entry) {
        appended.onAppend(node, entry);
    }

    /** Rule 73: a member that is too old for the log goes on behind snapshots that it only stores. The log must bear out that claim. */
    private boolean hasSkipped(NodeView view, long index) {
        Node node = view.node();
        return node != null
                && node.isOutdated()
                && appended.mayExceed(node)
                && node.snapshots().stream().anyMatch(head -> head.index() >= index);
    }

    @Override
    void onTurnEnd(NodeView node) {
        if (node.hasCountedBeforeSteppingDown()) {
            // DurableQuorum judges that.
            return;
        }
        NodeView.Seen now = node.now();
        // What a node has purged was committed, also if the snapshot of it is lost.
        long verified = Math.max(node.warranted(), node.isMissingState() ? now.firstIndex() - 1 : 0);
        boolean isVerified = now.commit() == node.before().commit() || now.commit() <= verified || now.isLeader();
        if (now.commit() != node.before().commit() && !now.isLeader()) {
            count.judgeUnless(!isVerified && hasSkipped(node, now.commit()));
        }
        require(
                isVerified || hasSkipped(node, now.commit()),
                node,
                "commits %d, which no request verified beyond %d",
                now.commit(),
                verified);
    }
}
