package io.balsa.cli.command;

import io.balsa.api.Member;
import io.balsa.cli.survey.Inquiry;
import io.balsa.cli.survey.NodeInfo;
import io.balsa.cli.survey.RaftPorts;
import io.balsa.config.BalsaConfig;
import io.balsa.internal.membership.Quorum;
import io.balsa.internal.membership.SurvivingLog;
import io.balsa.internal.membership.Survivor;
import java.util.ArrayList;
import java.util.List;

/** What {@code balsa recover --standby} checks before learners become the voters. */
record Promotion(BalsaConfig config, SurvivingLog log) {
    /** @throws UserError if the node is a voter */
    void requireLearner() {
        if (isVoter()) {
            throw new UserError("node " + config.cluster().nodeId()
                    + " is a voter, and --standby promotes learners; see \"Lost majority\" in docs/recovery.md");
        }
    }

    boolean isVoter() {
        return voters().stream()
                .anyMatch(voter -> voter.id() == config.cluster().nodeId());
    }

    /** Whether the log ends before the entry that adds this node. It then need not name the other learners either. */
    boolean isNew() {
        return !log.taken().contains(config.cluster().nodeId());
    }

    /** @throws UserError if the cluster would continue with the log of a new learner */
    void requireCaughtUp(Survivor best) {
        if (best.last().index() == 0
                || (isNew() && best.id() == config.cluster().nodeId())) {
            throw new UserError("node " + best.id() + " has never caught up: its log ends at index "
                    + best.last().index()
                    + ", before the entry that adds it. Give --survivors the tokens of all learners, or, if none has"
                    + " caught up, restore a backup; see docs/standby.md");
        }
    }

    /** The learners that the log names, other than these. */
    List<Integer> learnersExcept(List<Integer> ids) {
        return Quorum.nonVoters(log.members()).stream()
                .map(Member::id)
                .filter(id -> !ids.contains(id))
                .toList();
    }

    /**
     * A node that refuses the certificate runs too.
     *
     * @param survivors ids that are not asked, because they may already run as the new cluster
     * @throws UserError if a voter answers
     */
    void requireSilentVoters(TlsOptions tls, List<Integer> survivors) {
        String cluster = config.cluster().name();
        List<Member> voters = voters().stream()
                .filter(voter -> !survivors.contains(voter.id()))
                .toList();
        List<String> running = new ArrayList<>();
        try (RaftPorts ports =
                new RaftPorts(tls.transport(config), cluster, config.cluster().groupId())) {
            List<Inquiry> answers =
                    ports.identify(voters.stream().map(Member::address).toList());
            for (int i = 0; i < voters.size(); i++) {
                NodeInfo info = answers.get(i).info();
                if (info == null ? answers.get(i).outcome() == Inquiry.Outcome.REFUSED : info.isOf(cluster)) {
                    running.add(voters.get(i).id() + "=" + voters.get(i).address());
                }
            }
        }
        if (!running.isEmpty()) {
            throw new UserError("voters still answer: " + String.join(", ", running)
                    + ". Nothing was changed, because two clusters could accept commands. Stop them, or add"
                    + " --force; see docs/standby.md");
        }
    }

    List<Member> voters() {
        return log.members().all().stream()
                .filter(member -> !Quorum.nonVoters(log.members()).contains(member))
                .toList();
    }
}
