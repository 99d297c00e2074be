package io.balsa.simulator.nemesis;

import io.balsa.simulator.machine.Chance;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Damages the journal of one node again and again, while it runs and while it is down, so that it has to repair it. */
final class JournalTrouble {
    private static final double SHARE = 0.3;
    private static final int MOST_STRIKES = 6;
    private static final long MAX_DOWN_MS = 1_000;
    /** Actions that count on every node that they have not harmed themselves. */
    private static final Set<String> DEMANDING = Set.of("stand", "elect-within", "keep-leader");

    private JournalTrouble() {}

    static List<Plan.Timed> draw(Chance chance, Plan plan) {
        int nodes = plan.parameters().get(Parameter.NODES);
        long endMs = plan.parameters().get(Parameter.SAFETY_MS) - MAX_DOWN_MS;
        List<Plan.Timed> actions = new ArrayList<>();
        if (!chance.happens(SHARE) || nodes < 3 || endMs < 1 || !leavesRoom(plan)) {
            return actions;
        }
        int node = 1 + chance.below(nodes);
        for (int strikes = 1 + chance.below(MOST_STRIKES); strikes > 0; strikes--) {
            long atMs = chance.between(1, endMs);
            boolean restarts = chance.below(3) != 0;
            if (restarts) {
                actions.add(new Plan.Timed(
                        atMs, chance.below(2) == 0 ? new LifeAction.Stop(node) : new LifeAction.Crash(node)));
                actions.add(new Plan.Timed(atMs + chance.between(1, MAX_DOWN_MS), new LifeAction.Start(node)));
            }
            actions.add(new Plan.Timed(
                    atMs, chance.below(3) == 0 ? new DiskAction.DeleteSegment(node) : new DiskAction.Corrupt(node)));
        }
        return actions;
    }

    /** Whether the other nodes remain a majority that can elect a leader without this one. */
    private static boolean leavesRoom(Plan plan) {
        return plan.parameters().get(Parameter.PROVISIONING) == 0
                && plan.actions().stream()
                        .map(Plan.Timed::action)
                        .noneMatch(action -> action instanceof MemberAction
                                || MemberTrouble.damagedBy(action) != 0
                                || DEMANDING.contains(Wording.kind(action)));
    }
}
