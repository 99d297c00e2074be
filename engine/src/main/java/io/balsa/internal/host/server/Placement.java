package io.balsa.internal.host.server;

import io.balsa.api.Member;
import io.balsa.api.MembershipChange;
import io.balsa.internal.core.Raft;
import io.balsa.internal.core.RaftView;
import io.balsa.internal.divergence.DivergenceMonitor;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.catalogue.GroupSpec;
import io.balsa.internal.host.catalogue.Place;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the leader of a group does for its hosts: it moves replicas to the hosts that the catalogue names.
 * Each leader acts on its own host's view of the catalogue. A stale view could
 * bring back a replica that is about to be erased, so the catalogue confirms each new member first (Rule 66).
 */
final class Placement {
    private final Catalogue catalogue;
    private final LocalCatalogue latest;
    private final HostLinks hosts;
    private final Supplier<List<Integer>> memberHosts;
    /** By group id; used once. */
    private final Map<Integer, Addition> confirmed = new HashMap<>();
    /** The groups that wait for a confirmation. */
    private final Set<Integer> asking = new HashSet<>();

    /** Of a host, by the leader of that term, to the configuration of that index. */
    private record Addition(int host, long term, long configurationIndex) {}

    Placement(Catalogue catalogue, LocalCatalogue latest, HostLinks hosts, Supplier<List<Integer>> memberHosts) {
        this.catalogue = catalogue;
        this.latest = latest;
        this.hosts = hosts;
        this.memberHosts = memberHosts;
    }

    /** Whether the leader of this group has a step to take. */
    boolean isDue(RaftView raft) {
        return raft.envelope().groupId() != Catalogue.GROUP_ID
                && (replaced(raft, false) != null || missing(raft) != null || abandoned(raft) != 0);
    }

    /** Begins that step. The core refuses while the group is not ready for it, so the caller tries again. */
    void step(Raft raft, DivergenceMonitor divergence) {
        // Any voter may then have the only right state, and its successor would get the leader's.
        boolean isDisputed = divergence.isUndecided() || divergence.resolution.awaitedMember() != 0;
        Member missing = missing(raft);
        Member old = replaced(raft, isDisputed);
        int abandoned = abandoned(raft);
        if (abandoned != 0) {
            raft.members()
                    .change(MembershipChange.from(raft.members().configurationIndex())
                            .remove(abandoned));
        } else if (old != null) {
            Member successor = GroupSpec.member(successorOf(raft, old.id()), old.priority());
            if (isConfirmed(raft, successor.id())) {
                raft.members().changeWithReturns(addVoter(raft, successor).remove(old.id()));
            }
        } else if (missing != null && isConfirmed(raft, missing.id())) {
            raft.members().changeWithReturns(addVoter(raft, missing));
        } else if (missing == null && isDisputed) {
            raft.members().cancelChange();
        }
    }

    /** Whether the catalogue has wanted a replica on that host since the present configuration. If that is not known, asks for a later step. */
    private boolean isConfirmed(Raft raft, int host) {
        int groupId = raft.envelope().groupId();
        Addition addition = new Addition(host, raft.term(), raft.members().configurationIndex());
        if (addition.equals(confirmed.remove(groupId))) {
            return true;
        }
        if (!raft.members().hasNewcomers() && asking.add(groupId)) {
            latest.askPlace(groupId, host, place -> {
                asking.remove(groupId);
                if (place == Place.HERE) {
                    confirmed.put(groupId, addition);
                }
            });
        }
        return false;
    }

    /** The replica of a group has ended. */
    void forget(int groupId) {
        confirmed.remove(groupId);
    }

    /** A replica that was readmitted while it caught up is a learner already. */
    private static MembershipChange addVoter(Raft raft, Member voter) {
        MembershipChange change = MembershipChange.from(raft.members().configurationIndex());
        boolean isLearner = raft.membership().learners().stream().anyMatch(learner -> learner.id() == voter.id());
        return isLearner ? change.promote(voter.id()) : change.put(voter);
    }

    /** A learner whose move has another target by now; 0 for none. */
    private int abandoned(RaftView raft) {
        List<Member> learners = raft.membership().learners();
        for (int i = 0; i < learners.size(); i++) {
            int host = learners.get(i).id();
            if (successorOf(raft, host) != host) {
                return host;
            }
        }
        return 0;
    }

    /** A voter that a group lacks since its recovery, on a host that is up. */
    private @Nullable Member missing(RaftView raft) {
        Catalogue.Entry group = catalogue.find(raft.envelope().groupId());
        List<Integer> wanted = group == null ? List.of() : group.hosts();
        for (int i = 0; i < wanted.size() && raft.membership().voters().size() < wanted.size(); i++) {
            int host = wanted.get(i);
            if (hosts.isFit(host) && raft.membership().voters().stream().noneMatch(voter -> voter.id() == host)) {
                return GroupSpec.member(host, i == 0 ? GroupSpec.PREFERRED : Member.DEFAULT_PRIORITY);
            }
        }
        return null;
    }

    private int successorOf(RaftView raft, int host) {
        return catalogue.successorIn(raft.envelope().groupId(), host);
    }

    /** A voter that belongs on another host, which is up. */
    private @Nullable Member replaced(RaftView raft, boolean onlyIfGone) {
        List<Member> voters = raft.membership().voters();
        for (int i = 0; i < voters.size(); i++) {
            int host = voters.get(i).id();
            int successor = successorOf(raft, host);
            if (successor != host && hosts.isFit(successor) && (!onlyIfGone || isGone(host))) {
                return voters.get(i);
            }
        }
        return null;
    }

    /** Whether a host is down, and an operator has given it up. */
    private boolean isGone(int host) {
        return !hosts.isUp(host)
                && (!catalogue.takesReplicas(host) || !memberHosts.get().contains(host));
    }
}
