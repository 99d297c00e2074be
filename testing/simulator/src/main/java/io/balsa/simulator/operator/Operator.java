package io.balsa.simulator.operator;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.ClusterRefusal;
import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.MembershipChange;
import io.balsa.simulator.ClusterCall;
import io.balsa.simulator.Node;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import io.balsa.simulator.check.OperatorRecord;
import io.balsa.simulator.machine.SimTransport;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The operator's requests to a running cluster. It asks for the members, names the configuration that was told, and begins again as long as the cluster refuses a
 * change for a reason that passes, or nobody can say what became of it. Each question goes to another node.
 */
public final class Operator {
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final int MOST_ATTEMPTS = 12;
    /** Another attempt finds the same. */
    private static final Set<ClusterRefusal> FOR_GOOD = EnumSet.of(
            ClusterRefusal.NO_VOTER,
            ClusterRefusal.ID_TAKEN,
            ClusterRefusal.VOTES_ALREADY,
            ClusterRefusal.ADDRESS_TAKEN,
            ClusterRefusal.UNKNOWN_MEMBER);

    private final Machines machines;
    private final OperatorRecord record;
    private final Simulation simulation;
    private int questions;
    private int open;
    private int mistyped;
    private int holdRequests;
    private boolean isAway;

    public Operator(Machines machines, OperatorRecord record) {
        this.machines = machines;
        this.record = record;
        this.simulation = record.simulation();
    }

    /** Changes the members, whatever configuration is in force. */
    public boolean change(List<Integer> added, List<Integer> removed) {
        added.forEach(machines::join);
        new Change(now -> whatIsLeft(now, added, removed)).attempt(MOST_ATTEMPTS);
        return !added.isEmpty() || !removed.isEmpty();
    }

    /** Makes a change that does no harm when it is made twice, whatever configuration is in force. */
    public boolean change(UnaryOperator<MembershipChange> wanted) {
        new Change(now -> wanted.apply(MembershipChange.from(now.index()))).attempt(MOST_ATTEMPTS);
        return true;
    }

    /** Makes these members the voters, and all other voters learners. */
    public boolean switchTo(List<Integer> voters) {
        new Change(now -> switchOf(now, voters)).attempt(MOST_ATTEMPTS);
        return true;
    }

    /** Null if these are the voters already. */
    private static @Nullable MembershipChange switchOf(ClusterOutcome.Done now, List<Integer> voters) {
        List<Integer> present =
                now.membership().voters().stream().map(Member::id).toList();
        List<Integer> promoted = voters.stream()
                .filter(id -> now.membership().find(id) != null && !present.contains(id))
                .toList();
        List<Integer> demoted =
                present.stream().filter(id -> !voters.contains(id)).toList();
        return promoted.isEmpty() && demoted.isEmpty()
                ? null
                : new MembershipChange(now.index(), List.of(), List.of(), List.of(), promoted, demoted);
    }

    /** An attempt of unknown outcome may have done it: null then. */
    private static @Nullable MembershipChange whatIsLeft(
            ClusterOutcome.Done now, List<Integer> added, List<Integer> removed) {
        Membership members = now.membership();
        List<Integer> leaving =
                removed.stream().filter(id -> members.find(id) != null).toList();
        boolean isDone = leaving.isEmpty() && added.stream().allMatch(id -> members.find(id) != null);
        return isDone ? null : change(now.index(), added, leaving);
    }

    /** Changes the members if the configuration of that index is in force; asks once. */
    public boolean changeFrom(long index, List<Integer> added, List<Integer> removed) {
        added.forEach(machines::join);
        return ask(node -> node.changeMembers(change(index, added, removed), PATIENCE), outcome -> {});
    }

    /** Moves a member to an address where nobody listens, and back again. */
    public boolean mistype(int id) {
        Member wrong = new Member(id, SimTransport.NOWHERE + id, Member.DEFAULT_PRIORITY);
        return ask(node -> node.members(PATIENCE), members -> {
            if (members instanceof ClusterOutcome.Done now && now.membership().find(id) != null) {
                MembershipChange move = MembershipChange.from(now.index()).put(wrong);
                boolean isAsked = !isAway
                        && ask(node -> node.changeMembers(move, PATIENCE), outcome -> {
                            if (outcome instanceof ClusterOutcome.Refused) {
                                mistyped--;
                            } else {
                                correct(id);
                            }
                        });
                mistyped += isAsked ? 1 : 0;
            }
        });
    }

    /** Goes on after healing too: nothing else brings the member back. */
    private void correct(int id) {
        Runnable again = () -> simulation.in(PAUSE, () -> correct(id));
        Consumer<ClusterOutcome> corrected = outcome -> {
            if (outcome.isDone()) {
                mistyped--;
            } else {
                again.run();
            }
        };
        // No leader can reply to the member with the wrong address.
        Predicate<Node> canAnswer = node -> node.id() != id || node.isLeader();
        boolean isAsked = ask(canAnswer, node -> node.members(PATIENCE), members -> {
            if (members instanceof ClusterOutcome.Done now) {
                MembershipChange back = MembershipChange.from(now.index()).put(SimulationOptions.member(id));
                if (ask(canAnswer, node -> node.changeMembers(back, PATIENCE), corrected)) {
                    return;
                }
            }
            again.run();
        });
        if (!isAsked) {
            again.run();
        }
    }

