package io.balsa.simulator;

import io.balsa.api.NodeStatus.Divergence.State;
import io.balsa.config.DivergenceConfig;
import io.balsa.internal.runtime.NodeLoop;
import io.balsa.simulator.machine.Incarnation;
import java.time.Duration;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Has the nodes compare their state machines, as they do in production, and makes one of them diverge.
 *
 * <p>The fault adds a byte to results, or changes the state hash. A state machine that can be rolled back keeps its results, and throws at the timers
 * that change nothing instead. Clients see none of that, so their history is judged as usual. It lasts in
 * the snapshots of its node. A wrong state hash also spreads to every node that installs one.
 *
 * @hidden Internal, not part of the API.
 */
public final class Divergences {
    /**
     * Where the fault shows.
     *
     * @hidden Internal, not part of the API.
     */
    public enum Symptom {
        RESULTS,
        STATE
    }

    /**
     * A fault that struck after the node had applied {@code index}, at {@code atNs} of its clock.
     *
     * @hidden Internal, not part of the API.
     */
    public record Fault(int node, long index, long atNs, long checkIntervalNs) {}

    public final DisputeOperator operator;

    private final Simulation simulation;
    private @Nullable DivergenceConfig config;
    private int faults;
    private @Nullable Fault lastFault;

    Divergences(Simulation simulation) {
        this.simulation = simulation;
        this.operator = new DisputeOperator(simulation);
    }

    /** Switches the checks on, for all nodes from now on. Before the first step; 0 leaves them off. A repeated repair waits for one interval. */
    public void begin(Duration interval) {
        config = interval.isZero() ? null : new DivergenceConfig(interval.toNanos(), true, 2, interval.toNanos());
        if (config != null) {
            operator.watchWitnesses();
        }
        for (Node node : simulation.nodes()) {
            Incarnation process = node.host().process();
            if (process != null && node.isUp()) {
                startChecks(node, process.loop());
            }
        }
    }

    /** Null while the checks are off. */
    @Nullable
    DivergenceConfig config() {
        return config;
    }

    private void startChecks(Node node, NodeLoop loop) {
        if (config != null) {
            MutableDirectBuffer record = node.host().store.replayRecord(simulation.groupId());
            loop.divergence().replay.start(record, 0, config, loop.appliedIndex(), false);
            loop.divergence().start(config);
        }
    }

    /** @return false when the checks are off, or the node is down, fenced, replays its log, or has diverged already */
    public boolean cause(Node node, Symptom symptom) {
        Replica replica = node.host().replica();
        if (config == null || replica == null || !node.isUp() || isFenced(node) || hasDiverged(node)) {
            return false;
        }
        if (node.host().rule.isReplaying(node.appliedIndex(), node.host().process())) {
            // The node would stop for its replay, which is the fault of ChangedRule.
            return false;
        }
        simulation.note("the state machine of node %d diverges", node.id());
        node.host().wasMadeToDiverge = true;
        // While its log is backfilled, a node reports less than its state has.
        long index = Math.max(node.appliedIndex(), replica.restoredIndex);
        if (index > node.appliedIndex()) {
            simulation.judgements.reach("a state diverges that is ahead of its log");
        }
        lastFault = new Fault(node.id(), index, node.monotonicNs(), config.checkIntervalNs());
        operator.onFault();
        faults++;
        operator.watch();
        replica.symptom = symptom;
        replica.isFaultInstalled = false;
        return true;
    }

    /** Whether the nodes of that node's cluster compare their states. */
    public static boolean areChecked(Node node) {
        return node.host().simulation.divergences.config != null;
    }

    /** Whether the fault was caused on any node of that node's cluster. */
    public static boolean wasCaused(Node node) {
        return node.host().simulation.divergences.faults > 0;
    }

    /** The next start of the node has a {@link ChangedRule}. @return false when the checks are off */
    public static boolean changeRule(Node node) {
        if (node.host().simulation.divergences.config == null) {
            return false;
        }
        ruleOf(node).install();
        return true;
    }

    /** Ends the fault of {@link #changeRule}. A node that has computed the other result is killed. */
    public static void healRule(Node node) {
        ruleOf(node).remove();
        if (ruleOf(node).hasDiffered() && node.host().isUp()) {
            node.crash();
        }
    }

    public static ChangedRule ruleOf(Node node) {
        return node.host().rule;
    }

    /** Whether the fault was caused more than once in the node's cluster, so that independent nodes may agree on a wrong state. */
    public static boolean wasCausedRepeatedly(Node node) {
        return node.host().simulation.divergences.faults > 1;
    }

    /** Null unless the fault was caused exactly once in the node's cluster. */
    public static @Nullable Fault onlyFault(Node node) {
        return wasCausedRepeatedly(node) ? null : node.host().simulation.divergences.lastFault;
    }

    /** Whether its state machine has a state, and that is without the fault. */
    public static boolean hasRightState(Node node) {
        Replica replica = node.host().replica();
        return replica != null && replica.symptom == null && !replica.isDiscarded() && !node.isMissingState();
    }

    /** That of the node's cluster. */
    public static DisputeOperator operatorOf(Node node) {
        return node.host().simulation.divergences.operator;
    }

    /** Whether its state machine has the fault now. */
    public static boolean hasDiverged(Node node) {
        Replica replica = node.host().replica();
        return replica != null && replica.symptom != null;
    }

    /** Whether its state hash is wrong now. All nodes with that fault agree with each other. */
    public static boolean hasWrongState(Node node) {
        Replica replica = node.host().replica();
        return replica != null && replica.symptom == Symptom.STATE;
    }

    /** Whether its fault came with a snapshot that it has installed in this run. */
    public static boolean hasInstalledFault(Node node) {
        Replica replica = node.host().replica();
        return replica != null && replica.isFaultInstalled;
    }

    /** Whether it claims a vote of its own: its state is no copy, or is confirmed. */
    public static boolean isIndependent(Node node) {
        Incarnation process = node.host().process();
        return process != null && process.loop().divergence().isIndependent();
    }

    /** Whether it reports an undecided difference with that member. */
    public static boolean isOpponent(Node node, int member) {
        Incarnation process = node.host().process();
        return process != null && process.loop().divergence().isOpponent(member);
    }

    /** In any of its runs, also by a snapshot. */
    public static boolean wasMadeToDiverge(Node node) {
        return node.host().wasMadeToDiverge;
    }

    public static boolean isFenced(Node node) {
        return stateOf(node) == State.FENCED;
    }

    /** Whether its state machine has begun no entry that is still to be finished. */
    public static boolean isBetweenEntries(Node node) {
        Incarnation process = node.host().process();
        return process != null && process.loop().divergence().isBetweenEntries();
    }

    /** What the node itself has found out, in this run or its last. */
    public static State stateOf(Node node) {
        Incarnation process = node.host().process();
        return process == null ? State.NONE : process.loop().divergence().state();
    }
}
