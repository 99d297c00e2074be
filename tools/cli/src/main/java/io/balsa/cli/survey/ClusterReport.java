package io.balsa.cli.survey;

import java.util.List;

/**
 * How a cluster stands.
 *
 * @param isWell      whether there is a leader and every member is well
 * @param leader      id of the node that leads; 0 for none
 * @param term        of that leader; the highest that any member knows while there is none
 * @param commitIndex last index known to be committed
 * @param summary     one sentence
 * @param members     by id
 * @param tls         of the members that answer, by id
 * @param storage     of the same members
 * @param releases    of the same members
 * @param load        of the same members
 * @param learners    all members that do not vote, by id
 * @param histories   sentences that describe the cluster's history, or each of several
 */
public record ClusterReport(
        boolean isWell,
        int leader,
        long term,
        long commitIndex,
        String summary,
        List<MemberReport> members,
        List<TlsReport> tls,
        List<StorageReport> storage,
        List<ReleaseReport> releases,
        List<LoadReport> load,
        List<LearnerReport> learners,
        List<String> histories) {
    public ClusterReport {
        members = List.copyOf(members);
        tls = List.copyOf(tls);
        storage = List.copyOf(storage);
        releases = List.copyOf(releases);
        load = List.copyOf(load);
        learners = List.copyOf(learners);
        histories = List.copyOf(histories);
    }

    ClusterReport with(Histories found) {
        return new ClusterReport(
                isWell && !found.areSeveral(),
                leader,
                term,
                commitIndex,
                found.qualify(summary),
                members,
                tls,
                storage,
                releases,
                load,
                learners,
                found.lines());
    }

    /** For tables. In JSON the role of a learner is {@code follower}, as released. */
    public String roleOf(MemberReport member) {
        return learners.stream().anyMatch(learner -> learner.id() == member.id()) ? "learner" : member.role();
    }
}
