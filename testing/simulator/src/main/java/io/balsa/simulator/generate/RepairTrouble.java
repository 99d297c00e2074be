package io.balsa.simulator.generate;

import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.Action;
import io.balsa.simulator.plan.DemandAction;
import io.balsa.simulator.plan.DiskAction;
import io.balsa.simulator.plan.LifeAction;
import io.balsa.simulator.plan.LinkAction;
import io.balsa.simulator.plan.MemberAction;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Plan;
import java.util.ArrayList;
import java.util.List;

/** Adds the hard cases of a journal repair to a plan: damage on a majority, damage during a repair, and damage while a replica diverges. */
final class RepairTrouble {
    /** Of the plans that are fit for each. */
    private static final double MAJORITY_SHARE = 0.35;

    private static final double DURING_REPAIR_SHARE = 0.4;
    private static final double DIVERGENCE_SHARE = 0.7;

    private static final int LEAST_NODES = 3;
    private static final int MOST_EPISODES = 2;
    private static final int MOST_STRIKES = 4;
    private static final long SOON_MS = 300;
    /** About the time from a divergence to its repair. */
    private static final long NEAR_MS = 2_000;

    private final Chance chance;
    private final Plan plan;
    private final int nodes;
    private final long endMs;
    private final List<Plan.Timed> actions = new ArrayList<>();

    RepairTrouble(Chance chance, Plan plan) {
        this.chance = chance;
        this.plan = plan;
        this.nodes = plan.parameters().get(Parameter.NODES);
        this.endMs = plan.parameters().get(Parameter.SAFETY_MS);
    }

    List<Plan.Timed> draw() {
        if (nodes < LEAST_NODES || !plan.actions().stream().allMatch(timed -> keepsMembers(timed.action()))) {
            return actions;
        }
        List<Plan.Timed> divergences = plan.actions().stream()
                .filter(timed -> timed.action() instanceof LifeAction.Diverge)
                .toList();
        if (!divergences.isEmpty()) {
            if (chance.happens(DIVERGENCE_SHARE)) {
                damageNear(divergences);
            }
            return actions;
        }
        for (int left = episodes(MAJORITY_SHARE); left > 0; left--) {
            damageMajority(chance.between(1, endMs));
        }
        int victim = victim();
        for (int left = episodes(DURING_REPAIR_SHARE); left > 0; left--) {
            damageDuringRepair(victim, chance.between(1, endMs));
        }
        return actions;
    }

    private int episodes(double share) {
        return chance.happens(share) ? 1 + chance.below(MOST_EPISODES) : 0;
    }

    /** A node that the plan damages anyway, if there is one, so that a minority stays a minority. */
    private int victim() {
        return plan.actions().stream()
                .mapToInt(timed -> MemberTrouble.damagedBy(timed.action()))
                .filter(node -> node != 0)
                .findFirst()
                .orElse(1 + chance.below(nodes));
    }

    /** The victim may be the diverged node or another one. */
    private void damageNear(List<Plan.Timed> divergences) {
        int victim = victim();
        for (Plan.Timed divergence : divergences) {
            long atMs = Math.max(1, divergence.atMs() - SOON_MS + chance.between(0, NEAR_MS));
            if (chance.below(3) == 0) {
                damageDuringRepair(victim, atMs);
            } else {
                strike(victim, atMs, chance.below(2) == 0);
            }
        }
    }

    /** All at once, so that no repair ends before the last node is damaged. */
    private void damageMajority(long atMs) {
        int first = chance.below(nodes);
        boolean allRestart = chance.below(2) == 0;
        for (long left = chance.between(nodes / 2 + 1, nodes); left > 0; left--) {
            strike(1 + (int) (first + left) % nodes, atMs, allRestart || chance.below(3) == 0);
        }
    }

    /** A node that is cut off cannot finish its repair, so the later strikes hit its old segments, its new log and its patches. */
    private void damageDuringRepair(int node, long fromMs) {
        boolean isCutOff = chance.below(4) != 0;
        if (isCutOff) {
            add(fromMs, new LinkAction.Isolate(node));
        }
        long atMs = strike(node, fromMs, chance.below(4) != 0);
        for (int left = 1 + chance.below(MOST_STRIKES); left > 0; left--) {
            atMs = strike(node, atMs + chance.between(1, SOON_MS), chance.below(5) == 0);
        }
        if (isCutOff) {
            add(atMs + chance.between(1, NEAR_MS), new LinkAction.Reconnect());
        }
    }

    /** Returns when a start or a scrub finds the damage. */
    private long strike(int node, long atMs, boolean restarts) {
        if (restarts) {
            add(atMs, chance.below(2) == 0 ? new LifeAction.Stop(node) : new LifeAction.Crash(node));
        }
        add(atMs, chance.below(6) == 0 ? new DiskAction.DeleteSegment(node) : new DiskAction.Corrupt(node));
        long foundMs = atMs + chance.between(1, SOON_MS);
        add(foundMs, restarts ? new LifeAction.Start(node) : new DiskAction.Scrub(node));
        return foundMs;
    }

    private void add(long atMs, Action action) {
        if (atMs < endMs) {
            actions.add(new Plan.Timed(atMs, action));
        }
    }

    /** False for actions that take a member or its state away, or that demand progress before the healing. */
    private static boolean keepsMembers(Action action) {
        return switch (action) {
            case LifeAction.Wipe _, DiskAction.LoseSnapshots _, DemandAction _ -> false;
            case MemberAction member -> member instanceof MemberAction.Transfer;
            default -> true;
        };
    }
}
