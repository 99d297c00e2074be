package io.balsa.visualizer.recording;

import io.balsa.api.Membership;
import io.balsa.internal.core.Candidacy;
import io.balsa.internal.core.Raft;
import io.balsa.simulator.Node;
import io.balsa.simulator.Simulation;
import io.balsa.visualizer.recording.Standings.Standing;
import java.util.List;
import java.util.Locale;

/** Why a node is what it is: leads, does not lead, does not campaign. */
final class WhyNode {
    private static final double SECOND_NS = 1e9;

    private WhyNode() {}

    static String explain(Scene scene, Node node) {
        Raft raft = node.raft();
        Standing standing = scene.standings().of(node.id());
        if (!node.isUp() || raft == null) {
            return whyDown(node, standing);
        }
        if (node.isPaused()) {
            return node + " stands still: its process gets no processor time, so it neither hears nor says anything.";
        }
        String role = switch (node.role()) {
            case LEADER -> whyElected(scene.ballots(), node) + whyStillLeader(scene.simulation(), node);
            case CANDIDATE -> whyCandidate(scene, node, raft);
            default -> whyFollower(scene.simulation(), node, raft.candidacy(), standing);
        };
        String trouble = Trouble.of(node).explanation;
        role += meaningOf(standing) + (trouble.isEmpty() ? "" : " " + trouble);
        String cuts = new Partition(scene.simulation(), node).explain();
        return cuts.isEmpty() ? role : cuts + "N" + role.substring(1);
    }

    private static String meaningOf(Standing standing) {
        return switch (standing) {
            case VOTER -> "";
            case LEARNER -> " It is a learner: it gets the log, and counts in no majority.";
            case JOINING -> " It is no member yet, and waits for a leader to add it.";
            case LEAVING -> " It is leaving, and counts only among the old voters until the joint phase ends (§6).";
            case REMOVED -> " The newest configuration does not name it. It stops when it learns that this is final.";
        };
    }

    private static String whyDown(Node node, Standing standing) {
        if (standing == Standing.REMOVED) {
            return node + " was removed from the cluster. It counts in no majority, and its id is never used again.";
        }
        if (node.storage().isEmpty()) {
            return node + " is down, and its disk is empty. It has forgotten its term, its vote and its log."
                    + (standing == Standing.JOINING ? "" : " Start it and readmit it, or replace it with a new node.");
        }
        RuntimeException failure = node.failure();
        return failure == null
                ? node + " is down. Its disk keeps its term, its vote and its log for the next start."
                : node + " stopped by itself, or could not start: " + failure.getMessage();
    }

    private static String whyElected(Ballots ballots, Node node) {
        Membership then = ballots.electorateOf(node);
        List<Integer> electors = Voters.of(then).stream()
                .filter(voter -> ballots.hasElected(voter, node))
                .toList();
        String votes = node + " leads term " + node.term() + ", with the votes of " + Voters.names(electors);
        if (!Voters.isMajority(then, electors::contains)) {
            return votes + ". That is no majority of " + Voters.names(Voters.of(then)) + ". It must never be (§5.2).";
        }
        return Voters.of(then).equals(Voters.of(node.membership()))
                ? votes + ", a majority (§5.2)."
                : votes + ". That was a majority of " + Voters.names(Voters.of(then))
                        + " (§5.2). The members have changed since that election.";
    }

    private static String whyStillLeader(Simulation simulation, Node node) {
        List<Integer> later = Voters.of(node.membership()).stream()
                .filter(voter -> simulation.has(voter) && simulation.node(voter).term() > node.term())
                .toList();
        if (later.isEmpty()) {
            return " It steps down when it hears no majority for an election timeout.";
        }
        return " It does not know yet of the later term of " + Voters.names(later)
                + (Voters.isMajority(node.membership(), voter -> !later.contains(voter))
                        ? ", and steps down when it learns of it (§5.1)."
                        : ". It can commit no new entry, because no majority accepts one.");
    }

    private static String whyCandidate(Scene scene, Node node, Raft raft) {
        StringBuilder text = new StringBuilder(
                raft.candidacy().isPreVote()
                        ? node + " heard no leader for an election timeout, so it asks for pre-votes: whether it would"
                                + " be elected. It stays in term " + node.term()
                                + " until a majority says yes (dissertation §9.6)."
                        : node + " asks for votes in term " + node.term() + " (§5.2).");
        Partition partition = new Partition(scene.simulation(), node);
        int refusals = 0;
        for (int voter : Voters.of(node.membership())) {
            // What a voter beyond the partition last answered is from before it.
            boolean isCutOff = partition.separates(voter);
            String refusal = voter == node.id() || isCutOff ? "" : whyNoVote(scene, voter, node);
            refusals += refusal.isEmpty() && !isCutOff ? 0 : 1;
            text.append(refusal);
        }
        if (refusals == 0 && raft.isTermDurable()) {
            text.append(" It has no majority yet, because answers are under way or lost.");
        }
        return text.toString();
    }

    /** Why a node gives that candidate no vote; empty when nothing is known against it. */
    private static String whyNoVote(Scene scene, int id, Node candidate) {
        Node voter = scene.simulation().node(id);
        Raft raft = voter.raft();
        if (!voter.isUp() || raft == null) {
            return " Node " + id + " is down.";
        }
        if (!raft.candidacy().mayVote()) {
            return " Node " + id + " may not vote: " + whyWithoutVote(voter);
        }
        String refusal = scene.ballots().refusalOf(id, candidate);
        return refusal.isEmpty() ? "" : " Node " + id + " refused: " + refusal;
    }

    private static String whyWithoutVote(Node node) {
        return Trouble.of(node) == Trouble.REJECTED
                ? "it has lost the data that the others know it by."
                : "a majority does not know its data directory yet.";
    }

    private static String whyFollower(Simulation simulation, Node node, Candidacy candidacy, Standing standing) {
        String follows = node + (node.leaderId() == 0 ? " knows no leader" : " follows node " + node.leaderId())
                + " in term " + node.term() + ".";
        if (standing != Standing.VOTER && standing != Standing.LEAVING) {
            return follows;
        }
        if (!candidacy.mayVote()) {
            return node + " neither votes nor campaigns: " + whyWithoutVote(node);
        }
        if (!Voters.of(node.membership()).contains(node.id())) {
            return follows + " It does not campaign, because its own log does not make it a voter yet.";
        }
        if (!candidacy.isPossible()) {
            return follows + " It cannot campaign at present.";
        }
        String patience = String.format(Locale.ROOT, "%.2f s", candidacy.patienceNs() / SECOND_NS);
        if (node.leaderId() == 0) {
            return follows + " It campaigns in " + patience + ".";
        }
        boolean isCutOff = new Partition(simulation, node).separates(node.leaderId());
        String lag = !isCutOff && simulation.node(node.leaderId()).lastIndex() > node.lastIndex()
                ? " Its log is shorter than the leader's: entries are under way, or lost and sent again."
                : "";
        return follows + " It campaigns when it has heard nothing from that leader for an election timeout, which would"
                + " be in " + patience + "." + lag;
    }
}
