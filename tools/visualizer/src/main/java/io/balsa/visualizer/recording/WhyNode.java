package io.balsa.visualizer.recording;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.internal.core.Candidacy;
import io.balsa.internal.core.Raft;
import io.balsa.internal.core.VoteRefusal;
import io.balsa.simulator.Node;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.frame.SentFrame;
import io.balsa.spi.EntryFrame;
import java.util.List;
import java.util.Locale;

/** Why a node is what it is: leads, does not lead, does not campaign. */
final class WhyNode {
    private static final double SECOND_NS = 1e9;

    private WhyNode() {}

    static String explain(Simulation simulation, Node node) {
        Raft raft = node.raft();
        if (!node.isUp() || raft == null) {
            return whyDown(node);
        }
        if (node.isPaused()) {
            return node + " stands still: its process gets no processor time, so it neither hears nor says anything.";
        }
        Partition partition = new Partition(simulation, node);
        String role = switch (node.role()) {
            case LEADER -> whyLeader(simulation, node, raft);
            case CANDIDATE -> whyCandidate(simulation, node, raft);
            default -> whyFollower(simulation, node, raft.candidacy());
        };
        String trouble = Trouble.of(node).explanation;
        role += trouble.isEmpty() ? "" : " " + trouble;
        String cuts = partition.explain();
        return cuts.isEmpty() ? role : cuts + "N" + role.substring(1);
    }

    private static String whyDown(Node node) {
        if (node.storage().isEmpty()) {
            return node + " is down, and its disk is empty. It has forgotten its term, its vote and its log.";
        }
        RuntimeException failure = node.failure();
        return failure == null
                ? node + " is down. Its disk keeps its term, its vote and its log for the next start."
                : node + " stopped by itself, or could not start: " + failure.getMessage();
    }

    private static String whyLeader(Simulation simulation, Node node, Raft raft) {
        List<Integer> voters = simulation.nodes().stream()
                .filter(other -> other.term() == node.term() && other.votedFor() == node.id())
                .map(Node::id)
                .toList();
        boolean isLatest = simulation.nodes().stream().noneMatch(other -> other.term() > node.term());
        boolean isMajority = 2 * voters.size() > votersOf(node.membership()).size();
        String votes = node + " leads term " + node.term() + ", with the votes of " + names(voters);
        if (isLatest && !isMajority) {
            return votes
                    + (hasOtherMembers(raft)
                            ? ". The members have changed since that election."
                            : ". That is no majority. It must never be, unless a disk was lost since (§5.2).");
        }
        return votes
                + (isMajority ? ", a majority (§5.2)." : ". The others went on to a later term.")
                + (isLatest
                        ? " It steps down when it hears no majority for an election timeout."
                        : " It does not know yet that there is a later term. It can commit nothing, because no majority"
                                + " answers it.");
    }

    /** Whether they changed since it was elected: the first entry of its term may name those who elected it. */
    private static boolean hasOtherMembers(Raft raft) {
        EntryFrame entry = new EntryFrame();
        for (long index = raft.lastIndex(); index > raft.firstIndex(); index--) {
            if (raft.termAt(index - 1) != raft.term()) {
                return false;
            }
            if (raft.entryAt(index, entry) && SentFrame.isConfiguration(entry)) {
                return true;
            }
        }
        return false;
    }

    private static String whyCandidate(Simulation simulation, Node node, Raft raft) {
        StringBuilder text = new StringBuilder(
                raft.candidacy().isPreVote()
                        ? node
                                + " heard no leader for an election timeout, so it asks for pre-votes: whether it"
                                + " would be"
                                + " elected. It"
                                + " stays"
                                + " in term"
                                + " " + node.term() + " until a majority says yes (dissertation §9.6)."
                        : node + " asks for votes in term " + node.term() + " (§5.2).");
        Partition partition = new Partition(simulation, node);
        int refusals = 0;
        for (Member member : votersOf(node.membership())) {
            // What a voter beyond the partition last answered is from before it.
            boolean isCutOff = partition.separates(member.id());
            String refusal = member.id() == node.id() || isCutOff ? "" : whyNoVote(simulation.node(member.id()), node);
            refusals += refusal.isEmpty() && !isCutOff ? 0 : 1;
            text.append(refusal);
        }
        if (refusals == 0 && raft.isTermDurable()) {
            text.append(" It has no majority yet, because answers are under way or lost.");
        }
        return text.toString();
    }

