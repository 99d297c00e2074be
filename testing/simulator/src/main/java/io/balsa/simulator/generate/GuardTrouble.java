package io.balsa.simulator.generate;

import io.balsa.simulator.NamedCursor.Touch;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.DemandAction;
import io.balsa.simulator.plan.LifeAction;
import io.balsa.simulator.plan.LoadAction;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Parameters;
import io.balsa.simulator.plan.Plan;
import io.balsa.simulator.plan.SiteAction;
import java.util.ArrayList;
import java.util.List;

/** Mistakes that a replica must refuse: a restart with a changed rule, and the use of another name's cursor. */
final class GuardTrouble {
    private static final int TOUCHES = 12;

    private GuardTrouble() {}

    /** Some of the plan's starts have a changed rule. Plans with a schedule to keep get none. */
    static Plan withChangedRules(Chance chance, Plan plan) {
        boolean hasSchedule = plan.actions().stream()
                .map(Plan.Timed::action)
                .anyMatch(action -> action instanceof DemandAction
                        || action instanceof SiteAction
                        || action instanceof LifeAction.Diverge);
        if (hasSchedule || plan.parameters().get(Parameter.CHECK_MS) == 0) {
            return plan;
        }
        List<Plan.Timed> changes = new ArrayList<>();
        for (Plan.Timed timed : plan.actions()) {
            if (timed.action() instanceof LifeAction.Start start && timed.atMs() > 0 && chance.below(2) == 0) {
                changes.add(new Plan.Timed(timed.atMs() - 1, new LifeAction.ChangeRule(start.node())));
            }
        }
        return plan.and(changes);
    }

    /** For a plan with identities. It gets TLS from the start. */
    static Plan withCursorOfAnotherName(Chance chance, Plan plan) {
        Parameters parameters = plan.parameters();
        List<Plan.Timed> touches = new ArrayList<>();
        for (int i = 0; i < TOUCHES; i++) {
            long atMs = i == 0 ? 0 : chance.below(parameters.get(Parameter.SAFETY_MS));
            touches.add(
                    new Plan.Timed(atMs, new LoadAction.TouchCursor(chance.below(2) == 0 ? Touch.OPEN : Touch.DELETE)));
        }
        // The other checks allow for a cursor that holds the log only in plans with a feed.
        return plan.with(parameters
                        .with(Parameter.IDENTITIES, 2)
                        .with(Parameter.FEED, Math.max(1, parameters.get(Parameter.FEED))))
                .and(touches);
    }
}
