package io.balsa.simulator.plan;

import io.balsa.api.Command;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.check.RepeatingTimers;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.DirectBuffer;

/** The time that commands, queries and timers cost the state machines of nodes, which their turns see on their clocks. */
final class SlowApplying implements NodeObserver {
    private final Map<Integer, Cost> costs = new TreeMap<>();
    private final Map<Node, Replay> replays = new LinkedHashMap<>();
    private final Map<Node, SlowCommand> slowCommands = new LinkedHashMap<>();
    private Duration queryCost = Duration.ZERO;
    /** Then {@link Work} takes no more time, until more is offered. */
    boolean isHealed;

    /** The first command after that index. */
    private record SlowCommand(long afterIndex, Duration cost) {}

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

    void slowDownQueries(Duration cost) {
        queryCost = cost;
    }

    /** The first command that none of these nodes has applied yet, once on each. */
    void slowDownNext(List<Node> nodes, Duration cost) {
        long applied = nodes.stream().mapToLong(Node::appliedIndex).max().orElse(0);
        nodes.forEach(node -> slowCommands.put(node, new SlowCommand(applied, cost)));
    }

    boolean isSlow(int node) {
        return costs.containsKey(node);
    }

    void heal() {
        isHealed = true;
        costs.clear();
        replays.clear();
        slowCommands.clear();
        queryCost = Duration.ZERO;
    }

    @Override
    public void onApply(Node node, Command command) {
        spend(node, Work.of(command));
        if (!costs.isEmpty() && costs.get(node.id()) instanceof Cost cost) {
            node.compute(node.isLeader() ? cost.leading : cost.following);
        }
        if (!replays.isEmpty() && replays.get(node) instanceof Replay replay && command.index() <= replay.lastIndex) {
            node.compute(replay.cost);
        }
        if (!slowCommands.isEmpty()
                && slowCommands.get(node) instanceof SlowCommand slow
                && command.index() > slow.afterIndex) {
            slowCommands.remove(node);
            node.compute(slow.cost);
        }
    }

    @Override
    public void onQuery(Node node, DirectBuffer query, int offset, int length) {
        if (!queryCost.isZero()) {
            node.compute(queryCost);
        }
        spend(node, Work.ofQuery(query, offset, length));
    }

    @Override
    public void onTimer(Node node, long timer, long index) {
        spend(node, new Work(RepeatingTimers.costUsOf(timer), 0));
        if (RepeatingTimers.isOne(timer) && costs.get(node.id()) instanceof Cost cost) {
            node.compute(node.isLeader() ? cost.leading : cost.following);
        }
    }

    private void spend(Node node, Work work) {
        if (work.costUs() > 0 && !isHealed) {
            node.compute(Duration.ofNanos(work.costNs()));
        }
    }
}
