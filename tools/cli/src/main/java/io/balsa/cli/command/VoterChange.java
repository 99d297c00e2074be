package io.balsa.cli.command;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.ClusterRefusal;
import io.balsa.api.Member;
import io.balsa.api.MembershipChange;
import io.balsa.api.Reason;
import io.balsa.api.ReplicatedStateMachine;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Changes which members vote, for {@code balsa member switch} and {@code demote}, and waits until one of the new voters leads. It works towards
 * a set of voters, so a repeated command, or an attempt after a leader has crashed, does only what is left.
 */
final class VoterChange {
    static final String WHEN_UNKNOWN = "the change may still take effect, for example when a learner has caught up."
            + " Run the same command again to wait for it, or check with balsa member list";

    private static final Duration PAUSE = Duration.ofMillis(100);

    private final ReplicatedStateMachine cluster;
    private final long fromIndex;
    private final long deadlineNs;

    /** Whether an attempt may have taken effect, so that a refusal no longer means that nothing was changed. */
    private boolean isInDoubt;

    /** An end for which the words of other changes would mislead. */
    static final class Failure extends Exception {
        private static final long serialVersionUID = 1;

        Failure(String message) {
            super(message);
        }
    }

    /** @param fromIndex of the configuration that the operator has seen; negative for the present one */
    VoterChange(ReplicatedStateMachine cluster, Duration timeout, long fromIndex) {
        this.cluster = cluster;
        this.fromIndex = fromIndex;
        this.deadlineNs = System.nanoTime() + timeout.toNanos();
    }

    ClusterOutcome demote(ClusterOutcome.Done present, List<Integer> ids) throws Failure {
        return run(present, ids, voters -> without(voters, ids));
    }

    /** @throws UserError if fewer members would vote, which is more often a forgotten id than a wish */
    ClusterOutcome switchTo(ClusterOutcome.Done present, List<Integer> ids, boolean allowsFewer) throws Failure {
        return run(present, ids, voters -> {
            if (ids.size() < voters.size() && !allowsFewer) {
                throw new UserError("nothing was changed: only " + ids + " would vote, in place of " + voters
                        + ". Name all members that are to vote, or add --fewer-voters");
            }
            return ids;
        });
    }

    private ClusterOutcome run(ClusterOutcome.Done present, List<Integer> named, UnaryOperator<List<Integer>> choice)
            throws Failure {
        ClusterOutcome.Done start = await(present, now -> !now.membership().isJoint());
        if (start.membership().isJoint()) {
            return new ClusterOutcome.Unknown(Reason.DEADLINE);
        }
        if (named.stream().anyMatch(id -> start.membership().find(id) == null)) {
            return new ClusterOutcome.Refused(ClusterRefusal.UNKNOWN_MEMBER);
        }
        List<Integer> before = votersOf(start);
        List<Integer> voters = choice.apply(before);
        MembershipChange change = new MembershipChange(
                fromIndex < 0 ? start.index() : fromIndex,
                List.of(),
                List.of(),
                List.of(),
                without(voters, before),
                without(before, voters));
        ClusterOutcome outcome = carryOut(start, change, voters);
        return outcome instanceof ClusterOutcome.Done done ? awaitLeader(done, voters) : outcome;
    }

    /** Every attempt names the same configuration, so that none can undo the change of another operator. */
    private ClusterOutcome carryOut(ClusterOutcome.Done start, MembershipChange change, List<Integer> voters)
            throws Failure {
        ClusterOutcome.Done now = start;
        while (!hasVoters(now, voters)) {
            if (isOverdue()) {
                return new ClusterOutcome.Unknown(Reason.DEADLINE);
            }
            ClusterOutcome outcome = cluster.changeMembers(change, timeLeft()).join();
            if (outcome.isDone()) {
                return outcome;
            }
            isInDoubt |= outcome instanceof ClusterOutcome.Unknown;
            now = lookAgain(now);
            if (outcome instanceof ClusterOutcome.Refused refused
                    && isFinal(refused.why())
                    && !hasVoters(now, voters)) {
                return isInDoubt ? new ClusterOutcome.Unknown(Reason.LEADER_LOST) : explain(refused, change);
            }
        }
        return now;
    }

    /** The change that is under way may be this one, from an earlier command. */
    private boolean isFinal(ClusterRefusal why) {
        return why != ClusterRefusal.CHANGE_UNDER_WAY && !(why == ClusterRefusal.NOT_ASKED && isOverdue());
    }

    private static ClusterOutcome explain(ClusterOutcome.Refused refused, MembershipChange change) throws Failure {
        String learners = "one of the learners " + change.promoted();
        String reason = switch (refused.why()) {
            case SILENT_MEMBER -> learners + " does not answer; balsa status shows which. Start it, or leave it out";
            case NOT_CAUGHT_UP ->
                learners
                        + " has not stored and applied the log within balsa.raft.learner-timeout; balsa status shows"
                        + " which";
            case NO_MAJORITY ->
                "the change needs a majority of the present voters and of the new ones, and too few answer; balsa"
                        + " status shows which";
            default -> null;
        };
        if (reason != null) {
            throw new Failure("nothing was changed: " + reason);
        }
        return refused;
    }

    private ClusterOutcome awaitLeader(ClusterOutcome.Done done, List<Integer> voters) throws Failure {
        ClusterOutcome.Done now = await(done, next -> voters.contains(next.leaderId()));
        if (!voters.contains(now.leaderId())) {
            throw new Failure("the voters are now " + voters
                    + ", but none of them has become leader in time; check with balsa status");
        }
        return now;
    }

    /** @return the last answer, which does not meet the condition if the time is up */
    private ClusterOutcome.Done await(ClusterOutcome.Done known, Predicate<ClusterOutcome.Done> condition) {
        ClusterOutcome.Done now = known;
        while (!condition.test(now) && !isOverdue()) {
            now = lookAgain(now);
        }
        return now;
    }

    private ClusterOutcome.Done lookAgain(ClusterOutcome.Done known) {
        LockSupport.parkNanos(PAUSE.toNanos());
        return cluster.members(timeLeft()).join() instanceof ClusterOutcome.Done now ? now : known;
    }

    private boolean isOverdue() {
        return System.nanoTime() - deadlineNs >= 0;
    }

    private Duration timeLeft() {
        return Duration.ofNanos(Math.max(PAUSE.toNanos(), deadlineNs - System.nanoTime()));
    }

    private static boolean hasVoters(ClusterOutcome.Done now, List<Integer> voters) {
        return !now.membership().isJoint() && Set.copyOf(votersOf(now)).equals(Set.copyOf(voters));
    }

    private static List<Integer> votersOf(ClusterOutcome.Done now) {
        return now.membership().voters().stream().map(Member::id).toList();
    }

    private static List<Integer> without(List<Integer> ids, List<Integer> others) {
        return ids.stream().filter(id -> !others.contains(id)).toList();
    }
}
