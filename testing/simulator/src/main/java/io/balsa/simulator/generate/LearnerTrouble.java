package io.balsa.simulator.generate;

import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.Action;
import io.balsa.simulator.plan.DemandAction;
import io.balsa.simulator.plan.LifeAction;
import io.balsa.simulator.plan.MemberAction;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Plan;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * What a plan has of learners that stay: they join, are away for a while, and are promoted, removed, or left as they are. In half of these plans
 * voters are demoted, and the sites are switched there and back. Drawn apart from all
 * else: a plan without them is what it would be if there were none. Plans that lose data or demand a majority have none, because they count
 * every member as a voter.
 */
final class LearnerTrouble {
    private static final double SHARE = 0.3;
    private static final int MOST_LEARNERS = 2;
    private static final long MAX_GAP_MS = 8_000;
    /** Within which a change is often still under way. */
    private static final long SOON_MS = 400;

    private final Chance chance;
    private final Plan plan;
    private final long endMs;
    private final List<Plan.Timed> actions = new ArrayList<>();

    LearnerTrouble(Chance chance, Plan plan) {
        this.chance = chance;
        this.plan = plan;
        this.endMs = SnapshotTrouble.endOf(plan.parameters(), plan.actions());
    }

    /** What is done beside all else; nothing in most plans. */
    List<Plan.Timed> draw() {
        boolean countsVoters = plan.actions().stream()
                .map(Plan.Timed::action)
                .anyMatch(action -> action instanceof DemandAction || MemberTrouble.damagedBy(action) != 0);
        if (countsVoters || !chance.happens(SHARE)) {
            return actions;
        }
        IntPredicate exists = plan.existing();
        List<Integer> learners = new ArrayList<>();
        int id = 0;
        for (int left = 1 + chance.below(MOST_LEARNERS); left > 0; left--) {
            do {
                id++;
            } while (exists.test(id));
            live(id);
            learners.add(id);
        }
        // A readmitted node stays down after the healing, which leaves no majority once only two voters are left.
        boolean sparesOne = plan.actions().stream().anyMatch(timed -> timed.action() instanceof MemberAction.Readmit);
        if (chance.below(2) == 0 && !sparesOne) {
            switchSites(learners);
        }
        return actions;
    }

    private void switchSites(List<Integer> learners) {
        int nodes = plan.parameters().get(Parameter.NODES);
        List<Integer> founders = IntStream.rangeClosed(1, nodes).boxed().toList();
        boolean isAway = false;
        for (long atMs = chance.between(1, MAX_GAP_MS); atMs < endMs; atMs += chance.between(1, MAX_GAP_MS)) {
            if (chance.below(3) == 0) {
                add(atMs, new MemberAction.Demote(1 + chance.below(nodes)));
            } else {
                isAway = !isAway;
                add(atMs, new MemberAction.Switch(isAway ? learners : founders));
            }
            if (chance.below(3) == 0) {
                add(atMs + chance.between(0, SOON_MS), new LifeAction.CrashLeader(chance.between(1, MAX_GAP_MS)));
            }
        }
    }

    private void live(int id) {
        long joinsMs = chance.between(1, MAX_GAP_MS);
        add(joinsMs, new MemberAction.AddLearner(id));
        if (chance.below(2) == 0) {
            long leavesMs = joinsMs + chance.between(1, MAX_GAP_MS);
            add(leavesMs, new LifeAction.Crash(id));
            add(leavesMs + chance.between(1, MAX_GAP_MS), new LifeAction.Start(id));
        }
        long laterMs = joinsMs + chance.between(1, 2 * MAX_GAP_MS);
        switch (chance.below(3)) {
            case 0 -> add(laterMs, new MemberAction.Promote(id));
            case 1 -> add(laterMs, new MemberAction.Remove(id));
            default -> {}
        }
    }

    private void add(long atMs, Action action) {
        if (atMs < endMs) {
            actions.add(new Plan.Timed(atMs, action));
        }
    }
}
