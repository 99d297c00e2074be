package io.balsa.simulator.check;

import io.balsa.api.Command;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.Operation;
import io.balsa.simulator.Seconds;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.Step;
import io.balsa.simulator.StepObserver;
import io.balsa.spi.Recovered;
import org.agrona.collections.Long2LongHashMap;

/**
 * Rules 75 and 76: while a majority runs and one of its members has applied the log, commands are acknowledged, however slow the others or all disks
 * are. For runs with a steady load and no faults of the network. It records what the state machines are given, and believes no node.
 *
 * @hidden Internal, not part of the API.
 */
public final class MajorityServes implements StepObserver, NodeObserver {
    public static final String NAME = "MajorityServes";

    /** Enough to detect a dead leader, elect a member that replays, hand over, and for a client to follow. */
    private static final int MOST_TIMEOUTS = 12;

    /** An election, the entry that opens the term, a session and the command, where each may wait for the sync before it. */
    private static final int MOST_SYNCS = 16;

    private final Long2LongHashMap applied = new Long2LongHashMap(0);
    private long limitNs;
    private long highestApplied;
    private long servedAtNs;
    private boolean isDemanding;

    /** The longest gap that is allowed. */
    public static long limitNs(long electionNs, long syncNs) {
        return MOST_TIMEOUTS * electionNs + MOST_SYNCS * syncNs;
    }

    /** The steady load begins. */
    public void demand(Simulation simulation, long gapNs) {
        limitNs = gapNs;
        servedAtNs = simulation.nowNs();
        isDemanding = true;
    }

    public void endDemand() {
        isDemanding = false;
    }

    @Override
    public void onRestore(Node node, long index) {
        applied.put(node.id(), index);
    }

    /** Whether the node runs, and has been given the last command that any node has. */
    private boolean hasApplied(Node node) {
        return node.isUp() && applied.get(node.id()) >= highestApplied;
    }

    @Override
    public void onStart(Node node, Recovered recovered) {
        applied.remove(node.id());
    }

    @Override
    public void onApply(Node node, Command command) {
        applied.put(node.id(), command.index());
        highestApplied = Math.max(highestApplied, command.index());
    }

    @Override
    public void afterStep(Simulation simulation, Step step) {
        long nowNs = simulation.nowNs();
        if (isDemanding && step.ended().stream().anyMatch(Operation::isApplied)) {
            // The wait that ends here.
            simulation.judgements.of(NAME).judgeUnless(!canServe(simulation));
        }
        if (!isDemanding || step.ended().stream().anyMatch(Operation::isApplied) || !canServe(simulation)) {
            servedAtNs = nowNs;
        } else if (nowNs - servedAtNs > limitNs) {
            StringBuilder members = new StringBuilder();
            for (Node node : simulation.nodes()) {
                members.append("; ").append(node).append(node.isUp() ? " " + node.role() : " down");
                members.append(" term ").append(node.term()).append(" applied ").append(applied.get(node.id()));
            }
            throw new Violation(
                    NAME,
                    "no command was acknowledged for " + Seconds.limit(limitNs) + ", although a majority runs"
                            + members,
                    simulation.where());
        }
    }

    private boolean canServe(Simulation simulation) {
        int up = 0;
        boolean isAnyReady = false;
        for (Node node : simulation.nodes()) {
            up += node.isUp() ? 1 : 0;
            isAnyReady |= hasApplied(node);
        }
        return isAnyReady && 2 * up > simulation.nodes().size();
    }
}
