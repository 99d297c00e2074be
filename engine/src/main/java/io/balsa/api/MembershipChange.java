package io.balsa.api;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * What is to change about who is a member. All of it takes effect, or nothing does. Immutable: each method returns a new change.
 *
 * <p>A change names the configuration that it starts from. Once another change has taken effect, it is refused, so that two operators do
 * not undo each other.
 *
 * @param fromIndex log index of that configuration, as {@link ClusterOutcome.Done#index} tells it
 * @param members   who joins; or stays with another address or priority, when the id is a member's already
 * @param removed   ids of those who leave. An id that was removed is never used again
 * @param learners  who joins as a learner, and stays one until it is promoted
 * @param promoted  ids of learners that are to vote
 */
public record MembershipChange(
        long fromIndex, List<Member> members, List<Integer> removed, List<Member> learners, List<Integer> promoted) {
    /** @throws IllegalArgumentException when an id stands twice */
    public MembershipChange {
        members = List.copyOf(members);
        removed = List.copyOf(removed);
        learners = List.copyOf(learners);
        promoted = List.copyOf(promoted);
        List<Integer> ids = new ArrayList<>(removed);
        ids.addAll(promoted);
        learners.forEach(learner -> ids.add(learner.id()));
        members.forEach(member -> ids.add(member.id()));
        if (ids.stream().distinct().count() < ids.size()) {
            throw new IllegalArgumentException("a change names each member once, was " + ids);
        }
    }

    /** A change that adds no learner, and promotes none. */
    public MembershipChange(long fromIndex, List<Member> members, List<Integer> removed) {
        this(fromIndex, members, removed, List.of(), List.of());
    }

    /** Begins a change of the configuration with that log index. */
    public static MembershipChange from(long index) {
        return new MembershipChange(index, List.of(), List.of());
    }

    /** A member joins, or stays with another address or priority. It receives the log first, and votes once it has caught up. A learner stays one. */
    public MembershipChange put(Member member) {
        List<Member> all = new ArrayList<>(members);
        all.add(member);
        return new MembershipChange(fromIndex, all, removed, learners, promoted);
    }

    /** A member joins that receives the log, and is in no majority until it is promoted. It has to catch up first, as with {@link #put}. */
    public MembershipChange putLearner(Member learner) {
        List<Member> all = new ArrayList<>(learners);
        all.add(learner);
        return new MembershipChange(fromIndex, members, removed, all, promoted);
    }

    /** Learners vote, once they have caught up. */
    public MembershipChange promote(int... ids) {
        List<Integer> all = new ArrayList<>(promoted);
        Arrays.stream(ids).forEach(all::add);
        return new MembershipChange(fromIndex, members, removed, learners, all);
    }

    /** Members leave. */
    public MembershipChange remove(int... ids) {
        List<Integer> all = new ArrayList<>(removed);
        Arrays.stream(ids).forEach(all::add);
        return new MembershipChange(fromIndex, members, all, learners, promoted);
    }
}
