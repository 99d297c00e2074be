package io.balsa.simulator.check;

import io.balsa.api.Command;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.Operation;
import io.balsa.simulator.Provisioning;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.machine.Histories;
import io.balsa.spi.SnapshotHead;
import java.util.Comparator;
import java.util.List;

/**
 * What the operator has done that the checkers of one group must know, and cannot see in journals and frames. From this and their own record they
 * decide where the surviving log of a recovery ends, and never from a token or a report.
 *
 * @hidden Internal, not part of the API.
 */
public final class OperatorRecord {
    private final Simulation simulation;
    private final ClusterView cluster;

    OperatorRecord(Simulation simulation, ClusterView cluster) {
        this.simulation = simulation;
        this.cluster = cluster;
        simulation.observe(new NodeObserver() {
            @Override
            public boolean watchesAllHistories() {
                return true;
            }

            @Override
            public void onApply(Node node, Command command) {
                if (node.isApart()) {
                    cluster.surviving.onApplyElsewhere(command);
                }
            }
        });
    }

    public Simulation simulation() {
        return simulation;
    }

    /** Before the first step. */
    public void onOldReleases() {
        cluster.hasOldReleases = true;
    }

    /** A hold lasts from its acknowledgement until the operator asks to release it. */
    public void onHold(boolean holds) {
        cluster.isUpgradeHeld = holds;
    }

    /** A node begins a history of its own, or has been wiped after one. */
    public void onApart(int node, boolean isApart) {
        simulation.network().histories().setApart(node, isApart);
        if (cluster.has(node)) {
            cluster.setApart(cluster.node(node), isApart);
        }
    }

    /** Whether the best log of these stopped nodes lacks what another has in a snapshot, for which a recovery must be refused. */
    public boolean conflicts(List<Integer> survivors) {
        Terms best = logOf(bestOf(survivors));
        return survivors.stream()
                .flatMap(id -> simulation.node(id).snapshots().stream().limit(1))
                .anyMatch(head -> best.termAt(head.index()) != head.term());
    }

    /** Whether each of these stopped nodes has all others in its configuration, so that only a conflict is a reason to refuse them. */
    public boolean knowEachOther(List<Integer> survivors) {
        return survivors.stream()
                .allMatch(id -> survivors.stream()
                        .allMatch(other -> simulation.node(id).membership().find(other) != null));
    }

    /** The stopped node with the most up-to-date log. Of equal ones it has the lowest id. */
    public int bestOf(List<Integer> survivors) {
        return survivors.stream()
                .max(Comparator.comparing((Integer id) -> logOf(id).end()).thenComparing(Comparator.reverseOrder()))
                .orElseThrow();
    }

    /** A snapshot that was received just before the end replaces a log that does not reach it. */
    private Terms logOf(int id) {
        Terms written = cluster.node(id).journal().written().log();
        List<SnapshotHead> heads = simulation.node(id).snapshots();
        if (heads.isEmpty()
                || written.termAt(heads.getFirst().index()) == heads.getFirst().term()) {
            return written;
        }
        Terms replaced = new Terms();
        replaced.set(cluster.committed(), heads.getFirst().index());
        return replaced;
    }

    /** These nodes, which have stopped without losing a write, are recovered. All others are apart from now on. */
    public void onRecovery(List<Integer> survivors) {
        cluster.surviving.onRecovery(logOf(bestOf(survivors)));
        simulation.network().histories().onRecovery();
        for (Node node : simulation.nodes()) {
            if (survivors.contains(node.id())) {
                cluster.node(node.id()).isRecoveredOffline = true;
            } else {
                onApart(node.id(), true);
            }
        }
        cluster.isUpgradeHeld = false;
        long sharedIndex = cluster.surviving.sharedIndex();
        if (sharedIndex < cluster.committed().last()) {
            simulation.judgements.reach("a recovery loses committed entries");
        }
        if (sharedIndex
                < Math.min(
                        cluster.committed().last(), cluster.surviving.chosen().last())) {
            simulation.judgements.reach("a recovery keeps an entry that a later leader has replaced");
        }
        Provisioning.announceRecovery(simulation, sharedIndex);
        cluster.committed().truncateAfter(sharedIndex);
    }

    /** Whether the history of the last recovery has committed an entry of its own. */
    public boolean hasServed() {
        return cluster.committed().last() > cluster.surviving.chosen().last();
    }

    /** Whether a node's log has the entry with which the last recovery has begun its history. */
    public boolean followsRecovery(int node) {
        long index = cluster.surviving.chosen().last() + 1;
        return !cluster.surviving.isRecovered()
                || (hasServed()
                        && cluster.node(node).termAt(index)
                                == cluster.committed().termAt(index));
    }

    /** Whether an outcome that has just arrived says something about the surviving history. */
    public boolean isOwn(Operation operation) {
        Histories histories = simulation.network().histories();
        return !histories.hasForked()
                || cluster.surviving.originOf(operation, histories) == SurvivingHistory.Origin.OWN;
    }

    /** Whether a command that was refused before the last recovery may take effect after all. */
    public boolean mayRevive(Operation command) {
        return cluster.surviving.mayRevive(command);
    }
}
