package io.balsa.simulator.generate;

import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.Action;
import io.balsa.simulator.plan.DemandAction;
import io.balsa.simulator.plan.DiskAction;
import io.balsa.simulator.plan.LifeAction;
import io.balsa.simulator.plan.MemberAction;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Plan;
import java.util.ArrayList;
import java.util.List;

/**
 * Adds to a plan that one node loses all its snapshots, again and again, and that nodes scrub their disks. Only plans get it in which the
 * other original members keep their data and stay, so that a copy of the state always exists and the node must recover.
 */
final class SnapshotLoss {
    private static final double SHARE = 0.5;
    private static final int LEAST_NODES = 3;
    private static final long MAX_GAP_MS = 12_000;
    private static final long SOON_MS = 300;
    private static final long MAX_AWAY_MS = 3_000;

    private SnapshotLoss() {}

    static List<Plan.Timed> draw(Chance chance, Plan plan) {
        int nodes = plan.parameters().get(Parameter.NODES);
        boolean isFit = nodes >= LEAST_NODES
                && plan.parameters().get(Parameter.SNAPSHOT_LOG_BYTES) != 0
                && plan.actions().stream().allMatch(timed -> keepsCopies(timed.action(), nodes));
        List<Plan.Timed> actions = new ArrayList<>();
        if (!isFit || !chance.happens(SHARE)) {
            return actions;
        }
        int victim = 1 + chance.below(nodes);
        long endMs = plan.parameters().get(Parameter.SAFETY_MS) - SOON_MS - MAX_AWAY_MS;
        for (long atMs = chance.between(1, MAX_GAP_MS); atMs < endMs; atMs += chance.between(1, MAX_GAP_MS)) {
            DiskAction.LoseSnapshots.How how =
                    chance.below(2) == 0 ? DiskAction.LoseSnapshots.How.DAMAGED : DiskAction.LoseSnapshots.How.DELETED;
            actions.add(new Plan.Timed(atMs, new DiskAction.LoseSnapshots(victim, how)));
            long nextMs = atMs + chance.between(1, SOON_MS);
            if (chance.below(3) == 0) {
                actions.add(new Plan.Timed(nextMs, new DiskAction.Scrub(victim)));
            } else {
                actions.add(new Plan.Timed(nextMs, new LifeAction.Crash(victim)));
                actions.add(new Plan.Timed(nextMs + chance.between(1, MAX_AWAY_MS), new LifeAction.Start(victim)));
            }
            actions.add(new Plan.Timed(chance.between(1, endMs), new DiskAction.Scrub(1 + chance.below(nodes))));
        }
        return actions;
    }

    private static boolean keepsCopies(Action action, int nodes) {
        return switch (action) {
            case DiskAction.Corrupt _, DiskAction.LoseSector _, DiskAction.MisdirectSector _ -> false;
            case DiskAction.RunOutOfSpace _, DiskAction.DeleteSegment _ -> false;
            case LifeAction.Wipe _, MemberAction.Readmit _, MemberAction.Mistype _, DemandAction.Stand _ -> false;
            case MemberAction.Demote _, MemberAction.Switch _ -> false;
            case MemberAction.Remove remove -> remove.node() > nodes;
            case MemberAction.Replace replace -> replace.node() > nodes;
            case MemberAction.Change change -> change.removed().stream().allMatch(node -> node > nodes);
            case MemberAction.ChangeFrom change -> change.removed().stream().allMatch(node -> node > nodes);
            default -> true;
        };
    }
}
