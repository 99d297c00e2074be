package io.balsa.simulator.generate;

import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.Action;
import io.balsa.simulator.plan.ClockAction;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Plan;
import java.util.ArrayList;
import java.util.List;

/**
 * Turns the limit of clock skew on in some plans, and sets wall clocks far off: those of a minority, which must not reach the log, or those of all
 * nodes, after which the cluster time is reset. Drawn from a stream of its own, so the rest of a plan is what it would be without.
 */
final class ClockTrouble {
    private static final double SHARE = 0.4;
    private static final long MINUTE_MS = 60_000;
    private static final long YEAR_MS = 365 * 24 * 60 * MINUTE_MS;
    private static final long MAX_GAP_MS = 6_000;
    private static final int MOST_RESETS = 4;

    private final Chance chance;
    private final Plan plan;
    private final int nodes;
    private final long endMs;
    private final List<Plan.Timed> actions = new ArrayList<>();

    ClockTrouble(Chance chance, Plan plan) {
        this.chance = chance;
        this.plan = plan;
        this.nodes = plan.parameters().get(Parameter.NODES);
        this.endMs = SnapshotTrouble.endOf(plan.parameters(), plan.actions());
    }

    /** The plan with all of that, or as it was. */
    Plan draw() {
        if (!chance.happens(SHARE)) {
            return plan;
        }
        int limitMs = chance.below(2) == 0 ? 1_000 : Parameter.CLOCK_SKEW_MS.most();
        if (nodes >= 3 && chance.below(2) == 0) {
            int first = chance.below(nodes);
            for (int i = chance.below((nodes - 1) / 2); i >= 0; i--) {
                skewOne(1 + (first + i) % nodes);
            }
        } else {
            for (long atMs = gap(); atMs < endMs; atMs += gap()) {
                atMs = skewAllAndReset(atMs);
            }
        }
        return plan.with(plan.parameters().with(Parameter.CLOCK_SKEW_MS, limitMs))
                .and(actions);
    }

    /** Wrong from the start or from later on, and now and then right again. */
    private void skewOne(int node) {
        for (long atMs = chance.below(2) == 0 ? 0 : gap(); atMs < endMs; atMs += gap()) {
            long ms = chance.below(4) == 0 ? -distance() : distance();
            add(atMs, new ClockAction.Jump(node, ms));
            atMs += 2 * gap();
            add(atMs, new ClockAction.Jump(node, -ms));
        }
    }

    /** @return the time of the last request */
    private long skewAllAndReset(long fromMs) {
        long ms = distance();
        long atMs = fromMs + gap();
        for (int node = 1; node <= nodes; node++) {
            add(fromMs, new ClockAction.Jump(node, ms));
            add(atMs, new ClockAction.Jump(node, -ms));
        }
        for (int left = 1 + chance.below(MOST_RESETS); left > 0; left--) {
            atMs += gap() / 2;
            add(atMs, new ClockAction.ResetTime(1 + chance.below(nodes), chance.below(4) == 0 ? 1 : 0));
        }
        return atMs;
    }

    private long distance() {
        return chance.below(2) == 0 ? YEAR_MS : chance.between(1, 10 * MINUTE_MS);
    }

    private long gap() {
        return chance.between(1, MAX_GAP_MS);
    }

    private void add(long atMs, Action action) {
        if (atMs < endMs) {
            actions.add(new Plan.Timed(atMs, action));
        }
    }
}
