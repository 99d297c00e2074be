package io.balsa.simulator.check;

import io.balsa.simulator.Operation;

/** 9: once any node reported an index committed with a term, there is no other term at that index; what was acknowledged to a client is there. */
final class CommittedStays extends HistoryChecker {
    private long reported = history.sharedIndex;

    CommittedStays(ClusterView cluster, HistoryRecord history) {
        super(cluster, history);
    }

    @Override
    void onTurn(NodeView node) {
        Committed committed = history.committed;
        // The first report of an index is the record itself.
        long known = reported;
        reported = committed.last();
        for (long index = node.before().commit() + 1; index <= node.now().commit(); index++) {
            if (index <= known) {
                count.judge();
            }
            boolean isSame = node.termAt(index) == committed.termAt(index);
            require(isSame, node, "commits %d, which was committed with term %d", index, committed.termAt(index));
        }
    }

    @Override
    void onEnded(Operation operation) {
        if (operation.kind() != Operation.Kind.COMMAND || !operation.isApplied()) {
            return;
        }
        count.judge();
        long index = HistoryRecord.indexOf(operation);
        if (index > history.commitIndex() || !history.hasAt(operation, index)) {
            throw cluster.violation(name(), operation + " was acknowledged at index " + index + " where it is not");
        }
    }
}
