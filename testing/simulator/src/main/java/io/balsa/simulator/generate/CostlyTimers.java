package io.balsa.simulator.generate;

import io.balsa.simulator.Registers;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.Action;
import io.balsa.simulator.plan.DemandAction;
import io.balsa.simulator.plan.LifeAction;
import io.balsa.simulator.plan.LoadAction;
import io.balsa.simulator.plan.LoadAction.Calls;
import io.balsa.simulator.plan.LoadAction.Place;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Parameters;
import io.balsa.simulator.plan.Plan;
import java.util.ArrayList;
import java.util.List;

/** Repeating timers that need two to five times the time, beside light callers. As {@link Overloads}, it replaces the plan that was drawn. */
final class CostlyTimers {
    private static final long BEGIN_MS = 3_000;
    private static final long LASTING_MS = 12_000;
    private static final int TIMEOUT_MS = 5_000;

    /** The cluster time must be current again for the calls in this time after the timers. */
    private static final long AFTER_MS = 2_500;

    private CostlyTimers() {}

    static Plan draw(Chance chance, Plan drawn) {
        List<Plan.Timed> actions = new ArrayList<>();
        boolean areTogether = chance.happens(0.5);
        long costUs = chance.between(2_000, 20_000);
        long workMs = chance.between(200, 1_500);
        long periodMs = workMs / chance.between(2, 5);
        int count = (int) (workMs * 1_000 / costUs);
        long spreadMs = areTogether ? 0 : periodMs;
        add(actions, 0, new LoadAction.RepeatTimers(count, costUs, periodMs, spreadMs, 40, LASTING_MS));
        long callingMs = LASTING_MS + AFTER_MS;
        add(actions, 0, new DemandAction.ServeLightCallers(0, 0, callingMs));
        Calls calls = chance.happens(0.5) ? Calls.MIXED : Calls.COMMANDS;
        Place place = Place.values()[chance.below(Place.values().length)];
        int perSecond = (int) chance.between(10, 60);
        add(actions, 0, new LoadAction.OfferLoad(place, 1, calls, Registers.LONG_LENGTH, perSecond, callingMs));
        int trouble = chance.below(3);
        if (trouble == 1) {
            add(
                    actions,
                    0,
                    new LoadAction.OfferWork(1, Place.REMOTE, 1, Calls.COMMANDS, 5_000, 0, 200, LASTING_MS / 2));
        } else if (trouble == 2) {
            add(actions, chance.between(4_000, 8_000), new LifeAction.CrashLeader(2 * LASTING_MS));
        }
        return new Plan(drawn.seed(), parameters(chance, drawn, callingMs), List.of()).and(actions);
    }

    private static Parameters parameters(Chance chance, Plan drawn, long callingMs) {
        return Parameters.SIMPLEST
                .with(Parameter.NODES, Math.clamp(drawn.parameters().get(Parameter.NODES) | 1, 3, 5))
                .with(Parameter.DEFAULT_LIMITS, 1)
                .with(
                        Parameter.COMMIT_NOTICE_US,
                        Parameters.SIMPLEST.withDefaultSettings().get(Parameter.COMMIT_NOTICE_US))
                .with(Parameter.TICK_US, 5_000)
                .with(Parameter.SEGMENT_BYTES, Parameter.SEGMENT_BYTES.most())
                .with(Parameter.SNAPSHOT_LOG_BYTES, chance.happens(0.5) ? 1 << 15 : 1 << 26)
                .with(Parameter.SUBMIT_MS, TIMEOUT_MS)
                .with(Parameter.SESSIONS, 1)
                .with(Parameter.SESSION_MS, TIMEOUT_MS + 2_000)
                .with(Parameter.CLIENTS, 1)
                .with(Parameter.THINK_MS, Parameter.THINK_MS.most())
                .with(Parameter.SAFETY_MS, (int) (BEGIN_MS + callingMs + TIMEOUT_MS + 500));
    }

    private static void add(List<Plan.Timed> actions, long sinceBeginMs, Action action) {
        actions.add(new Plan.Timed(BEGIN_MS + sinceBeginMs, action));
    }
}
