package io.balsa.simulator.check;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.balsa.api.Outcome;
import io.balsa.internal.statemachine.ResultMemory;
import io.balsa.simulator.Node;
import io.balsa.simulator.Operation;

/**
 * 77: the long results that a node or host retains fit its own budget, and the notice of a dropped result never passes for a result. The
 * history shows whether the caller was told that such a command was applied, and at which index.
 */
final class ResultsBounded extends Checker {
    private static final String NOTICE = "!applied";

    private boolean hasDropped;

    ResultsBounded(ClusterView cluster) {
        super(cluster);
    }

    /** The default depends on the heap, and no plan reaches it. */
    static boolean hasBudget(Node node) {
        return node.options().sessions().maxTotalResultBytes() > 0;
    }

    @Override
    void onTurnEnd(NodeView view) {
        Node node = view.node();
        if (node == null || !hasBudget(node) || !(node.resultMemory() instanceof ResultMemory memory)) {
            return;
        }
        hasDropped |= memory.droppedResults() > 0;
        long budget = node.options().sessions().maxTotalResultBytes();
        if (memory.totalBytes() > budget
                && view.now().applied() != view.before().applied()) {
            long bytes = memory.droppableBytes();
            count.judge();
            require(bytes <= budget, view, "retains %d bytes of long results, limit %d", bytes, budget);
        }
    }

    @Override
    void onEnded(Operation operation) {
        if (!hasDropped || !(operation.outcome() instanceof Outcome.Applied applied)) {
            return;
        }
        if (applied.isResultTooLong()) {
            cluster.judgements.reach("a caller learns that a command was applied, whose result was dropped");
        } else if (new String(applied.result(), US_ASCII).startsWith(NOTICE)) {
            throw cluster.violation(name(), operation + " takes a notice for its result");
        }
    }
}
