package io.balsa.simulator.generate;

import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.DiskAction;
import io.balsa.simulator.plan.LifeAction;
import io.balsa.simulator.plan.MemberAction;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Plan;
import io.balsa.simulator.plan.Wording;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Damages the journals of a minority again and again, while they run and while they are down, so that they have to repair them. */
final class JournalTrouble {
    private static final double SHARE = 0.9;
    private static final int MOST_STRIKES = 6;
    /** The fewest nodes of which two are a minority. */
    private static final int NODES_FOR_TWO = 5;

    private static final long MAX_DOWN_MS = 1_000;
    private static final long SOON_MS = 300;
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
        actions.addAll(strikes(chance, node, endMs));
        if (nodes >= NODES_FOR_TWO && chance.below(2) == 0) {
            actions.addAll(strikes(chance, node % nodes + 1, endMs));
        }
        if (chance.below(2) == 0) {
            actions.addAll(scrubs(chance, actions));
        }
        return actions;
    }

    private static List<Plan.Timed> strikes(Chance chance, int node, long endMs) {
        List<Plan.Timed> actions = new ArrayList<>();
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

    /** One soon after each strike, before a purge removes the damage. */
    private static List<Plan.Timed> scrubs(Chance chance, List<Plan.Timed> strikes) {
        List<Plan.Timed> actions = new ArrayList<>();
        for (Plan.Timed strike : strikes) {
            int node = MemberTrouble.damagedBy(strike.action());
            if (node != 0) {
                actions.add(new Plan.Timed(strike.atMs() + chance.between(1, SOON_MS), new DiskAction.Scrub(node)));
            }
        }
        return actions;
    }

    /** Whether the other nodes remain a majority that can elect a leader without the damaged ones. */
    private static boolean leavesRoom(Plan plan) {
        return plan.parameters().get(Parameter.PROVISIONING) == 0
                && plan.actions().stream()
                        .map(Plan.Timed::action)
                        .noneMatch(action -> action instanceof MemberAction
                                || MemberTrouble.damagedBy(action) != 0
                                || DEMANDING.contains(Wording.kind(action)));
    }
}
