package io.balsa.simulator.generate;

import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.DiskAction;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Plan;
import java.util.ArrayList;
import java.util.List;

/** Times in which the disks of some or all nodes are full, with reserves from none to ample. Drawn apart from all else. */
final class FullDisks {
    private static final double SHARE = 0.15;
    private static final long MAX_GAP_MS = 8_000;
    private static final long MAX_LENGTH_MS = 8_000;

    /** Within which the disks of one episode fill, and get room again. */
    private static final long SPREAD_MS = 1_500;

    private static final int MAX_RESERVE_LOG2 = 18;

    private FullDisks() {}

    static List<Plan.Timed> draw(Chance chance, Plan plan) {
        List<Plan.Timed> actions = new ArrayList<>();
        if (!chance.happens(SHARE)) {
            return actions;
        }
        long endMs = SnapshotTrouble.endOf(plan.parameters(), plan.actions());
        int nodes = plan.parameters().get(Parameter.NODES);
        for (long atMs = chance.between(0, MAX_GAP_MS); atMs < endMs; atMs += chance.between(1, MAX_GAP_MS)) {
            long lengthMs = SPREAD_MS + chance.between(1, MAX_LENGTH_MS);
            int first = chance.below(nodes);
            for (int i = chance.below(nodes); i >= 0; i--) {
                int node = 1 + (first + i) % nodes;
                long reserveBytes = (1L << chance.between(0, MAX_RESERVE_LOG2)) - 1;
                long fullMs = atMs + chance.between(0, SPREAD_MS);
                long freeMs = atMs + lengthMs + chance.between(0, SPREAD_MS);
                actions.add(new Plan.Timed(fullMs, new DiskAction.RunOutOfSpace(node, reserveBytes)));
                actions.add(new Plan.Timed(freeMs, new DiskAction.FreeSpace(node)));
            }
            atMs += lengthMs;
        }
        actions.removeIf(timed -> timed.atMs() >= endMs);
        return actions;
    }
}
