package io.balsa.simulator.check;

import io.balsa.api.Outcome;
import io.balsa.simulator.Node;
import io.balsa.simulator.Operation;
import io.balsa.spi.Recovered;

/** 55: a caller gets no result above every member's limit, and is told that it was too long only if it is above that of some member, or may have been dropped. */
final class ResultsInLimit extends Checker {
    private static final int NEVER_DROPPED = 64;

    private int lowest = Integer.MAX_VALUE;
    private int highest;

    ResultsInLimit(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onStart(NodeView view, Recovered recovered) {
        Node node = view.node();
        if (node != null) {
            int limit = node.options().limits().maxResultLength();
            lowest = Math.min(lowest, ResultsBounded.hasBudget(node) ? Math.min(limit, NEVER_DROPPED) : limit);
            highest = Math.max(highest, limit);
        }
    }

    @Override
    void onEnded(Operation operation) {
        if (highest > 0
                && operation.outcome() instanceof Outcome.Applied applied
                && (applied.isResultTooLong() || applied.resultLength() > lowest)) {
            count.judge();
        }
        if (highest > 0
                && operation.outcome() instanceof Outcome.Applied applied
                && (applied.isResultTooLong() ? applied.resultLength() <= lowest : applied.resultLength() > highest)) {
            throw cluster.violation(
                    name(), operation + " ends as " + applied + ", with limits from " + lowest + " to " + highest);
        }
    }
}
