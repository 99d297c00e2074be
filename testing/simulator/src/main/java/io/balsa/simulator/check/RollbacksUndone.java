package io.balsa.simulator.check;

import io.balsa.internal.statemachine.RuleVersions;
import io.balsa.simulator.EngineState;
import io.balsa.simulator.Node;

/**
 * 82: a rollback leaves the timers, the sessions, the numbers of their messages and the last event as they were, and needs the cluster's version
 * that has rollbacks. No other checker hears of the effects of such an input, so each reports one that reaches a listener or a reader.
 */
final class RollbacksUndone extends Checker {
    RollbacksUndone(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onRollback(NodeView view, long index, EngineState before, EngineState after) {
        count.judge();
        require(before.equals(after), view, "has rolled back index " + index + " to " + after + ", not to " + before);
        int version = view.node() instanceof Node node ? node.clusterVersion() : RuleVersions.ROLLBACKS;
        require(version >= RuleVersions.ROLLBACKS, view, "rolls back index %d at version %d", index, version);
    }
}
