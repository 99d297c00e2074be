package io.balsa.internal.membership;

import io.balsa.api.ClusterRefusal;
import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.MembershipChange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a change makes of a configuration, or why it cannot be.
 *
 * @param refusal    null for a change that can be
 * @param voters     after the change
 * @param learners   after the change
 * @param catchingUp those that were no members before, and those that are promoted
 */
public record ChangePlan(
        @Nullable ClusterRefusal refusal, List<Member> voters, List<Member> learners, List<Member> catchingUp) {
    /** {@code isTaken}: whether a member ever had that id, as far as this node heard beside the log. */
    public static ChangePlan of(MembershipChange change, Configurations configurations, IntPredicate isTaken) {
        return plan(change, configurations.membership(), isTaken.or(configurations.taken()::contains));
    }

    /** As {@link #of}, where the id of a former member may be used again. */
    public static ChangePlan withReturns(MembershipChange change, Configurations configurations) {
        return plan(change, configurations.membership(), id -> false);
    }

    private static ChangePlan plan(MembershipChange change, Membership present, IntPredicate isTaken) {
        ClusterRefusal refusal = refusalOf(change, present, isTaken);
        if (refusal != null) {
            return refused(refusal);
        }
        List<Member> voters = new ArrayList<>();
        List<Member> learners = new ArrayList<>();
        List<Member> catchingUp = new ArrayList<>();
        Membership named = new Membership(change.members(), List.of(), change.learners());
        for (Member member : present.withDetailsOf(named).all()) {
            if (change.promoted().contains(member.id())) {
                voters.add(member);
                catchingUp.add(member);
            } else if (change.demoted().contains(member.id())) {
                learners.add(member);
            } else if (!change.removed().contains(member.id())) {
                (votes(present, member.id()) ? voters : learners).add(member);
            }
        }
        for (Member member : named.all()) {
            if (present.find(member.id()) == null) {
                (votes(named, member.id()) ? voters : learners).add(member);
                catchingUp.add(member);
            }
        }
        if (voters.isEmpty()) {
            return refused(ClusterRefusal.NO_VOTER);
        }
        long addresses = Stream.concat(voters.stream(), learners.stream())
                .map(Member::address)
                .distinct()
                .count();
        boolean areApart = addresses == voters.size() + learners.size();
        return areApart ? new ChangePlan(null, voters, learners, catchingUp) : refused(ClusterRefusal.ADDRESS_TAKEN);
    }

    private static @Nullable ClusterRefusal refusalOf(
            MembershipChange change, Membership present, IntPredicate isTaken) {
        if (Stream.of(change.removed(), change.promoted(), change.demoted())
                .flatMap(List::stream)
                .anyMatch(id -> present.find(id) == null)) {
            return ClusterRefusal.UNKNOWN_MEMBER;
        }
        if (Stream.concat(change.learners().stream().map(Member::id), change.promoted().stream())
                .anyMatch(id -> votes(present, id))) {
            return ClusterRefusal.VOTES_ALREADY;
        }
        boolean isAnyTaken = Stream.concat(change.members().stream(), change.learners().stream())
                .anyMatch(member -> present.find(member.id()) == null && isTaken.test(member.id()));
        return isAnyTaken ? ClusterRefusal.ID_TAKEN : null;
    }

    private static boolean votes(Membership membership, int id) {
        return membership.voters().stream().anyMatch(voter -> voter.id() == id);
    }

    private static ChangePlan refused(ClusterRefusal why) {
        return new ChangePlan(why, List.of(), List.of(), List.of());
    }
}
