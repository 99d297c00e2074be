package io.balsa.simulator.generate;

import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.Action;
import io.balsa.simulator.plan.DemandAction;
import io.balsa.simulator.plan.LifeAction;
import io.balsa.simulator.plan.MemberAction;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Plan;
import java.util.ArrayList;
import java.util.List;

/**
 * What a plan has of readmissions while faults last. Drawn apart from all else: a plan without them is what it would be if there were none.
 *
 * <p>A node that came back empty is readmitted. So is a healthy one, where the others stay a majority: then its old life speaks on, and its
 * promises are fresh.
 */
final class ReadmissionTrouble {
    private static final double SHARE_OF_HEALTHY = 0.4;
    private static final int LEAST_NODES = 3;
    private static final long MAX_GAP_MS = 8_000;
    /** Within which a readmission is still under way. */
    private static final long SOON_MS = 400;

    private static final long MAX_AWAY_MS = 3_000;

    private final Chance chance;
    private final Plan plan;
    private final long endMs;
    private final List<Plan.Timed> actions = new ArrayList<>();

    ReadmissionTrouble(Chance chance, Plan plan) {
        this.chance = chance;
        this.plan = plan;
        this.endMs = SnapshotTrouble.endOf(plan.parameters(), plan.actions());
    }

    /** What is done beside all else; nothing in most plans. */
    List<Plan.Timed> draw() {
        for (Plan.Timed timed : plan.actions()) {
            if (timed.action() instanceof LifeAction.ReturnEmpty back && chance.below(4) > 0) {
                strike(timed.atMs() + chance.between(1, MAX_AWAY_MS), back.node(), back);
            }
        }
        int nodes = plan.parameters().get(Parameter.NODES);
        boolean canSpareOne =
                nodes >= LEAST_NODES && plan.actions().stream().noneMatch(timed -> needsAll(timed.action()));
        if (canSpareOne && chance.happens(SHARE_OF_HEALTHY)) {
            int node = 1 + chance.below(nodes);
            for (long atMs = chance.between(1, MAX_GAP_MS); atMs < endMs; atMs += chance.between(1, MAX_GAP_MS)) {
                strike(atMs, node, new LifeAction.Start(node));
            }
        }
        return actions;
    }

    /** Whether the plan counts on a majority that one more lost node may break. */
    static boolean needsAll(Action action) {
        return switch (action) {
            case MemberAction member -> !(member instanceof MemberAction.Transfer);
            case DemandAction demand -> true;
            default -> MemberTrouble.damagedBy(action) != 0;
        };
    }

    /** In the midst of it the leader may end, or the node. */
    private void strike(long atMs, int node, Action start) {
        add(atMs, new MemberAction.Readmit(node));
        long soonMs = atMs + chance.between(0, SOON_MS);
        switch (chance.below(4)) {
            case 0 -> add(soonMs, new LifeAction.CrashLeader(chance.between(1, MAX_AWAY_MS)));
            case 1 -> {
                add(soonMs, new LifeAction.Crash(node));
                add(soonMs + chance.between(1, MAX_AWAY_MS), start);
            }
            default -> {}
        }
    }

    private void add(long atMs, Action action) {
        if (atMs < endMs) {
            actions.add(new Plan.Timed(atMs, action));
        }
    }
}