    /** Why a node gives that candidate no vote; empty when nothing is known against it. */
    private static String whyNoVote(Node voter, Node candidate) {
        Raft raft = voter.raft();
        if (!voter.isUp() || raft == null) {
            return " " + capital(voter) + " is down.";
        }
        if (!raft.candidacy().mayVote()) {
            return " " + capital(voter) + " may not vote: " + reason(voter, candidate, VoteRefusal.MAY_NOT_VOTE);
        }
        VoteRefusal refusal = raft.candidacy().refusalOf(candidate.id());
        return refusal == null ? "" : " " + capital(voter) + " refused: " + reason(voter, candidate, refusal);
    }

    private static List<Member> votersOf(Membership membership) {
        return membership.all().stream()
                .filter(member -> membership.learners().stream().noneMatch(learner -> learner.id() == member.id()))
                .toList();
    }

    /** Why a node refused its vote, as a sentence that goes on from "it refused:". */
    static String reason(Node voter, Node candidate, VoteRefusal refusal) {
        return switch (refusal) {
            case MAY_NOT_VOTE -> "a majority does not know its data directory yet, so its vote does not count.";
            case OLD_TERM -> "it is in term " + voter.term() + " already (§5.1).";
            case CAMPAIGNS_ITSELF -> "it asked for pre-votes itself at the same time, and does not yield.";
            case VOTED_FOR_ANOTHER ->
                "it voted for " + who(voter.votedFor()) + " in term " + voter.term()
                        + ", and votes once in a term (§5.2).";
            case HEARS_LEADER ->
                "it heard a leader within an election timeout, so no election is needed" + " (dissertation §4.2.3).";
            case LOG_IS_NEWER ->
                "its log is newer: it ends with an entry of term " + voter.lastTerm() + " at index "
                        + voter.lastIndex() + ", the candidate's with term " + candidate.lastTerm() + " at index "
                        + candidate.lastIndex() + " (§5.4.1).";
        };
    }

    private static String whyFollower(Simulation simulation, Node node, Candidacy candidacy) {
        if (!candidacy.mayVote()) {
            return node + " neither votes nor campaigns: a majority does not know its data directory yet.";
        }
        if (!candidacy.isPossible()) {
            return node + " does not campaign: it is no voter of the configuration in force, or its log has no room.";
        }
        String patience = String.format(Locale.ROOT, "%.2f s", candidacy.patienceNs() / SECOND_NS);
        if (node.leaderId() == 0) {
            return node + " knows no leader in term " + node.term() + ". It campaigns in " + patience + ".";
        }
        boolean isCutOff = new Partition(simulation, node).separates(node.leaderId());
        String lag = !isCutOff && simulation.node(node.leaderId()).lastIndex() > node.lastIndex()
                ? " Its log is shorter than the leader's: entries are under way, or lost and sent again."
                : "";
        return node + " follows " + who(node.leaderId()) + " in term " + node.term()
                + ". It campaigns when it has heard nothing from that leader for an election timeout, which would be"
                + " in "
                + patience + "." + lag;
    }

    static String who(int id) {
        return id == 0 ? "nobody" : "node " + id;
    }

    private static String capital(Node node) {
        return "N" + node.toString().substring(1);
    }

    /** {@code node 1}, {@code nodes 1 and 3}, {@code nodes 1, 2 and 3}. */
    static String names(List<Integer> ids) {
        if (ids.size() == 1) {
            return "node " + ids.getFirst();
        }
        String most = ids.subList(0, ids.size() - 1).toString();
        return "nodes " + most.substring(1, most.length() - 1) + " and " + ids.getLast();
    }
}
