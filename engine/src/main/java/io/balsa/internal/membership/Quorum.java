package io.balsa.internal.membership;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Majorities of a configuration (Raft §5.2, §5.4.2, §6): of its voters, and while it is joint of both halves separately.
 * Learners and strangers never count.
 */
public final class Quorum {
    /** A number each voter stands for; what it means is the caller's. */
    public interface Score {
        long of(int nodeId);
    }

    private final int[] voters;
    private final int[] outgoing;
    private final int[] all;
    private final long[] scratch;

    public Quorum(Membership membership) {
        voters = ids(membership.voters());
        outgoing = ids(membership.outgoing());
        all = IntStream.concat(IntStream.of(voters), IntStream.of(outgoing))
                .distinct()
                .sorted()
                .toArray();
        scratch = new long[Math.max(voters.length, outgoing.length)];
    }

    /** The learners, except the voters that a joint configuration is still demoting. */
    public static List<Member> nonVoters(Membership membership) {
        if (!membership.isJoint()) {
            return membership.learners();
        }
        List<Member> learners = new ArrayList<>(membership.learners());
        learners.removeAll(membership.outgoing());
        return learners;
    }

    private static int[] ids(List<Member> members) {
        return members.stream().mapToInt(Member::id).toArray();
    }

    public boolean isVoter(int nodeId) {
        for (int voter : all) {
            if (voter == nodeId) {
                return true;
            }
        }
        return false;
    }

    /** Every voter once, ordered by id. The array itself, not a copy: iteration allocates nothing. */
    public int[] voters() {
        return all;
    }

    /** The highest number that a majority has reached: of each half, the lower of the two. */
    public long reached(Score score) {
        long reached = reached(voters, score);
        return outgoing.length == 0 ? reached : Math.min(reached, reached(outgoing, score));
    }

    private long reached(int[] half, Score score) {
        int size = half.length;
        if (size == 0) {
            return Long.MIN_VALUE;
        }
        for (int i = 0; i < size; i++) {
            insert(score.of(half[i]), i);
        }
        return scratch[size - (size / 2 + 1)];
    }

    private void insert(long value, int sorted) {
        int at = sorted;
        while (at > 0 && scratch[at - 1] > value) {
            scratch[at] = scratch[at - 1];
            at--;
        }
        scratch[at] = value;
    }
}
