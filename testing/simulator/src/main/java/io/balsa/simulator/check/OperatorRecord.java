package io.balsa.simulator.check;

import io.balsa.simulator.Hearer;
import io.balsa.simulator.NamedCursor;
import io.balsa.simulator.Node;
import io.balsa.simulator.Provisioning;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.machine.SimHistory;
import io.balsa.spi.SnapshotHead;
import java.util.ArrayList;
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
    private final NamedCursor namedCursor;
    private final List<Runnable> replacementListeners = new ArrayList<>();

    OperatorRecord(Simulation simulation, ClusterView cluster) {
        this.simulation = simulation;
        this.cluster = cluster;
        this.namedCursor = new NamedCursor(simulation);
        cluster.namedCursor = namedCursor;
    }

    public Simulation simulation() {
        return simulation;
    }

    /** The cursor that the checkers expect to stay with its reader. */
    public NamedCursor namedCursor() {
        return namedCursor;
    }

    public HistoryRecords histories() {
        return cluster.histories;
    }

    /** It runs whenever a recovery has replaced the followed history. */
    public void afterReplacement(Runnable listener) {
        replacementListeners.add(listener);
    }

    /** Before the first step. */
    public void onOldReleases() {
        cluster.hasOldReleases = true;
    }

    /** A hold lasts from its acknowledgement until the operator asks to release it. */
    public void onHold(boolean holds) {
        cluster.isUpgradeHeld = holds;
    }

    /** A node, which has stopped without losing a write, begins a history that the run does not follow. */
    public void onRival(Node node, boolean isDrill) {
        HistoryRecord parent = cluster.histories.of(node.history());
        Terms log = logOf(node.id(), parent);
        fork(simulation.network().histories().addRival(node.id(), isDrill, simulation.nowNs()), parent, log);
        cluster.setApart(cluster.viewOf(node), true);
    }

    /** A rival is about to be wiped, and belongs to the followed history again. */
    public void onRejoined(Node node) {
        simulation.network().histories().rejoin(node.id());
        cluster.setApart(cluster.viewOf(node), false);
    }

    private HistoryRecord fork(SimHistory id, HistoryRecord parent, Terms log) {
        HistoryRecord child = cluster.histories.fork(id, parent, log);
        Provisioning.forkStates(simulation, parent.id, id, child.sharedIndex);
        return child;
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

    private Terms logOf(int id) {
        return logOf(id, cluster.followed());
    }

    /** A snapshot that was received just before the end replaces a log that does not reach it. */
    private Terms logOf(int id, HistoryRecord history) {
        Terms written = cluster.node(id).journal().written().log();
        if (simulation.node(id).isApart() || cluster.node(id).isRecoveredOffline) {
            // Its journal has writes that the view has not seen.
            written = new Terms();
            written.set(simulation.node(id).rehearseRecovery(1).getFirst(), history.committed);
        }
        List<SnapshotHead> heads = simulation.node(id).snapshots();
        if (heads.isEmpty()
                || written.termAt(heads.getFirst().index()) == heads.getFirst().term()) {
            return written;
        }
        Terms replaced = new Terms();
        replaced.set(history.committed, heads.getFirst().index());
        return replaced;
    }

    /** These nodes, which have stopped without losing a write, begin the history that the run follows from now on. */
    public void onReplacement(SimHistory id, List<Integer> survivors) {
        HistoryRecord parent = cluster.followed();
        HistoryRecord child = fork(id, parent, logOf(bestOf(survivors)));
        for (Node node : simulation.nodes()) {
            if (survivors.contains(node.id())) {
                cluster.node(node.id()).isRecoveredOffline = true;
            } else {
                cluster.setApart(cluster.viewOf(node), true);
            }
        }
        cluster.isUpgradeHeld = false;
        if (child.sharedIndex < parent.commitIndex()) {
            simulation.judgements.reach("a recovery loses committed entries");
        }
        if (child.sharedIndex < Math.min(parent.commitIndex(), child.chosen.last())) {
            simulation.judgements.reach("a recovery keeps an entry that a later leader has replaced");
        }
        replacementListeners.forEach(Runnable::run);
    }

    /** Whether a survivor has not started since its recovery. */
    public boolean isAbsent(int node) {
        return cluster.has(node) && cluster.node(node).isRecoveredOffline;
    }

    /** Whether the history of the last recovery has committed an entry of its own. */
    public boolean hasServed() {
        return cluster.committed().last() > cluster.followed().chosen.last();
    }

    /** Whether a node's log has the entry with which the last recovery has begun its history. */
    public boolean followsRecovery(int node) {
        long index = cluster.followed().chosen.last() + 1;
        return !cluster.followed().isRecovered()
                || (hasServed()
                        && cluster.node(node).termAt(index)
                                == cluster.committed().termAt(index));
    }

    /** Whether a process has heard the newest message of the followed history to its session, or that it has missed some. */
    public boolean knowsNewestMessage(Hearer hearer) {
        return hearer.hasMissed() || MessagesInOrder.isNewest(cluster.histories, hearer.last());
    }
}
