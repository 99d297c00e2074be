package io.balsa.simulator.generate;

import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.machine.PageCache;
import io.balsa.simulator.machine.SimEventFiles;
import io.balsa.simulator.plan.DemandAction;
import io.balsa.simulator.plan.DiskAction;
import io.balsa.simulator.plan.LifeAction;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Parameters;
import io.balsa.simulator.plan.Plan;
import java.util.List;

/**
 * The state machine publishes events, and readers follow them through whatever else the plan has. It adds damage to a minority's files of
 * events, and power cuts right after a snapshot, when a replay can no longer compute what was not synced. In half of the plans the events outweigh
 * their commands, and some inputs publish more than a small memory for events holds.
 */
final class EventTrouble {
    private static final int MOST_SNAPSHOT_LOG_BYTES = 8_192;
    private static final long MAX_GAP_MS = 10_000;
    private static final long SOON_MS = 300;

    private EventTrouble() {}

    /** Not in a plan that demands a certain speed. One in which cursors hold no log gets no readers, and has the size of its files judged. */
    static Plan draw(Chance chance, Plan drawn) {
        Parameters parameters = drawn.parameters();
        boolean hasDemands = drawn.actions().stream()
                .map(Plan.Timed::action)
                .anyMatch(action -> action instanceof DemandAction && !(action instanceof DemandAction.Stand));
        if (hasDemands || parameters.hasDefaultLimits()) {
            return drawn;
        }
        if (parameters.get(Parameter.CATCH_UP_BYTES) != 0) {
            return parameters.get(Parameter.FEED) != 0
                    ? drawn
                    : withSweeps(
                            chance,
                            drawn.with(parameters.with(Parameter.TOPICS, 1).with(Parameter.FEED_EVENTS, 2)));
        }
        if (parameters.get(Parameter.SNAPSHOT_LOG_BYTES) == 0) {
            parameters = parameters.with(Parameter.SNAPSHOT_LOG_BYTES, 1 + chance.below(MOST_SNAPSHOT_LOG_BYTES));
        }
        Plan plan = drawn.with(parameters
                .with(Parameter.TOPICS, 1 + chance.below(Parameter.TOPICS.most()))
                .with(Parameter.FEED, Math.max(1, parameters.get(Parameter.FEED)))
                .with(Parameter.FEED_EVENTS, 1 + chance.below(Parameter.FEED_EVENTS.most())));
        Additions additions = new Additions(chance, plan);
        if (chance.happens(0.5)) {
            damageMinority(additions);
        }
        if (SnapshotTrouble.mayLosePower(plan.parameters(), plan.actions()) && chance.happens(0.5)) {
            cutPowerAfterSnapshots(additions);
        }
        Plan troubled = additions.addTo(plan);
        return chance.happens(0.5) ? withSweeps(chance, troubled) : troubled;
    }

    private static Plan withSweeps(Chance chance, Plan plan) {
        return plan.with(
                plan.parameters().with(Parameter.SWEEP_EVENTS, 1 + chance.below(Parameter.SWEEP_EVENTS.most())));
    }

    private static void damageMinority(Additions additions) {
        Chance chance = additions.chance;
        List<Integer> all = additions.shuffled(Additions.range(1, additions.nodes));
        for (int node : all.subList(0, (additions.nodes - 1) / 2)) {
            for (long atMs = gap(chance); atMs < additions.endMs; atMs += gap(chance)) {
                SimEventFiles.Harm[] ways = SimEventFiles.Harm.values();
                additions.at(atMs, new DiskAction.HarmEvents(node, ways[chance.below(ways.length)]));
                if (chance.happens(0.3)) {
                    additions.at(atMs + chance.between(1, SOON_MS), new DiskAction.Scrub(node));
                }
            }
        }
    }

    private static void cutPowerAfterSnapshots(Additions additions) {
        Chance chance = additions.chance;
        for (long atMs = gap(chance); atMs + 2 * SOON_MS < additions.endMs; atMs += gap(chance)) {
            long cutMs = atMs + chance.between(1, SOON_MS);
            for (int node : chance.happens(0.5) ? Additions.range(1, additions.nodes) : List.of(additions.anyNode())) {
                additions.at(atMs, new DiskAction.TakeSnapshot(node));
                additions.at(
                        cutMs,
                        new LifeAction.PowerCut(node, chance.happens(0.5) ? PageCache.LOST : PageCache.BY_CHANCE));
                additions.at(cutMs + chance.between(1, SOON_MS), new LifeAction.Start(node));
            }
        }
    }

    private static long gap(Chance chance) {
        return chance.between(1, MAX_GAP_MS);
    }
}
