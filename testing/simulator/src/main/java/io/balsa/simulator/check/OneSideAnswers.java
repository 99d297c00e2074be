package io.balsa.simulator.check;

import io.balsa.api.NodeStatus.Divergence.State;
import io.balsa.simulator.Divergences;
import io.balsa.simulator.Node;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.collections.IntHashSet;

/** 39: in a dispute, only nodes with their leader's state answer queries. States are told apart by the injected fault. */
final class OneSideAnswers extends HistoryChecker {
    /** By node: the others that have had another state ever since its dispute began. */
    private final Map<Integer, IntHashSet> otherSides = new TreeMap<>();

    /** In this turn. A node takes an exception in a query for a failure of that call. */
    private boolean hasAnsweredWrongly;

    OneSideAnswers(ClusterView cluster, HistoryRecord history) {
        super(cluster, history);
    }

    @Override
    void onEnd(NodeView view) {
        otherSides.remove(view.id());
    }

    @Override
    void onTurnEnd(NodeView view) {
        require(!hasAnsweredWrongly, view, "has answered a query, and its leader has another state");
        if (!(view.node() instanceof Node node) || Divergences.onlyFault(node) == null) {
            otherSides.clear();
            return;
        }
        if (Divergences.stateOf(node) != State.DISPUTED) {
            otherSides.remove(view.id());
        } else if (!otherSides.containsKey(view.id())) {
            IntHashSet others = new IntHashSet();
            cluster.nodes().forEach(other -> others.add(other.id()));
            otherSides.put(view.id(), others);
        }
        otherSides.forEach((id, others) -> others.removeIfInt(other -> !differ(id, other)));
    }

    private boolean differ(int one, int other) {
        return cluster.has(one)
                && cluster.has(other)
                && cluster.node(one).node() instanceof Node first
                && cluster.node(other).node() instanceof Node second
                && ((Divergences.hasWrongState(first) && Divergences.hasRightState(second))
                        || (Divergences.hasRightState(first) && Divergences.hasWrongState(second)));
    }

    @Override
    void onQuery(NodeView view, long nowNs) {
        IntHashSet others = otherSides.get(view.id());
        if (others != null && view.node() instanceof Node node && Divergences.stateOf(node) == State.DISPUTED) {
            count.judge();
            hasAnsweredWrongly |= others.contains(node.leaderId());
        }
    }
}
