package io.balsa.simulator.generate;

import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.MemberAction;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Plan;
import java.util.List;

/**
 * Moves to a mistyped address. Drawn apart from all else: a plan without one is what it would be if there were none. An accepted move costs one
 * member until it is undone, so only plans that can spare a member have one.
 */
final class MemberMistakes {
    private static final double SHARE = 0.4;
    private static final int LEAST_NODES = 3;

    private MemberMistakes() {}

    static List<Plan.Timed> draw(Chance chance, Plan plan) {
        int nodes = plan.parameters().get(Parameter.NODES);
        long endMs = SnapshotTrouble.endOf(plan.parameters(), plan.actions());
        boolean canSpareOne = nodes >= LEAST_NODES
                && plan.actions().stream().noneMatch(timed -> ReadmissionTrouble.needsAll(timed.action()));
        if (!canSpareOne || endMs < 2 || !chance.happens(SHARE)) {
            return List.of();
        }
        return List.of(new Plan.Timed(chance.between(1, endMs - 1), new MemberAction.Mistype(1 + chance.below(nodes))));
    }
}
