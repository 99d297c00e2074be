package io.balsa.simulator.generate;

import io.balsa.simulator.Divergences.Symptom;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.Action;
import io.balsa.simulator.plan.DemandAction;
import io.balsa.simulator.plan.LifeAction;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Parameters;
import io.balsa.simulator.plan.Plan;
import java.util.List;

/** Commands, timers and session events throw on every replica, with streams, listeners and readers. In some plans one replica throws alone too. */
final class RollbackTrouble {
    private static final int CHECK_MS = 1_000;

    /** Every replica does the same, so more of them only take time. */
    private static final int MOST_NODES = 5;

    private RollbackTrouble() {}

    /** Not in a plan that demands a certain speed, or whose slow state machine makes the leader divide the timers of one deadline. */
    static Plan draw(Chance chance, Plan drawn) {
        Parameters parameters = drawn.parameters();
        List<Action> actions = drawn.actions().stream().map(Plan.Timed::action).toList();
        if (parameters.get(Parameter.SESSIONS) == 0
                || parameters.get(Parameter.NODES) > MOST_NODES
                || parameters.get(Parameter.LEARNERS) > 0
                || parameters.hasDefaultLimits()
                || actions.stream().anyMatch(RollbackTrouble::isAboutSpeed)) {
            return drawn;
        }
        Plan plan = EventTrouble.draw(
                chance,
                drawn.with(parameters
                        .with(Parameter.ROLLBACKS, 1)
                        .with(Parameter.STREAMS, 1)
                        .with(Parameter.MESSAGES, 1)
                        .with(Parameter.REJECTED_PERCENT, Parameter.REJECTED_PERCENT.most())));
        boolean canRepair = parameters.get(Parameter.NODES) >= 3
                && parameters.get(Parameter.SNAPSHOT_LOG_BYTES) != 0
                && actions.stream().allMatch(DivergenceTrouble::leavesAllMembers)
                && actions.stream().noneMatch(LifeAction.Diverge.class::isInstance);
        if (!canRepair || chance.happens(0.5)) {
            return plan;
        }
        Action fault = new LifeAction.Diverge(1 + chance.below(parameters.get(Parameter.NODES)), Symptom.RESULTS);
        return plan.with(plan.parameters().with(Parameter.CHECK_MS, CHECK_MS))
                .and(List.of(new Plan.Timed(chance.below(parameters.get(Parameter.SAFETY_MS)), fault)));
    }

    private static boolean isAboutSpeed(Action action) {
        return (action instanceof DemandAction && !(action instanceof DemandAction.Stand))
                || action instanceof LifeAction.SlowApply
                || action instanceof LifeAction.SlowCommand
                || action instanceof LifeAction.SlowReplay;
    }
}
