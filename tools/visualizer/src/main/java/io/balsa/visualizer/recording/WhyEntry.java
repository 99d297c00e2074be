package io.balsa.visualizer.recording;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.simulator.Node;
import io.balsa.simulator.Simulation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What became of an entry of a log, and what it waits for. */
final class WhyEntry {
    private WhyEntry() {}

    static String explain(Simulation simulation, Node node, long index) {
        if (index < node.firstIndex()) {
            return "Entry " + index + " was given back: a snapshot reflects it.";
        }
        if (index > node.lastIndex()) {
            return node + " has no entry " + index + ".";
        }
        long term = node.termAt(index);
        String entry = "Entry " + index + " of term " + term;
        List<Integer> holders = simulation.nodes().stream()
                .filter(other -> has(other, index, term) && other.durableIndex() >= index)
                .map(Node::id)
                .toList();
        String where = holders.isEmpty() ? "on no disk yet" : "on the disk of " + WhyNode.names(holders);
        if (index <= node.commitIndex()) {
            return entry + " is committed, " + where + (index <= node.appliedIndex() ? ", and applied here." : ".");
        }
        Node committed = committedElsewhere(simulation, index);
        if (committed != null) {
            return committed.termAt(index) == term
                    ? entry + " is committed; " + node + " has not been told yet."
                    : entry + " is lost: another entry, of term " + committed.termAt(index)
                            + ", is committed at that index. The next leader that reaches " + node
                            + " replaces it (§5.3).";
        }
        return entry + " is " + where + ". " + new Partition(simulation, node).explain()
                + waitsFor(simulation, index, term, holders);
    }

    private static boolean has(Node node, long index, long term) {
        return !node.storage().isEmpty()
                && index <= node.lastIndex()
                && index >= node.firstIndex()
                && node.termAt(index) == term;
    }

    private static @Nullable Node committedElsewhere(Simulation simulation, long index) {
        for (Node other : simulation.nodes()) {
            if (other.commitIndex() >= index && other.firstIndex() <= index) {
                return other;
            }
        }
        return null;
    }

    private static String waitsFor(Simulation simulation, long index, long term, List<Integer> holders) {
        Node leader = leader(simulation);
        if (leader == null) {
            return "It waits for a leader. Whether it will be committed depends on who is elected.";
        }
        if (!has(leader, index, term)) {
            return "The leader, " + leader + ", does not have it, and will replace it (§5.3).";
        }
        Membership members = leader.membership();
        if (!isMajority(members.voters(), holders) || members.isJoint() && !isMajority(members.outgoing(), holders)) {
            return "It waits for the disks of a majority"
                    + (members.isJoint() ? " of the old and of the new members (§6)" : "") + ".";
        }
        return term < leader.term()
                ? "That is a majority, but the leader is in term " + leader.term()
                        + ": it commits an entry of an earlier term only together with one of its own (§5.4.2)."
                : "That is a majority. The leader has not heard of all of them yet.";
    }

    private static boolean isMajority(List<Member> voters, List<Integer> holders) {
        return 2 * voters.stream().filter(voter -> holders.contains(voter.id())).count() > voters.size();
    }

    private static @Nullable Node leader(Simulation simulation) {
        Node leader = null;
        for (Node node : simulation.nodes()) {
            if (node.isLeader() && (leader == null || node.term() > leader.term())) {
                leader = node;
            }
        }
        return leader;
    }
}
