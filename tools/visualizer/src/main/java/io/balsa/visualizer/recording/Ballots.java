package io.balsa.visualizer.recording;

import io.balsa.api.Membership;
import io.balsa.api.RoleName;
import io.balsa.internal.core.Raft;
import io.balsa.internal.core.VoteRefusal;
import io.balsa.simulator.InFlight;
import io.balsa.simulator.MessageType;
import io.balsa.simulator.Node;
import io.balsa.simulator.Simulation;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Votes and refusals as they were when they were given. Nodes forget them with their next term, and logs are purged. */
final class Ballots {
    private record Campaign(int candidate, long term) {}

    private final Map<Campaign, Set<Integer>> votes = new LinkedHashMap<>();
    private final Map<Campaign, Membership> electorates = new LinkedHashMap<>();
    /** By the number of the reply. */
    private final Map<Long, String> reasons = new TreeMap<>();
    /** By candidate, then by voter: why its last reply was a refusal. */
    private final Map<Integer, Map<Integer, String>> refusals = new TreeMap<>();

    void onVote(Node voter, long term, int candidate) {
        Campaign campaign = new Campaign(candidate, term);
        votes.computeIfAbsent(campaign, _ -> new TreeSet<>()).add(voter.id());
        if (candidate == voter.id()) {
            electorates.put(campaign, voter.membership());
        }
    }

    void onSent(Simulation simulation, InFlight message) {
        if (message.type() != MessageType.VOTE_REPLY && message.type() != MessageType.PRE_VOTE_REPLY) {
            return;
        }
        Node voter = simulation.node(message.from());
        Raft raft = voter.raft();
        VoteRefusal refusal = raft == null ? null : raft.candidacy().refusalOf(message.to());
        Map<Integer, String> latest = refusals.computeIfAbsent(message.to(), _ -> new TreeMap<>());
        if (message.isPositive() || refusal == null) {
            latest.remove(voter.id());
        } else {
            String reason = reason(voter, simulation.node(message.to()), refusal);
            reasons.put(message.id(), reason);
            latest.put(voter.id(), reason);
        }
    }

    /** Refusals count only for the campaign that got them. */
    void look(Node node) {
        if (!node.isUp() || node.role() != RoleName.CANDIDATE) {
            refusals.remove(node.id());
        }
    }

    /** Who has voted for that node in its term, beside itself. */
    boolean hasElected(int voter, Node leader) {
        return voter == leader.id()
                || votes.getOrDefault(new Campaign(leader.id(), leader.term()), Set.of())
                        .contains(voter);
    }

    /** The configuration in which that node campaigned for its term. */
    Membership electorateOf(Node leader) {
        return electorates.getOrDefault(new Campaign(leader.id(), leader.term()), leader.membership());
    }

    /** Why that reply refuses, as a sentence that goes on from "it refused:"; empty when it is not known. */
    String reasonOf(InFlight reply) {
        return reasons.getOrDefault(reply.id(), "");
    }

    /** The same for the last reply to a candidate; empty when that was no refusal. */
    String refusalOf(int voter, Node candidate) {
        return refusals.getOrDefault(candidate.id(), Map.of()).getOrDefault(voter, "");
    }

    private static String reason(Node voter, Node candidate, VoteRefusal refusal) {
        return switch (refusal) {
            case MAY_NOT_VOTE -> "a majority does not know its data directory yet, so its vote does not count.";
            case OLD_TERM -> "it is in term " + voter.term() + " already (§5.1).";
            case CAMPAIGNS_ITSELF -> "it asked for pre-votes itself at the same time, and does not yield.";
            case VOTED_FOR_ANOTHER ->
                voter.votedFor() == 0
                        ? "it had voted for another node, and votes once in a term (§5.2)."
                        : "it voted for node " + voter.votedFor() + " in term " + voter.term()
                                + ", and votes once in a term (§5.2).";
            case HEARS_LEADER ->
                "it heard a leader within an election timeout, so no election is needed (dissertation §4.2.3).";
            case LOG_IS_NEWER -> "its log is newer" + endsOf(voter, candidate) + " (§5.4.1).";
        };
    }

    /** Empty if the candidate has caught up since it asked. */
    private static String endsOf(Node voter, Node candidate) {
        boolean isNewer = voter.lastTerm() > candidate.lastTerm()
                || voter.lastTerm() == candidate.lastTerm() && voter.lastIndex() > candidate.lastIndex();
        return isNewer
                ? ": it ends with an entry of term " + voter.lastTerm() + " at index " + voter.lastIndex()
                        + ", the candidate's with term " + candidate.lastTerm() + " at index " + candidate.lastIndex()
                : " than the candidate's was when it asked";
    }
}
