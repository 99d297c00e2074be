package io.balsa.visualizer.recording;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/** Voters and their majorities. The engine's own count is not used, because a mistake may have broken it. */
final class Voters {
    private Voters() {}

    static List<Integer> ids(List<Member> members) {
        return members.stream().map(Member::id).toList();
    }

    /** Of both halves of a joint configuration, in order. */
    static List<Integer> of(Membership members) {
        return Stream.concat(members.voters().stream(), members.outgoing().stream())
                .map(Member::id)
                .distinct()
                .sorted()
                .toList();
    }

    /** Whether the nodes that pass a test are a majority, and in a joint configuration one of each half. */
    static boolean isMajority(Membership members, IntPredicate test) {
        return isMajority(members.voters(), test) && (!members.isJoint() || isMajority(members.outgoing(), test));
    }

    private static boolean isMajority(List<Member> half, IntPredicate test) {
        return 2 * half.stream().filter(voter -> test.test(voter.id())).count() > half.size();
    }

    /** {@code node 1}, {@code nodes 1 and 3}, {@code nodes 1, 2 and 3}. */
    static String names(List<Integer> ids) {
        if (ids.size() <= 1) {
            return ids.isEmpty() ? "no node" : "node " + ids.getFirst();
        }
        String most = ids.subList(0, ids.size() - 1).toString();
        return "nodes " + most.substring(1, most.length() - 1) + " and " + ids.getLast();
    }
}
