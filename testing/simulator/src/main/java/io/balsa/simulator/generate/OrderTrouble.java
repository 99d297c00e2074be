package io.balsa.simulator.generate;

import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.DiskAction;
import io.balsa.simulator.plan.LifeAction;
import io.balsa.simulator.plan.LinkAction;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Parameters;
import io.balsa.simulator.plan.Plan;
import java.util.ArrayList;
import java.util.List;

/** What threatens the order of commands: reserved ids, rejections, a full session table and an absent founder. Drawn apart from all else. */
final class OrderTrouble {
    private static final double SHARE = 0.3;
    private static final int LEAST_REMOTE_PERCENT = 50;
    private static final int LEAST_NODES = 3;

    /** In election timeouts: enough for a new cluster to elect a leader. */
    private static final int FOUNDING_TIMEOUTS = 4;

    /** Longer than the founder's last frames take, so that no node hears them. */
    private static final int DOWN_MS = 50;

    private static final int MAX_LOSS_PERCENT = 15;
    private static final int MAX_THINK_MS = 300;
    private static final int LEAST_IN_FLIGHT = 3;

    private OrderTrouble() {}

    static Plan draw(Chance chance, Plan plan) {
        Parameters parameters = plan.parameters();
        if (parameters.get(Parameter.SESSIONS) == 0 || !chance.happens(SHARE)) {
            return plan;
        }
        // Only calls that overlap can be reordered.
        parameters = parameters
                .with(Parameter.THINK_MS, Math.min(MAX_THINK_MS, parameters.get(Parameter.THINK_MS)))
                .with(Parameter.IN_FLIGHT, Math.max(LEAST_IN_FLIGHT, parameters.get(Parameter.IN_FLIGHT)));
        if (chance.below(2) == 0) {
            parameters = withAny(parameters, Parameter.RESERVED_PERCENT, chance);
        }
        if (parameters.get(Parameter.STREAMS) != 0) {
            parameters = withAny(parameters, Parameter.REJECTED_PERCENT, chance);
        }
        if (chance.below(3) == 0) {
            int remotePercent = Math.max(LEAST_REMOTE_PERCENT, parameters.get(Parameter.REMOTE_PERCENT));
            parameters =
                    withAny(parameters, Parameter.MAX_SESSIONS, chance).with(Parameter.REMOTE_PERCENT, remotePercent);
        }
        boolean isFounderAbsent = parameters.get(Parameter.NODES) >= LEAST_NODES && chance.below(2) == 0;
        return isFounderAbsent ? withAbsentFounder(plan.with(parameters), chance) : plan.with(parameters);
    }

    private static Parameters withAny(Parameters parameters, Parameter parameter, Chance chance) {
        return parameters.with(parameter, 1 + chance.below(parameter.most()));
    }

    /** The founder is away from the start, or since all nodes restarted before the first call. */
    private static Plan withAbsentFounder(Plan plan, Chance chance) {
        Parameters parameters = plan.parameters();
        int nodes = parameters.get(Parameter.NODES);
        int absent = 1 + chance.below(nodes);
        int electionMs = parameters.get(Parameter.ELECTION_MS);
        int fromMs = chance.below(2) * FOUNDING_TIMEOUTS * electionMs;
        long endMs = SnapshotTrouble.endOf(parameters, plan.actions());
        List<Plan.Timed> actions = new ArrayList<>();
        actions.add(new Plan.Timed(fromMs, new LifeAction.Crash(absent)));
        for (int node = 1; node <= nodes; node++) {
            if (fromMs > 0 && parameters.get(Parameter.SNAPSHOT_LOG_BYTES) != 0) {
                actions.add(new Plan.Timed(fromMs - electionMs / 2, new DiskAction.TakeSnapshot(node)));
            }
            if (node != absent) {
                actions.add(new Plan.Timed(fromMs, new LifeAction.Crash(node)));
                actions.add(new Plan.Timed(fromMs + DOWN_MS, new LifeAction.Start(node)));
            }
        }
        long untilMs = chance.between(endMs / 2, endMs - 1);
        actions.add(new Plan.Timed(fromMs, new LinkAction.Loss(0, 0, 1 + chance.below(MAX_LOSS_PERCENT))));
        actions.add(new Plan.Timed(untilMs, new LinkAction.Calm()));
        actions.add(new Plan.Timed(untilMs, new LifeAction.Start(absent)));
        return plan.with(parameters.with(Parameter.FIRST_CALL_MS, fromMs)).and(actions);
    }
}
