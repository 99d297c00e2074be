package io.balsa.simulator.generate;

import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.machine.DiskFaults;
import io.balsa.simulator.machine.PageCache;
import io.balsa.simulator.plan.Action;
import io.balsa.simulator.plan.DemandAction;
import io.balsa.simulator.plan.DiskAction;
import io.balsa.simulator.plan.LifeAction;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Parameters;
import io.balsa.simulator.plan.Plan;
import java.util.ArrayList;
import java.util.List;

/**
 * What a plan has of snapshots: when they are due, how long they are and how fast, and what goes wrong with them. Drawn apart from all
 * else: a plan without them is what it would be if there were none.
 */
final class SnapshotTrouble {
    private static final double SHARE = 0.6;
    private static final double SHARE_OF_TROUBLE = 0.7;
    private static final long MAX_GAP_MS = 4_000;
    private static final long MAX_AWAY_MS = 8_000;
    /** Within which a snapshot that was taken is still written or sent. */
    private static final long SOON_MS = 50;

    private final Chance chance;
    private final boolean hasPowerCuts;
    private final int nodes;
    private final long endMs;
    private final List<Plan.Timed> actions = new ArrayList<>();
    private Parameters parameters;

    /** {@code others}: what else is done, which says when it is to be calm. */
    private SnapshotTrouble(Chance chance, Parameters parameters, List<Plan.Timed> others) {
        this.chance = chance;
        this.parameters = parameters;
        this.nodes = parameters.get(Parameter.NODES);
        this.hasPowerCuts = mayLosePower(parameters, others);
        this.endMs = endOf(parameters, others);
        if (chance.happens(SHARE)) {
            drawParameters();
            if (chance.happens(SHARE_OF_TROUBLE)) {
                drawActions();
            }
        }
    }

    static Plan addTo(Chance chance, Plan plan) {
        SnapshotTrouble trouble = new SnapshotTrouble(chance, plan.parameters(), plan.actions());
        return plan.with(trouble.parameters).and(trouble.actions);
    }

    /**
     * Of the plans with snapshots, one in three has them deleted under running nodes, and one in three has a state machine without room for two
     * states. Drawn apart from the rest, which stays as it is.
     */
    static Plan withLosses(Chance chance, Plan plan) {
        Parameters parameters = plan.parameters();
        if (parameters.get(Parameter.SNAPSHOT_LOG_BYTES) == 0) {
            return plan;
        }
        boolean discards = chance.below(3) == 0;
        List<Plan.Timed> deletions = new ArrayList<>();
        if (chance.below(3) == 0) {
            long endMs = endOf(parameters, plan.actions());
            for (long atMs = chance.between(1, MAX_GAP_MS); atMs < endMs; atMs += chance.between(1, MAX_GAP_MS)) {
                int node = 1 + chance.below(parameters.get(Parameter.NODES));
                deletions.add(new Plan.Timed(atMs, new DiskAction.DeleteSnapshot(node)));
            }
        }
        return plan.with(parameters.with(Parameter.DISCARDS_STATE, discards ? 1 : 0))
                .and(deletions);
    }

    /** Snapshots pause applying, and now and then the operator asks all nodes for one at once. */
    static Plan withPauses(Chance chance, Plan plan) {
        Parameters parameters = plan.parameters();
        if (parameters.get(Parameter.SNAPSHOT_LOG_BYTES) == 0) {
            return plan;
        }
        List<Plan.Timed> requests = new ArrayList<>();
        long endMs = endOf(parameters, plan.actions());
        for (long atMs = chance.between(1, MAX_GAP_MS); atMs < endMs; atMs += chance.between(1, MAX_GAP_MS)) {
            for (int node = 1; node <= parameters.get(Parameter.NODES); node++) {
                requests.add(new Plan.Timed(atMs, new DiskAction.TakeSnapshot(node)));
            }
        }
        // A piece of work is one wait for the disk, which must not reach the lowest stall limit unless it is stalled.
        int workUs = Math.min(parameters.get(Parameter.SNAPSHOT_WORK_US), 800 * parameters.get(Parameter.ELECTION_MS));
        return plan.with(parameters.with(Parameter.SNAPSHOT_PAUSES, 1).with(Parameter.SNAPSHOT_WORK_US, workUs))
                .and(requests);
    }

    /** Whether all nodes acknowledge only what a power cut leaves. */
    static boolean mayLosePower(Parameters parameters, List<Plan.Timed> others) {
        return parameters.get(Parameter.PAGE_CACHE) == 0
                && others.stream()
                        .noneMatch(timed -> timed.action() instanceof LifeAction.Configure configure
                                && configure.setting() == Parameter.PAGE_CACHE);
    }

    /** When all trouble is to be over, because something stays wrong from then on, or everything is healed. */
    static long endOf(Parameters parameters, List<Plan.Timed> others) {
        return others.stream()
                .filter(timed -> timed.action() instanceof DemandAction.Stand)
                .mapToLong(Plan.Timed::atMs)
                .findFirst()
                .orElse(parameters.get(Parameter.SAFETY_MS));
    }

    private void drawParameters() {
        for (Parameter parameter : Parameter.OF_SNAPSHOTS) {
            parameters = parameters.with(parameter, parameter.draw(chance));
        }
        // Neither none nor, mostly, so much that a run never comes to it.
        int logBytes = 1 << chance.between(6, 14);
        parameters = parameters.with(Parameter.SNAPSHOT_LOG_BYTES, logBytes);
        boolean isDrawn = parameters.get(Parameter.SEGMENT_BYTES) <= Parameter.SEGMENT_BYTES.most();
        if (isDrawn && chance.below(4) > 0) {
            // The log goes file by file.
            parameters = parameters.with(Parameter.SEGMENT_BYTES, Parameter.SEGMENT_BYTES.least());
        }
    }

    private void drawActions() {
        long gapMs = chance.between(100, MAX_GAP_MS);
        for (long atMs = gapMs; atMs < endMs; atMs += chance.between(1, 2 * gapMs)) {
            int node = 1 + chance.below(nodes);
            switch (chance.below(5)) {
                case 0 -> add(atMs, new DiskAction.TakeSnapshot(node));
                case 1 -> add(atMs, new DiskAction.DamageSnapshot(node));
                case 2 -> add(atMs, new DiskAction.FailOnce(node, DiskFaults.Operation.SNAPSHOT, chance.below(12)));
                default -> interrupt(atMs, node);
            }
        }
    }

    /** The node ends while it writes a snapshot, or while one comes or goes that it needs after its return. */
    private void interrupt(long atMs, int node) {
        add(atMs, new DiskAction.TakeSnapshot(node));
        long endsMs = atMs + chance.between(0, SOON_MS);
        List<PageCache> fates = List.of(PageCache.values());
        add(
                endsMs,
                hasPowerCuts && chance.below(2) == 0
                        ? new LifeAction.PowerCut(node, fates.get(chance.below(fates.size())))
                        : new LifeAction.Crash(node));
        add(endsMs + chance.between(1, MAX_AWAY_MS), new LifeAction.Start(node));
    }

    private void add(long atMs, Action action) {
        if (atMs < endMs) {
            actions.add(new Plan.Timed(atMs, action));
        }
    }
}
