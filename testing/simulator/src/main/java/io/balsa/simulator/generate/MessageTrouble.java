package io.balsa.simulator.generate;

import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.Action;
import io.balsa.simulator.plan.DemandAction;
import io.balsa.simulator.plan.LifeAction;
import io.balsa.simulator.plan.LoadAction;
import io.balsa.simulator.plan.MemberAction;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Parameters;
import io.balsa.simulator.plan.Plan;
import io.balsa.simulator.plan.SiteAction;
import java.util.ArrayList;
import java.util.List;

/** Bursts of messages, listeners that stall, and changes of leader meanwhile. In half of the plans the budget holds only a few bursts. */
final class MessageTrouble {
    private static final int MOST_STALLS = 6;
    private static final long LONGEST_STALL_MS = 3_000;

    private MessageTrouble() {}

    static Plan draw(Chance chance, Plan plan) {
        Parameters parameters = plan.parameters();
        if (parameters.get(Parameter.MESSAGES) == 0) {
            return plan;
        }
        parameters = parameters.with(Parameter.MESSAGE_BURST, (int) chance.between(1, Parameter.MESSAGE_BURST.most()));
        if (chance.happens(0.5)) {
            parameters = parameters.with(Parameter.MESSAGE_BYTES, Parameter.MESSAGE_BYTES.least() << chance.below(3));
        }
        // Recoveries and demands need the members to themselves.
        boolean mayChangeLeader = plan.actions().stream()
                .noneMatch(timed -> timed.action() instanceof SiteAction || timed.action() instanceof DemandAction);
        long endMs = parameters.get(Parameter.SAFETY_MS);
        int nodes = parameters.get(Parameter.NODES);
        List<Plan.Timed> actions = new ArrayList<>();
        for (int left = 1 + chance.below(MOST_STALLS); left > 0; left--) {
            long atMs = chance.between(0, endMs - 1);
            long ms = chance.between(1, Math.min(LONGEST_STALL_MS, endMs - atMs));
            actions.add(new Plan.Timed(atMs, new LoadAction.StallListener((int) chance.between(-nodes, nodes), ms)));
            if (mayChangeLeader && chance.happens(0.3)) {
                Action change = chance.happens(0.5) ? new LifeAction.CrashLeader(ms) : new MemberAction.Transfer(0);
                actions.add(new Plan.Timed(atMs + chance.between(0, ms - 1), change));
            }
        }
        return plan.with(parameters).and(actions);
    }
}
