package io.balsa.simulator.check;

import io.balsa.simulator.Node;
import io.balsa.simulator.frame.SentFrame;
import io.balsa.spi.Recovered;
import org.agrona.collections.Long2LongHashMap;

/**
 * 41: a node lacks the state that precedes its log only if its snapshots were lost. Until it has restored a snapshot that reaches its log, it
 * applies nothing and does not campaign. No node reports a damaged snapshot on a disk that never had one.
 */
final class StateRecovery extends Checker {
    /** By node: the index that a snapshot has yet to reach; 0 for none. */
    private final Long2LongHashMap missing = new Long2LongHashMap(0);

    StateRecovery(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onStart(NodeView node, Recovered recovered) {
        missing.remove(node.id());
        if (recovered.firstIndex() > 1) {
            missing.put(node.id(), recovered.firstIndex() - 1);
        }
    }

    @Override
    void onRestore(NodeView node, long index) {
        long least = missing.remove(node.id());
        if (least > 0) {
            count.judge();
        }
        require(index >= least, node, "restores a snapshot of %d, its log was purged up to %d", index, least);
    }

    @Override
    void onTurn(NodeView view) {
        Node node = view.node();
        long least = missing.get(view.id());
        if (least > 0) {
            long applied = view.now().applied();
            count.judge();
            require(applied == 0, view, "has applied %d without a snapshot of %d", applied, least);
            boolean isExplained = node == null
                    || node.storage().hasLostSnapshots()
                    || node.storage().isDamaged();
            require(isExplained, view, "has no snapshot of what it purged, although its disk is well");
        }
        if (node != null && node.damagedSnapshotCount() > 0) {
            count.judge();
            boolean isExplained =
                    node.storage().wasSnapshotHarmed() || node.storage().isDamaged();
            require(isExplained, view, "reports a damaged snapshot, although none ever was");
        }
    }

    @Override
    void onSent(NodeView node, SentFrame frame) {
        if (frame.kind() == SentFrame.Kind.VOTE_REQUEST) {
            require(missing.get(node.id()) == 0, node, "campaigns without a state");
        }
    }
}