    /** Whether a member may still have a mistyped address. */
    public boolean hasMistyped() {
        return mistyped > 0;
    }

    /** Has a member lead, or the best when it is 0; asks once. */
    public boolean transfer(int successor) {
        return ask(node -> node.transferLeadership(successor, PATIENCE), outcome -> {});
    }

    /** Has a member taken in again as a new life. */
    public void readmit(int member) {
        readmit(member, MOST_ATTEMPTS);
    }

    private void readmit(int member, int attempts) {
        if (!isAway && attempts > 0) {
            ask(node -> node.readmit(member, PATIENCE), outcome -> {
                if (!outcome.isDone()) {
                    simulation.in(PAUSE, () -> readmit(member, attempts - 1));
                }
            });
        }
    }

    /** Adds the learners of a standby site, however long that takes. */
    public void addLearners(List<Integer> learners) {
        learners.forEach(machines::join);
        new Change(now -> {
                    List<Member> missing = learners.stream()
                            .filter(id -> now.membership().find(id) == null)
                            .map(SimulationOptions::member)
                            .toList();
                    return missing.isEmpty()
                            ? null
                            : new MembershipChange(now.index(), List.of(), List.of(), missing, List.of(), List.of());
                })
                .attempt(Integer.MAX_VALUE);
    }

    /** Holds the cluster's version, or releases it. A later request ends the retries of an earlier one. */
    public boolean holdUpgrade(boolean holds) {
        if (!holds) {
            record.onHold(false);
        }
        holdUpgrade(holds, ++holdRequests, MOST_ATTEMPTS);
        return true;
    }

    private void holdUpgrade(boolean holds, int request, int attempts) {
        if (isAway || request != holdRequests || attempts == 0) {
            return;
        }
        Runnable again = () -> simulation.in(PAUSE, () -> holdUpgrade(holds, request, attempts - 1));
        boolean isAsked = ask(node -> holds ? node.holdUpgrade(PATIENCE) : node.releaseUpgrade(PATIENCE), outcome -> {
            if (!outcome.isDone()) {
                again.run();
            } else if (holds && holdRequests == 1 && !isAway) {
                // A release that is still in flight could end a later hold.
                record.onHold(true);
            }
        });
        if (!isAsked) {
            again.run();
        }
    }

    /** Begins nothing more. */
    public void leave() {
        isAway = true;
    }

    /** Whether it may begin something. */
    public boolean isThere() {
        return !isAway;
    }

    /** Whether nothing that was asked for still waits for its outcome. */
    public boolean isQuiet() {
        return open == 0;
    }

    private static MembershipChange change(long index, List<Integer> added, List<Integer> removed) {
        return new MembershipChange(
                index,
                added.stream().map(SimulationOptions::member).toList(),
                removed,
                List.of(),
                List.of(),
                List.of());
    }

    private boolean ask(Function<Node, ClusterCall> question, Consumer<ClusterOutcome> then) {
        return ask(_ -> true, question, then);
    }

    private boolean ask(Predicate<Node> among, Function<Node, ClusterCall> question, Consumer<ClusterOutcome> then) {
        List<Node> up = simulation.nodes().stream()
                .filter(node -> node.isUp() && machines.isInReach(node.id()))
                .filter(among)
                .toList();
        if (up.isEmpty()) {
            return false;
        }
        open++;
        look(question.apply(up.get(questions++ % up.size())), then);
        return true;
    }

    private void look(ClusterCall call, Consumer<ClusterOutcome> then) {
        if (call.isOpen()) {
            simulation.in(PAUSE, () -> look(call, then));
        } else {
            open--;
            then.accept(call.outcome());
        }
    }

    private final class Change {
        private final Function<ClusterOutcome.Done, @Nullable MembershipChange> wanted;

        Change(Function<ClusterOutcome.Done, @Nullable MembershipChange> wanted) {
            this.wanted = wanted;
        }

        void attempt(int attempts) {
            boolean isAsked = !isAway
                    && ask(node -> node.members(PATIENCE), outcome -> {
                        if (outcome instanceof ClusterOutcome.Done now) {
                            propose(now, attempts);
                        } else {
                            attemptLater(attempts);
                        }
                    });
            if (!isAsked) {
                attemptLater(attempts);
            }
        }

        private void attemptLater(int attempts) {
            if (!isAway && attempts > 1) {
                simulation.in(PAUSE, () -> attempt(attempts - 1));
            }
        }

        private void propose(ClusterOutcome.Done now, int attempts) {
            MembershipChange change = wanted.apply(now);
            if (change == null || isAway) {
                return;
            }
            ask(node -> node.changeMembers(change, PATIENCE), outcome -> {
                boolean isRefusedForGood =
                        outcome instanceof ClusterOutcome.Refused refused && FOR_GOOD.contains(refused.why());
                if (!outcome.isDone() && !isRefusedForGood) {
                    attemptLater(attempts);
                }
            });
        }
    }
}
