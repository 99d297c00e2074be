package io.balsa.internal.host.server;

import io.balsa.api.Member;
import io.balsa.api.MembershipChange;
import io.balsa.core.Raft;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.catalogue.GroupSpec;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the leader of a group does for its hosts: it moves replicas to the hosts that the catalogue names, and leadership off a host that should not lead or
 * back to the preferred one. Each leader acts on its own host's view of the catalogue. Only a move to a lost host is ever taken back, so a
 * stale view only delays a move.
 */
final class Placement {
    private final Catalogue catalogue;
    private final HostLinks hosts;

    Placement(Catalogue catalogue, HostLinks hosts) {
        this.catalogue = catalogue;
        this.hosts = hosts;
    }

    /** Whether the leader of this group has a step to take. */
    boolean isDue(Raft raft) {
        if (raft.envelope().groupId() == Catalogue.GROUP_ID) {
            // Its members are the hosts themselves, and it may be idle for so long that it never notices a hung disk.
            return !hosts.isFit(hosts.self()) && nextLeader(raft) != 0;
        }
        return replaced(raft) != null || missing(raft) != null || abandoned(raft) != 0 || nextLeader(raft) != 0;
    }

    /** Begins that step. The core refuses while the group is not ready for it, so the caller tries again. */
    void step(Raft raft) {
        Member missing = missing(raft);
        Member old = replaced(raft);
        int abandoned = abandoned(raft);
        int next = nextLeader(raft);
        if (next != 0) {
            raft.members().transfer(next);
        } else if (abandoned != 0) {
            raft.members()
                    .change(MembershipChange.from(raft.members().configurationIndex())
                            .remove(abandoned));
        } else if (old != null) {
            Member successor = GroupSpec.member(successorOf(raft, old.id()), old.priority());
            raft.members().change(addVoter(raft, successor).remove(old.id()));
        } else if (missing != null) {
            raft.members().change(addVoter(raft, missing));
        }
    }

    /** A replica that was readmitted while it caught up is a learner already. */
    private static MembershipChange addVoter(Raft raft, Member voter) {
        MembershipChange change = MembershipChange.from(raft.members().configurationIndex());
        boolean isLearner = raft.membership().learners().stream().anyMatch(learner -> learner.id() == voter.id());
        return isLearner ? change.promote(voter.id()) : change.put(voter);
    }

    /** A learner whose move has another target by now; 0 for none. */
    private int abandoned(Raft raft) {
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
    private @Nullable Member missing(Raft raft) {
        Catalogue.Entry group = catalogue.find(raft.envelope().groupId());
        List<Integer> wanted = group == null ? List.of() : group.hosts();
        for (int i = 0; i < wanted.size() && raft.membership().voters().size() < wanted.size(); i++) {
            int host = wanted.get(i);
            if (hosts.isFit(host)
                    && raft.membership().voters().stream().noneMatch(voter -> voter.id() == host)
                    && !raft.members().wasRemoved(host)) {
                return GroupSpec.member(host, i == 0 ? GroupSpec.PREFERRED : Member.DEFAULT_PRIORITY);
            }
        }
        return null;
    }

    private int successorOf(Raft raft, int host) {
        return catalogue.successorIn(raft.envelope().groupId(), host);
    }

    /** A voter that belongs on another host, which is up. */
    private @Nullable Member replaced(Raft raft) {
        List<Member> voters = raft.membership().voters();
        for (int i = 0; i < voters.size(); i++) {
            int successor = successorOf(raft, voters.get(i).id());
            if (successor != voters.get(i).id() && hosts.isFit(successor)) {
                return voters.get(i);
            }
        }
        return null;
    }

    /**
     * The voter that should lead instead of this one; 0 for none. A host that closes, or whose disk hangs, may be unable to bring an eligible
     * voter up to date. It then hands over to a drained or replaced host, which does that and hands over in turn.
     */
    private int nextLeader(Raft raft) {
        int next = bestVoter(raft, false);
        return next != 0 || hosts.isFit(hosts.self()) ? next : bestVoter(raft, true);
    }

    private int bestVoter(Raft raft, boolean takesAnyFitHost) {
        List<Member> voters = raft.membership().voters();
        boolean mayStay = mayLead(raft, hosts.self());
        int best = 0;
        int bestPriority = mayStay ? priorityOfSelf(voters) : -1;
        // Each group begins elsewhere, so that the leaderships of one host go to all others evenly.
        int start = Math.floorMod(
                Integer.rotateLeft(raft.envelope().groupId() * 0x9E3779B9, 16), Math.max(1, voters.size() - 1));
        int self = indexOfSelf(voters);
        for (int i = 0; i < voters.size() - 1; i++) {
            Member voter = voters.get((self + 1 + (start + i) % (voters.size() - 1)) % voters.size());
            boolean isBetter = voter.priority() > bestPriority
                    && (takesAnyFitHost ? hosts.isFit(voter.id()) : mayLead(raft, voter.id()))
                    && (!mayStay || hosts.isSteady(voter.id()))
                    && raft.members().mayFollow(voter.id());
            if (isBetter) {
                best = voter.id();
                bestPriority = voter.priority();
            }
        }
        return best;
    }

    private boolean mayLead(Raft raft, int host) {
        return hosts.isFit(host) && !catalogue.isDrained(host) && successorOf(raft, host) == host;
    }

    private int priorityOfSelf(List<Member> voters) {
        return voters.get(indexOfSelf(voters)).priority();
    }

    /** 0 for a leader that is being removed. */
    private int indexOfSelf(List<Member> voters) {
        for (int i = 0; i < voters.size(); i++) {
            if (voters.get(i).id() == hosts.self()) {
                return i;
            }
        }
        return 0;
    }
}
