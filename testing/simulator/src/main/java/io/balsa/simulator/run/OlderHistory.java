package io.balsa.simulator.run;

import io.balsa.internal.membership.HistoryId;
import io.balsa.simulator.Node;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.check.OneHistoryServes;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.machine.SimHistory;
import io.balsa.simulator.operator.Replacement;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Sites;
import io.balsa.simulator.plan.Stage;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Invariant 66, after the healing: histories that hear each other do not both serve. The members of a replaced history stop, and serve no more when they
 * are restarted out of reach of the newer one. Then the operator switches them off, or undoes a mistaken recovery.
 */
final class OlderHistory {
    /** In election timeouts: a notice is sent once in each, and a member passes it on for one. */
    private static final int STOPS_WITHIN = 6;

    private final Stage stage;
    private final Sites sites;
    private final Simulation machines;
    private final long electionNs;

    OlderHistory(Stage stage) {
        this.stage = stage;
        this.sites = stage.sites();
        this.machines = sites.simulation;
        this.electionNs = stage.slowest().ns(Parameter.ELECTION_MS);
    }

    /** Does nothing after a plan without a recovery. */
    void end() {
        if (!machines.network().histories().hasForked()) {
            return;
        }
        Replacement replacement = sites.mistake.replacement();
        replacement = replacement == null ? sites.recovery.replacement() : replacement;
        if (replacement != null) {
            awaitStop(replacement);
            restartOutOfReach();
        } else {
            pass(STOPS_WITHIN);
        }
        List<SimHistory> rivals = machines.nodes().stream()
                .map(Node::history)
                .filter(SimHistory::isRival)
                .toList();
        stage.undoMistake();
        machines.nodes().stream().filter(Node::isApart).forEach(node -> stage.retire(node.id()));
        Chance chance = new Chance(machines.seed()).branch("undo");
        rivals.forEach(rival -> machines.restarts.restartUsersOf(rival, chance));
        for (SimHistory replaced : sites.histories.replacedInHigherTerms()) {
            machines.judgements.reach("a recovery replaces a history of higher terms");
            machines.restarts.restartUsersOf(replaced, chance);
        }
    }

    private void awaitStop(Replacement replacement) {
        for (int i = 0; i < Liveness.LEADER_WITHIN && announcer(replacement) == null; i++) {
            pass(1);
        }
        Node newer = announcer(replacement);
        List<Node> reached = replacement.known().stream()
                .filter(node -> !node.history().isRival())
                .filter(node -> newer != null && node.isUp() && node.lastIndex() > 0 && haveOneOrigin(node, newer))
                .toList();
        pass(STOPS_WITHIN);
        for (Node node : replacement.known()) {
            if (newer != null && !node.history().isRival()) {
                sites.checker.requireOwnName(node, newer);
            }
            if (reached.contains(node) && newer != null && newer.isUp()) {
                sites.checker.requireStopped(node);
            } else if (node.isUp()) {
                machines.judgements.of(OneHistoryServes.NAME).exempt();
            }
        }
    }

    /** A survivor that knows a committed entry of its history, and whose clock still has it contact the lost members; null for none. */
    private static @Nullable Node announcer(Replacement replacement) {
        return replacement.survivors().stream()
                .filter(node -> node.isUp() && node.leaderId() != 0 && node.termAt(node.commitIndex()) == node.term())
                .filter(node -> node.membership().find(node.id()) != null
                        && !node.storage().isDamaged())
                .filter(node -> node.wallMs() - replacement.wallMs()
                        < node.options().raft().changes().lostMemberContactNs() / Stage.MS)
                .findFirst()
                .orElse(null);
    }

    private static boolean haveOneOrigin(Node one, Node other) {
        long id = Objects.requireNonNull(one.raft()).envelope().history().id();
        return HistoryId.isCommitted(id)
                && id
                        == Objects.requireNonNull(other.raft())
                                .envelope()
                                .history()
                                .id();
    }

    private void restartOutOfReach() {
        List<Node> stopped =
                machines.nodes().stream().filter(OneHistoryServes::hasStopped).toList();
        if (!stopped.isEmpty()) {
            machines.tell(() -> "--- the stopped nodes are restarted out of reach");
            machines.network().partition(stopped.stream().map(Node::id).toList());
            stopped.forEach(node -> stage.start(node.id()));
            pass(STOPS_WITHIN);
            stage.healNetwork();
        }
    }

    private void pass(int timeouts) {
        machines.advance(Duration.ofNanos(timeouts * electionNs));
    }
}
