package io.balsa.simulator.generate;

import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.LifeAction;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Parameters;
import io.balsa.simulator.plan.Plan;

/** Members with different limits, commands of any length, and restarts that change the limits (Rule 88). */
final class LimitTrouble {
    private static final int LEAST_LENGTHS_PERCENT = 30;

    private LimitTrouble() {}

    static Plan draw(Chance chance, Plan plan) {
        Parameters parameters =
                plan.parameters().with(Parameter.MIXED_LIMITS, 1 + chance.below(Parameter.MIXED_LIMITS.most()));
        if (plan.actions().stream().anyMatch(timed -> PortHints.needsMembersToItself(timed.action()))) {
            return plan.with(parameters);
        }
        Additions added = new Additions(chance, plan);
        for (long atMs = added.timeouts(3, 12); atMs + added.electionMs < added.endMs; atMs += added.timeouts(6, 30)) {
            added.at(atMs, new LifeAction.CrashLeader(added.timeouts(0.1, 1)));
        }
        int percent = Math.max(LEAST_LENGTHS_PERCENT, parameters.get(Parameter.LENGTHS_PERCENT));
        return added.addTo(plan.with(parameters.with(Parameter.LENGTHS_PERCENT, percent)));
    }
}
