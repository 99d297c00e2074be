package io.balsa.simulator.run;

import io.balsa.api.Membership;
import io.balsa.internal.core.Raft;
import io.balsa.simulator.Node;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.plan.Stage;
import io.balsa.simulator.trace.Judgements;
import java.util.Comparator;
import java.util.List;

/**
 * The nodes that the configuration in force names: that of whoever leads, else of the member that knows the most to be committed. Where all
 * have just started, the longest log counts. Nodes that were removed do not count.
 */
final class Electorate {
    private final Stage stage;
    private final Simulation simulation;
    private Membership known;
    private List<Node> members;

    Electorate(Stage stage) {
        this.stage = stage;
        this.simulation = stage.simulation();
        this.known = simulation.options().members();
        this.members = nodesOf(known);
    }

    /** Up or down, ordered by id; learners too. */
    List<Node> members() {
        Membership present = inForce();
        if (present != known) {
            known = present;
            members = nodesOf(present);
        }
        return members;
    }

    Membership inForce() {
        Node leader = stage.leading();
        if (leader != null) {
            return leader.membership();
        }
        return stage.nodes().stream()
                .filter(node -> !node.isRemoved())
                .max(Comparator.comparingLong(this::commitIndexOfMember).thenComparingLong(Node::lastIndex))
                .orElseThrow()
                .membership();
    }

    /** A newcomer that was never added keeps an old commit index, while the members forget theirs when they restart. */
    private long commitIndexOfMember(Node node) {
        boolean isOutsider = simulation.options().members().find(node.id()) == null
                && node.membership().find(node.id()) == null;
        if (isOutsider
                && simulation.nodes().stream()
                        .allMatch(other ->
                                other == node || other.isRemoved() || other.commitIndex() < node.commitIndex())) {
            simulation.judgements.reach("an outsider has the highest commit index");
        }
        return isOutsider ? 0 : node.commitIndex();
    }

    private List<Node> nodesOf(Membership membership) {
        return membership.all().stream()
                .map(member -> simulation.node(member.id()))
                .toList();
    }

    /** Whether no change of the members is under way, as far as the leader knows. */
    boolean isSettled() {
        members();
        Node leader = stage.leading();
        Raft raft = leader == null ? null : leader.raft();
        return !known.isJoint() && (raft == null || !raft.members().hasNewcomers());
    }

    /** Whether it names that node. */
    boolean has(Node node) {
        return members().contains(node);
    }

    /** Former members that run all the same, although they know a member that could tell them. */
    boolean hasLeavers() {
        return simulation.nodes().stream()
                .anyMatch(node -> node.isUp() && !has(node) && wasMember(node) && knowsMember(node));
    }

    /** Counts the former members. One that runs and knows no member is exempt. */
    void countLeavers(Judgements.Count count) {
        simulation.nodes().stream()
                .filter(node -> !has(node) && wasMember(node))
                .forEach(node -> count.judgeUnless(node.isUp() && !knowsMember(node)));
    }

    private boolean wasMember(Node node) {
        return simulation.options().members().find(node.id()) != null
                || members().stream().anyMatch(member -> member.hasSeenRemovalOf(node.id()));
    }

    private boolean knowsMember(Node node) {
        return members().stream()
                .anyMatch(member -> member.isUp() && node.membership().find(member.id()) != null);
    }
}
