package io.balsa.simulator.check;

import io.balsa.simulator.DisputeOperator;
import io.balsa.simulator.Divergences;
import io.balsa.simulator.Node;
import io.balsa.spi.Recovered;
import org.agrona.collections.IntHashSet;

/**
 * 50: a node that has confirmed the operator's choice keeps the decision and that state, through restarts and offered snapshots. A node that is fenced for
 * it serves again only with that state. States are told apart by the injected fault.
 */
final class ChosenStateStays extends Checker {
    private final IntHashSet waiting = new IntHashSet();

    ChosenStateStays(ClusterView cluster) {
        super(cluster);
    }

    /** A crash may lose the note of the fence. */
    @Override
    void onStart(NodeView view, Recovered recovered) {
        waiting.remove(view.id());
    }

    @Override
    void onTurnEnd(NodeView view) {
        Node node = view.node();
        if (node == null) {
            return;
        }
        DisputeOperator operator = Divergences.operatorOf(node);
        Node chosen = operator.chosen();
        if (chosen == null) {
            return;
        }
        if (chosen.id() == node.id() || (waiting.contains(view.id()) && !Divergences.isFenced(node))) {
            count.judgeUnless(node.isMissingState()
                    || (chosen.id() == node.id() && node.storage().wasSnapshotHarmed()));
        }
        if (node.isMissingState()) {
            return;
        }
        if (chosen.id() == node.id() && !node.storage().wasSnapshotHarmed()) {
            require(operator.hasChosenState(node), view, "was chosen, and has lost that state");
            require(
                    !operator.confirmed().isAfter(DisputeOperator.newest(node)),
                    view,
                    "has forgotten a decision that it confirmed");
        }
        if (!Divergences.isFenced(node)) {
            require(
                    !waiting.remove(view.id()) || operator.hasChosenState(node),
                    view,
                    "serves again without the chosen state");
        } else if (DisputeOperator.awaitedMember(node) != 0) {
            waiting.add(view.id());
        }
    }
}
