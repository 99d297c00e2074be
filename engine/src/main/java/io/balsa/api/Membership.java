package io.balsa.api;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The members of the cluster (a configuration in the Raft paper, §6). Each list is ordered by id. Immutable.
 *
 * @param voters the members that count in elections and commits
 * @param outgoing the voters of the old configuration during joint consensus, otherwise empty
 * @param learners the members that receive the log but are in no quorum. A voter that is being demoted is listed here and in
 *     {@code outgoing}, and votes until the joint consensus ends
 */
public record Membership(List<Member> voters, List<Member> outgoing, List<Member> learners) {
    public Membership {
        voters = sorted(voters);
        outgoing = sorted(outgoing);
        learners = sorted(learners);
    }

    /** A membership that has only voters. */
    public static Membership of(List<Member> voters) {
        return new Membership(voters, List.of(), List.of());
    }

    /** Whether elections and commits need a majority of both the old and the new voters. */
    public boolean isJoint() {
        return !outgoing.isEmpty();
    }

    /** The voter or learner with this id, or null. */
    public @Nullable Member find(int id) {
        Member found = find(id, voters);
        if (found == null) {
            found = find(id, outgoing);
        }
        return found == null ? find(id, learners) : found;
    }

    private static @Nullable Member find(int id, List<Member> members) {
        for (Member member : members) {
            if (member.id() == id) {
                return member;
            }
        }
        return null;
    }

    /** Every member once, ordered by id. */
    public List<Member> all() {
        if (outgoing.isEmpty() && learners.isEmpty()) {
            return voters;
        }
        List<Member> all = new ArrayList<>(voters);
        for (List<Member> others : List.of(outgoing, learners)) {
            for (Member member : others) {
                if (all.stream().noneMatch(known -> known.id() == member.id())) {
                    all.add(member);
                }
            }
        }
        return sorted(all);
    }

    /** The same members in the same roles, with address and priority taken from {@code other} for each member that it also has. */
    public Membership withDetailsOf(Membership other) {
        return new Membership(detailed(voters, other), detailed(outgoing, other), detailed(learners, other));
    }

    private static List<Member> detailed(List<Member> members, Membership other) {
        return members.stream()
                .map(member -> Objects.requireNonNullElse(other.find(member.id()), member))
                .toList();
    }

    private static List<Member> sorted(List<Member> members) {
        return members.stream()
                .sorted((a, b) -> Integer.compare(a.id(), b.id()))
                .toList();
    }
}
