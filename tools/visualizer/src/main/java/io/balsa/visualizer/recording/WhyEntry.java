package io.balsa.visualizer.recording;

import io.balsa.api.Membership;
import io.balsa.simulator.Node;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What became of an entry of a log, and what it waits for. */
final class WhyEntry {
    private WhyEntry() {}

    static String explain(Scene scene, Node node, long index) {
        if (index < node.firstIndex()) {
            return "Entry " + index + " was given back: a snapshot reflects it.";
        }
        if (index > node.lastIndex()) {
            return node + " has no entry " + index + ".";
        }
        long term = node.termAt(index);
        String entry = "Entry " + index + " of term " + term;
        long committed = index <= node.commitIndex() ? term : scene.commits().termAt(node, index);
        List<Node> cluster = scene.simulation().nodes().stream()
                .filter(other -> other.history().equals(node.history()))
                .toList();
        List<Integer> holders = cluster.stream()
                .filter(other -> has(other, index, term) && other.durableIndex() >= index
                        || committed == term && hasPurged(other, index))
                .map(Node::id)
                .toList();
        String where = holders.isEmpty() ? "on no disk yet" : "on the disk of " + Voters.names(holders);
        if (index <= node.commitIndex()) {
            return entry + " is committed" + (holders.isEmpty() ? "" : ", " + where)
                    + (index <= node.appliedIndex() ? ", and applied here." : ".");
        }
        if (committed != 0) {
            return committed == term
                    ? entry + " is committed; " + node + " has not been told yet."
                    : entry + " is lost: another entry, of term " + committed
                            + ", is committed at that index. The next leader that reaches " + node
                            + " replaces it (§5.3).";
        }
        return (entry + " is " + where + ". " + waitsFor(leaderOf(cluster), index, term, holders) + " "
                        + new Partition(scene.simulation(), node).explain())
                .strip();
    }

    private static boolean has(Node node, long index, long term) {
        return !node.storage().isEmpty()
                && index <= node.lastIndex()
                && index >= node.firstIndex()
                && node.termAt(index) == term;
    }

    private static boolean hasPurged(Node node, long index) {
        return !node.storage().isEmpty() && index < node.firstIndex();
    }

    private static String waitsFor(@Nullable Node leader, long index, long term, List<Integer> holders) {
        if (leader == null || leader.term() < term) {
            return "It waits for a leader. Whether it will be committed depends on who is elected.";
        }
        if (!has(leader, index, term)) {
            return "The leader, " + leader + ", does not have it, and replaces it if it goes on leading (§5.3).";
        }
        Membership members = leader.membership();
        if (!Voters.isMajority(members, holders::contains)) {
            return "It waits for the disks of a majority"
                    + (members.isJoint() ? " of the old and of the new members (§6)" : "") + ".";
        }
        return term < leader.term()
                ? "That is a majority, but the leader is in term " + leader.term()
                        + ": it commits an entry of an earlier term only together with one of its own (§5.4.2)."
                : "That is a majority. The leader has not heard of all of them yet.";
    }

    private static @Nullable Node leaderOf(List<Node> cluster) {
        Node leader = null;
        for (Node node : cluster) {
            if (node.isLeader() && (leader == null || node.term() > leader.term())) {
                leader = node;
            }
        }
        return leader;
    }
}
