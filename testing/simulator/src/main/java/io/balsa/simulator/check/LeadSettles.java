package io.balsa.simulator.check;

import io.balsa.simulator.Node;
import io.balsa.simulator.Seconds;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.Step;
import io.balsa.simulator.StepObserver;
import java.util.ArrayList;
import java.util.List;

/**
 * Bounds the changes of leader while the load and the members' conditions are constant. A leader that is elected again counts as a change. The bound
 * comes from the faults that were injected, and not from what members report.
 *
 * @hidden Internal, not part of the API.
 */
public final class LeadSettles implements StepObserver {
    public static final String NAME = "LeadSettles";

    /** Election timeouts before a member may be tried a second time. Each further trial waits twice as long. */
    private static final int FIRST_TRIAL_TIMEOUTS = 2;

    private final List<Change> changes = new ArrayList<>();
    private final long sinceNs;
    private final long electionNs;
    private final int initialChanges;
    private final int slowLeaders;
    private long term;

    /**
     * A member was elected, so long after the conditions began.
     *
     * @hidden Internal, not part of the API.
     */
    public record Change(int leader, long afterNs) {
        @Override
        public String toString() {
            return leader + " after " + Seconds.of(afterNs);
        }
    }

    /**
     * @param initialChanges how many changes it may take to find the best member
     * @param slowLeaders how many members are slow only while they lead, so that only a trial shows whether they still are
     */
    public LeadSettles(Node leader, int initialChanges, int slowLeaders) {
        this.electionNs = leader.options().raft().electionTimeoutNs();
        this.initialChanges = initialChanges;
        this.slowLeaders = slowLeaders;
        term = leader.term();
        sinceNs = leader.virtualTimeNs();
    }

    public List<Change> changes() {
        return List.copyOf(changes);
    }

    @Override
    public void afterStep(Simulation simulation, Step step) {
        for (Node node : simulation.nodes()) {
            if (node.isLeader() && node.term() > term) {
                term = node.term();
                changes.add(new Change(node.id(), simulation.nowNs() - sinceNs));
                judge(simulation);
            }
        }
    }

    /** At each change, and at the end. */
    public void judge(Simulation simulation) {
        simulation.judgements.of(NAME).judge();
        long elapsedNs = simulation.nowNs() - sinceNs;
        int trials = Long.SIZE - 1 - Long.numberOfLeadingZeros(1 + elapsedNs / (FIRST_TRIAL_TIMEOUTS * electionNs));
        // A trial takes the lead to the member, and away again.
        int allowed = initialChanges + 2 * slowLeaders * trials;
        if (changes.size() > allowed) {
            throw new Violation(
                    NAME,
                    "constant conditions allow " + allowed + " changes of leader in " + Seconds.of(elapsedNs)
                            + ", but these members were elected: " + changes,
                    simulation.where());
        }
    }
}
