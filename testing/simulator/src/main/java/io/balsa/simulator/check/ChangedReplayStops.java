package io.balsa.simulator.check;

import io.balsa.simulator.ChangedRule;
import io.balsa.simulator.Divergences;
import io.balsa.simulator.Node;

/** 75: a replica whose replay differs from its previous run stops before it gets further than that run. No other replica stops for its replay. */
final class ChangedReplayStops extends Checker {
    ChangedReplayStops(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onTurnEnd(NodeView view) {
        if (view.node() instanceof Node node && Divergences.ruleOf(node).hasDiffered()) {
            long end = Divergences.ruleOf(node).previousEnd();
            require(
                    node.appliedIndex() < end,
                    view,
                    "goes on at index %d, although its replay up to %d differs",
                    node.appliedIndex(),
                    end);
        }
    }

    @Override
    void onEnd(NodeView view) {
        if (view.node() instanceof Node node
                && node.failure() instanceof RuntimeException failure
                && ChangedRule.isRefusal(failure)) {
            count.judge();
            require(
                    Divergences.ruleOf(node).hasDiffered(),
                    view,
                    "stops without a changed rule: " + failure.getMessage());
            cluster.judgements.reach("a changed rule stops a replica");
        }
    }
}
