package io.balsa.simulator.run;

import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.Step;
import io.balsa.simulator.StepObserver;
import io.balsa.simulator.check.Violation;
import io.balsa.simulator.frame.WireVersions;
import io.balsa.spi.EntryFrame;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Rule 80: a leader raises the cluster's version only without a hold, and after every member has run the new release for the wait. A replica
 * has that version exactly if it has applied the entry. It judges from what the operator did, and from the entries that leaders wrote.
 */
final class VersionAgreed implements StepObserver, NodeObserver {
    static final String NAME = "VersionAgreed";

    /** In election timeouts. A leader finds a member silent after four, and checks that once in each, so it can miss a shorter absence. */
    private static final int NOTICED_AFTER = 6;

    private final Simulation simulation;
    private final Predicate<Node> isOld;
    private final long waitNs;
    private final long noticedNs;

    /** When each member last ran the new release. */
    private final Map<Integer, Long> ranAtNs = new TreeMap<>();

    /** The index of each entry that raises the version, by its term. */
    private final Map<Long, Long> raises = new TreeMap<>();

    private long committedIndex = Long.MAX_VALUE;
    private long missedAtNs;
    private int missed;
    private boolean isHeld;

    VersionAgreed(Simulation simulation, Predicate<Node> isOld, long waitNs) {
        this.simulation = simulation;
        this.isOld = isOld;
        this.waitNs = waitNs;
        noticedNs = NOTICED_AFTER * simulation.options().node().raft().electionTimeoutNs();
    }

    /** A hold lasts from its acknowledgement until the operator asks to release it. */
    void onHold(boolean holds) {
        isHeld = holds;
    }

    /** Whether a leader has written the entry, which may not be committed. */
    boolean isProposed() {
        return !raises.isEmpty();
    }

    boolean isRaisedEverywhere() {
        return simulation.nodes().stream().allMatch(node -> node.appliedIndex() >= committedIndex);
    }

    @Override
    public void onAppend(Node node, EntryFrame entry, long position) {
        if (WireVersions.isRaise(entry) && raises.putIfAbsent(entry.term(), entry.index()) == null) {
            require(!isHeld, node, "raises the version during a hold");
            require(
                    simulation.nowNs() - missedAtNs >= waitNs,
                    node,
                    "raises the version before node " + missed + " has run it for the wait");
        } else if (WireVersions.isExpiry(entry)) {
            require(isProposed(), node, "writes an entry that the previous release cannot read");
        }
    }

    @Override
    public void afterStep(Simulation watched, Step step) {
        if (!(step.turned() instanceof Node node) || !node.isUp()) {
            return;
        }
        simulation.nodes().forEach(this::recordRelease);
        raises.forEach((term, index) -> {
            if (index >= node.firstIndex() && index <= node.commitIndex() && node.termAt(index) == term) {
                committedIndex = Math.min(committedIndex, index);
            }
        });
        boolean hasApplied = node.appliedIndex() >= committedIndex;
        require(
                hasApplied == (node.clusterVersion() == WireVersions.CURRENT),
                node,
                hasApplied ? "has lost the raised version" : "has a version that no entry has raised");
    }

    private void recordRelease(Node member) {
        long nowNs = simulation.nowNs();
        if (member.isUp() && !isOld.test(member)) {
            ranAtNs.put(member.id(), nowNs);
        } else if (nowNs - ranAtNs.getOrDefault(member.id(), -noticedNs) >= noticedNs) {
            missed = member.id();
            missedAtNs = nowNs;
        }
    }

    void require(boolean holds, Node node, String otherwise) {
        simulation.judgements.of(NAME).judge();
        if (!holds) {
            throw new Violation(NAME, node + " " + otherwise, simulation.where());
        }
    }
}
