package io.balsa.api;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * An atomic change of membership. Immutable: each method returns a new change.
 *
 * <p>A change names the membership that it is based on. It is refused if another change has taken effect since, so that two operators
 * cannot undo each other's work.
 *
 * @param fromIndex log index of that membership, from {@link ClusterOutcome.Done#index}
 * @param members members to add; for an existing id, its new address or priority
 * @param removed ids of the members to remove. A removed id can never be used again
 * @param learners members to add as learners, which they stay until they are promoted
 * @param promoted ids of the learners to make voters
 * @param demoted ids of the voters to make learners
 */
public record MembershipChange(
        long fromIndex,
        List<Member> members,
        List<Integer> removed,
        List<Member> learners,
        List<Integer> promoted,
        List<Integer> demoted) {
    /** @throws IllegalArgumentException if an id occurs twice */
    public MembershipChange {
        members = List.copyOf(members);
        removed = List.copyOf(removed);
        learners = List.copyOf(learners);
        promoted = List.copyOf(promoted);
        demoted = List.copyOf(demoted);
        List<Integer> ids = new ArrayList<>(removed);
        ids.addAll(demoted);
        ids.addAll(promoted);
        learners.forEach(learner -> ids.add(learner.id()));
        members.forEach(member -> ids.add(member.id()));
        if (ids.stream().distinct().count() < ids.size()) {
            throw new IllegalArgumentException("a change names each member once, was " + ids);
        }
    }

    /** An empty change, based on the membership with this log index. */
    public static MembershipChange from(long index) {
        return new MembershipChange(index, List.of(), List.of(), List.of(), List.of(), List.of());
    }

    /**
     * Adds a member, or changes the address or priority of an existing one. A new member receives the log first, and votes once it has
     * caught up. An existing learner stays a learner.
     */
    public MembershipChange put(Member member) {
        List<Member> all = new ArrayList<>(members);
        all.add(member);
        return new MembershipChange(fromIndex, all, removed, learners, promoted, demoted);
    }

    /** Adds a learner, which receives the log but is in no quorum until it is promoted. It must catch up first, as with {@link #put}. */
    public MembershipChange putLearner(Member learner) {
        List<Member> all = new ArrayList<>(learners);
        all.add(learner);
        return new MembershipChange(fromIndex, members, removed, all, promoted, demoted);
    }

    /** Makes learners voters, once they have caught up. */
    public MembershipChange promote(int... ids) {
        List<Integer> all = new ArrayList<>(promoted);
        Arrays.stream(ids).forEach(all::add);
        return new MembershipChange(fromIndex, members, removed, learners, all, demoted);
    }

    /**
     * Makes voters learners. They keep their ids and data, and can be promoted again. A member that is already a learner stays one. A demoted
     * leader hands over as soon as the change is done, so the outcome may still name it as the leader.
     *
     * <p>With {@link #promote} in the same change, this switches from the voters of one site to the learners of another.
     */
    public MembershipChange demote(int... ids) {
        List<Integer> all = new ArrayList<>(demoted);
        Arrays.stream(ids).forEach(all::add);
        return new MembershipChange(fromIndex, members, removed, learners, promoted, all);
    }

    /** Removes members. */
    public MembershipChange remove(int... ids) {
        List<Integer> all = new ArrayList<>(removed);
        Arrays.stream(ids).forEach(all::add);
        return new MembershipChange(fromIndex, members, all, learners, promoted, demoted);
    }
}
