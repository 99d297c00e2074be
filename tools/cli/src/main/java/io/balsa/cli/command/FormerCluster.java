package io.balsa.cli.command;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.cli.survey.Histories;
import io.balsa.cli.survey.Inquiry;
import io.balsa.cli.survey.NodeInfo;
import io.balsa.cli.survey.RaftPorts;
import io.balsa.config.BalsaConfig;
import io.balsa.internal.membership.HistoryId;
import io.balsa.internal.membership.Intent;
import io.balsa.internal.membership.Quorum;
import io.balsa.internal.membership.SurvivingLog;
import io.balsa.internal.membership.Survivors;
import io.balsa.spi.ClientTransport;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Decides what a recovery means for the members in the survivor's log (Rule 85).
 *
 * @param warnings gets a sentence if the recovery will not stop them, or if the file of a drill lists them
 */
record FormerCluster(BalsaConfig config, SurvivingLog log, Survivors survivors, Consumer<String> warnings) {
    private static final String DRILLS = "see docs/recovery.md#drills";

    /** @throws UserError if clients of the original could reach the drill */
    Intent ofDrill(boolean isForced) {
        if (!isForced) {
            requireOtherAddresses(List.of(log.survivor().address()), log.logged());
        }
        List<String> ofOriginal = config.cluster().initialMembers().all().stream()
                .filter(member -> !survivors.includes(member) && log.taken().contains(member.id()))
                .map(member -> member.id() + "=" + member.address())
                .toList();
        if (!ofOriginal.isEmpty()) {
            warnings.accept("the drill's file still lists members of the original: " + String.join(", ", ofOriginal)
                    + ". A client that takes its addresses from this file can change the original. List only the"
                    + " drill's members in balsa.cluster.members; " + DRILLS);
        }
        return isForced ? Intent.FORCED_DRILL : Intent.DRILL;
    }

    /** @throws UserError if the original has one of these addresses */
    static void requireOtherAddresses(List<String> addresses, Membership original) {
        for (Member member : original.all()) {
            if (addresses.contains(member.address())) {
                throw new UserError(member.address() + " is the address of node " + member.id()
                        + " of the original cluster, so nothing was changed. Give the drill addresses of its own, or"
                        + " add --force if it runs in a separate network; " + DRILLS);
            }
        }
    }

    /**
     * @param silent members that have just been asked, and have not answered
     * @throws UserError if the cluster still serves
     */
    Intent ask(TlsOptions tls, List<Member> silent) {
        List<Member> others = log.knownAddresses().stream()
                .filter(member -> !survivors.includes(member))
                .filter(member -> silent.stream().noneMatch(one -> one.address().equals(member.address())))
                .toList();
        if (others.isEmpty()) {
            return ofSilentCluster();
        }
        Supplier<ClientTransport> transport;
        try {
            transport = tls.transport(config);
        } catch (UserError e) {
            if (tls.isGiven()) {
                throw e;
            }
            return unconfirmed("the other members cannot be asked (" + e.getMessage() + ")");
        }
        try (RaftPorts ports = new RaftPorts(
                transport, config.cluster().name(), config.cluster().groupId())) {
            requireLost(
                    others, ports.identify(others.stream().map(Member::address).toList()));
        }
        return ofSilentCluster();
    }

    /** A copy may just be unable to reach the original, so silence proves less for it. */
    private Intent ofSilentCluster() {
        int id = log.survivor().id();
        // A survivor that is behind need not know that it has joined.
        if (survivors.best().id() == id && log.logged().find(id) == null) {
            return unconfirmed("node " + id + " is not a member according to its log");
        }
        String former = log.formerAddress();
        return former == null
                ? Intent.REPLACE
                : unconfirmed("the log has node " + id + " at " + former + ", so this may be a copy");
    }

    private Intent unconfirmed(String reason) {
        warnings.accept(reason + ". The recovered node will not contact the other members, and will not stop them if"
                + " they run again, which --force would. To rehearse, use --drill; " + DRILLS);
        return Intent.UNCONFIRMED;
    }

    /** A member that has a leader proves a majority, also of members that joined after this log ends. */
    private void requireLost(List<Member> asked, List<Inquiry> answers) {
        List<Member> running = new ArrayList<>();
        boolean hasLeader = false;
        for (int i = 0; i < asked.size(); i++) {
            NodeInfo info = answers.get(i).info();
            // A node that refuses the certificate runs too.
            if (info == null ? answers.get(i).outcome() == Inquiry.Outcome.REFUSED : hasDataOfCluster(info)) {
                running.add(asked.get(i));
                hasLeader |= info != null && info.leaderId() != 0;
            }
        }
        long majority =
                new Quorum(log.members()).reached(id -> running.stream().anyMatch(one -> one.id() == id) ? 1 : 0);
        if (hasLeader || majority >= 1) {
            List<String> names =
                    running.stream().map(one -> one.id() + "=" + one.address()).toList();
            throw new UserError("the cluster still serves: " + String.join(", ", names)
                    + (names.size() == 1 ? " answers" : " answer") + ", so nothing was changed. To rehearse on a copy,"
                    + " add --drill. To bring this node back into that cluster, readmit it or give it a new id. To"
                    + " replace that cluster, stop it, or add --force; see docs/recovery.md");
        }
    }

    /** Members that have lost their data may well run, and may even have bootstrapped another cluster. */
    private boolean hasDataOfCluster(NodeInfo info) {
        boolean isEmpty = info.text("last_index").equals("0");
        return info.isOf(config.cluster().name())
                && !isEmpty
                && !HistoryId.differ(
                        log.survivor().history(), Histories.timelineOf(info).origin());
    }
}
