package io.balsa.simulator.generate;

import io.balsa.simulator.Divergences.Symptom;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.Action;
import io.balsa.simulator.plan.DemandAction;
import io.balsa.simulator.plan.DiskAction;
import io.balsa.simulator.plan.LifeAction;
import io.balsa.simulator.plan.MemberAction;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Parameters;
import io.balsa.simulator.plan.Plan;
import java.util.ArrayList;
import java.util.List;

/**
 * Has the nodes compare their state machines in most plans, and in some makes one node diverge, now and then. Drawn from a stream of its
 * own.
 */
final class DivergenceTrouble {
    private static final double CHECKED_SHARE = 0.9;
    /** Few plans leave all members by themselves, so these lose the actions that do not. */
    private static final double CLEARED_SHARE = 0.05;

    private static final int CLEARING = 1;
    private static final int[] INTERVALS_MS = {250, 1_000, 1_000, 2_000};
    private static final int MOST_FAULTS = 3;

    private DivergenceTrouble() {}

    static Plan draw(Chance chance, Plan drawn) {
        if (!chance.happens(CHECKED_SHARE)) {
            return drawn;
        }
        Parameters parameters = drawn.parameters();
        int nodes = parameters.get(Parameter.NODES);
        boolean canRepair = nodes >= 3 && parameters.get(Parameter.SNAPSHOT_LOG_BYTES) != 0;
        List<Plan.Timed> harmless = drawn.actions().stream()
                .filter(timed -> leavesAllMembers(timed.action()))
                .toList();
        boolean isCleared = canRepair && chance.branch(CLEARING).happens(CLEARED_SHARE);
        Plan plan = isCleared ? new Plan(drawn.seed(), parameters, harmless).withNodes(nodes) : drawn;
        List<Plan.Timed> faults = new ArrayList<>();
        if (isCleared || canRepair && drawn.actions().equals(harmless)) {
            int victim = 1 + chance.below(nodes);
            for (int left = 1 + chance.below(MOST_FAULTS); left > 0; left--) {
                Symptom symptom = chance.below(2) == 0 ? Symptom.RESULTS : Symptom.STATE;
                long atMs = chance.below(parameters.get(Parameter.SAFETY_MS));
                faults.add(new Plan.Timed(atMs, new LifeAction.Diverge(victim, symptom)));
            }
        }
        int intervalMs = INTERVALS_MS[chance.below(INTERVALS_MS.length)];
        return plan.with(parameters.with(Parameter.CHECK_MS, intervalMs)).and(faults);
    }

    /** A repair can be demanded only if the other members stay a majority, and have their data once all is healed. */
    static boolean leavesAllMembers(Action action) {
        return switch (action) {
            case LifeAction life -> !(life instanceof LifeAction.Wipe);
            case MemberAction member -> member instanceof MemberAction.Transfer;
            case DiskAction disk ->
                disk instanceof DiskAction.Stall
                        || disk instanceof DiskAction.SlowSync
                        || disk instanceof DiskAction.SlowRead
                        || disk instanceof DiskAction.FailOnce
                        || disk instanceof DiskAction.FailOften
                        || disk instanceof DiskAction.TakeSnapshot
                        || disk instanceof DiskAction.DamageSnapshot
                        || disk instanceof DiskAction.DeleteSnapshot
                        || disk instanceof DiskAction.Repair;
            default -> !(action instanceof DemandAction);
        };
    }
}
