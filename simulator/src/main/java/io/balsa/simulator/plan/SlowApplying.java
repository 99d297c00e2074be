package io.balsa.simulator.plan;

import io.balsa.api.Command;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/** The time that commands cost the state machines of nodes, which their turns see on their clocks. */
final class SlowApplying implements NodeObserver {
    private final Map<Integer, Cost> costs = new TreeMap<>();
    private final Map<Node, Replay> replays = new LinkedHashMap<>();

    private record Cost(Duration following, Duration leading) {}

    private record Replay(long lastIndex, Duration cost) {}

    void slowDown(int node, Duration following, Duration leading) {
        if (following.isZero() && leading.isZero()) {
            costs.remove(node);
        } else {
            costs.put(node, new Cost(following, leading));
        }
    }

    /** Only for the entries that its log has now. */
    void slowDownReplay(Node node, Duration cost) {
        replays.put(node, new Replay(node.lastIndex(), cost));
    }

    boolean isSlow(int node) {
        return costs.containsKey(node);
    }

    void heal() {
        costs.clear();
        replays.clear();
    }

    @Override
    public void onApply(Node node, Command command) {
        if (!costs.isEmpty() && costs.get(node.id()) instanceof Cost cost) {
            node.compute(node.isLeader() ? cost.leading : cost.following);
        }
        if (!replays.isEmpty() && replays.get(node) instanceof Replay replay && command.index() <= replay.lastIndex) {
            node.compute(replay.cost);
        }
    }
}
