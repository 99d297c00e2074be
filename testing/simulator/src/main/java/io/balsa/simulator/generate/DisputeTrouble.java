package io.balsa.simulator.generate;

import io.balsa.simulator.Divergences.Symptom;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.Action;
import io.balsa.simulator.plan.DiskAction;
import io.balsa.simulator.plan.LifeAction;
import io.balsa.simulator.plan.MemberAction;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Parameters;
import io.balsa.simulator.plan.Plan;
import java.util.ArrayList;
import java.util.List;

/**
 * Brings about a dispute in some plans, and has the operator end it among the plan's other faults. The leader diverges while a minority is
 * down, which then copies its state. Drawn from a stream of its own.
 */
final class DisputeTrouble {
    private static final double SHARE = 0.05;
    private static final double SECOND_COMMAND_SHARE = 0.3;
    private static final int CHECK_MS = 250;
    private static final int SECOND = 1_000;

    private final Chance chance;
    private final int nodes;
    private final List<Plan.Timed> actions = new ArrayList<>();
    private long atMs;

    private DisputeTrouble(Chance chance, int nodes) {
        this.chance = chance;
        this.nodes = nodes;
    }

    static Plan draw(Chance chance, Plan drawn) {
        return chance.happens(SHARE) ? addTo(chance, drawn) : drawn;
    }

    /** Returns the same plan if it has one node or no snapshots. */
    static Plan addTo(Chance chance, Plan drawn) {
        Parameters parameters = drawn.parameters();
        int nodes = parameters.get(Parameter.NODES);
        if (nodes < 2 || parameters.get(Parameter.SNAPSHOT_LOG_BYTES) == 0) {
            return drawn;
        }
        List<Plan.Timed> kept = drawn.actions().stream()
                .filter(timed -> DivergenceTrouble.leavesAllMembers(timed.action())
                        && !(timed.action() instanceof LifeAction.Diverge))
                .toList();
        return new Plan(drawn.seed(), parameters.with(Parameter.CHECK_MS, CHECK_MS), kept)
                .withNodes(nodes)
                .and(new DisputeTrouble(chance, nodes).episode());
    }

    /** Ends within the shortest safety phase. */
    private List<Plan.Timed> episode() {
        int wrong = anyNode();
        List<Integer> minority = new ArrayList<>();
        for (int i = 0; i < (nodes - 1) / 2; i++) {
            minority.add(1 + (wrong + i) % nodes);
        }
        after(chance.between(2 * SECOND, 5 * SECOND), new MemberAction.Transfer(wrong));
        minority.forEach(id -> after(chance.below(SECOND / 4), new LifeAction.Crash(id)));
        after(SECOND / 2, new LifeAction.Diverge(wrong, Symptom.STATE));
        boolean isCopied = chance.below(3) != 0;
        if (isCopied) {
            after(SECOND, new DiskAction.TakeSnapshot(wrong));
            after(SECOND, new DiskAction.TakeSnapshot(wrong));
            minority.forEach(id -> after(chance.below(SECOND / 2), new LifeAction.Start(id)));
        }
        after(chance.below(SECOND), command());
        if (chance.happens(SECOND_COMMAND_SHARE)) {
            after(chance.below(3 * SECOND), command());
        }
        if (!isCopied) {
            atMs += SECOND;
            minority.forEach(id -> after(chance.below(2 * SECOND), new LifeAction.Start(id)));
        }
        return actions;
    }

    /** The nodes cannot know which state is right, so the operator names any. */
    private Action command() {
        int named = anyNode();
        int crashed = chance.below(2) == 0 ? named : anyNode();
        return new LifeAction.ResolveDispute(named, crashed, chance.below(3) == 0 ? 0 : chance.between(1, 3 * SECOND));
    }

    private int anyNode() {
        return 1 + chance.below(nodes);
    }

    private void after(long ms, Action action) {
        atMs += ms;
        actions.add(new Plan.Timed(atMs, action));
    }
}
