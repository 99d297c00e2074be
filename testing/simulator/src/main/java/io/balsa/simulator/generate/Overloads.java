package io.balsa.simulator.generate;

import io.balsa.simulator.Registers;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.Action;
import io.balsa.simulator.plan.DemandAction;
import io.balsa.simulator.plan.DiskAction;
import io.balsa.simulator.plan.LifeAction;
import io.balsa.simulator.plan.LinkAction;
import io.balsa.simulator.plan.LoadAction;
import io.balsa.simulator.plan.LoadAction.Calls;
import io.balsa.simulator.plan.LoadAction.Place;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Parameters;
import io.balsa.simulator.plan.Plan;
import java.util.ArrayList;
import java.util.List;

/**
 * Plans about load: an overload that lasts, a costly neighbour, or a load that only looks like an overload. The bounds hold only for ordinary settings, so such a plan replaces the one
 * that was drawn.
 */
final class Overloads {
    /** By then the lead has reached a preferred member. */
    private static final long BEGIN_MS = 5_000;

    /** Until the followers' first report arrives, a leader admits commands at its own pace. Their backlog is that round, times their slowdown. */
    private static final int MOST_DISTANT_SLOWDOWN = 6;

    private static final int PRIORITY_DELAY_MS = 1_000;
    private static final int NO_SNAPSHOT_BYTES = 1 << 26;
    private static final int TICK_US = 5_000;
    /** Bounds the time of a run. */
    private static final int MOST_CALLS = 24_000;
    /** Calls a second. The bystander's ten must be well below a caller's fair share. */
    private static final int LEAST_SHARE = 25;
    /** Where bytes are the limit, commands are long, so that headers and heartbeats matter little. */
    private static final int LONG_BYTES = 1_000;
    /** Makes links wider than the half megabyte a second that a new leader and its callers assume until they have measured them. */
    private static final int LONGER_BYTES = 6_000;
    /** What a long command takes on a link or disk beyond its length, even if it travels alone. */
    private static final int FRAME_BYTES = 150;

    /** The link on which a follower forwards a command also carries its acknowledgement. */
    private static final int ACKNOWLEDGEMENT_BYTES = 200;

    /** Bytes a second of each link beside long results. The run keeps every result, so this also bounds its memory. */
    private static final int RESULTS_PER_SECOND = 4_000_000;

    /** Of the time, which must go into the calls of a costly neighbour. */
    private static final int LEAST_WORK_PERCENT = 70;

    private static final int LEADER = 0;
    private static final int NEIGHBOUR = 1;

    /** What sets the capacity. */
    private enum Limit {
        STATE_MACHINES,
        /** A member applies faster while it leads. */
        FOLLOWERS,
        /** The state machines, of which a minority is slower still. */
        SLOW_MINORITY,
        LINKS,
        DISKS
    }

    private final Chance chance;
    private final int nodes;
    private final List<Plan.Timed> actions = new ArrayList<>();
    private boolean prefersFirst;
    private int timeoutMs;
    private int capacity;
    private Place place;
    private Calls calls;
    private int callers;
    private int bytes = Registers.LONG_LENGTH;
    private int longBytes = LONG_BYTES;
    private int resultBytes;
    private long roundMs;

    private Overloads(Chance chance, int wantedNodes) {
        this.chance = chance;
        nodes = Math.clamp(wantedNodes | 1, 3, 5);
        prefersFirst = chance.happens(0.5);
        place = oneOf(Place.REMOTE, Place.REMOTE, Place.LEADER, Place.FOLLOWER);
        calls = oneOf(Calls.COMMANDS, Calls.COMMANDS, Calls.PLAIN, Calls.READS, Calls.MIXED);
    }

    static Plan draw(Chance chance, Plan drawn) {
        Overloads plan = new Overloads(chance, drawn.parameters().get(Parameter.NODES));
        long ms = chance.branch("neighbour").happens(0.3)
                ? plan.costlyNeighbour()
                : chance.happens(0.6) ? plan.lastingOverload() : plan.loadThatFits();
        return plan.toPlan(drawn.seed(), ms);
    }

    private Plan toPlan(long seed, long ms) {
        Parameters parameters = Parameters.SIMPLEST
                .with(Parameter.NODES, nodes)
                .with(Parameter.SAFETY_MS, (int) (BEGIN_MS + ms + timeoutMs + 500))
                .with(Parameter.DEFAULT_LIMITS, 1)
                .with(
                        Parameter.COMMIT_NOTICE_US,
                        Parameters.SIMPLEST.withDefaultSettings().get(Parameter.COMMIT_NOTICE_US))
                .with(
                        Parameter.COMMAND_BYTES,
                        bytes > LONG_BYTES
                                ? Parameter.COMMAND_BYTES.most()
                                : Parameters.SIMPLEST.get(Parameter.COMMAND_BYTES))
                .with(Parameter.RESULT_BYTES, resultBytes == 0 ? 0 : Parameter.RESULT_BYTES.most())
                .with(Parameter.TICK_US, TICK_US)
                .with(Parameter.SEGMENT_BYTES, Parameter.SEGMENT_BYTES.most())
                .with(Parameter.SNAPSHOT_LOG_BYTES, NO_SNAPSHOT_BYTES)
                .with(Parameter.SUBMIT_MS, timeoutMs)
                .with(Parameter.SESSIONS, 1)
                .with(Parameter.SESSION_MS, timeoutMs + 2_000)
                .with(Parameter.PRIORITIES, prefersFirst ? Math.powExact(10, nodes - 1) : 0)
                .with(Parameter.PRIORITY_DELAY_MS, PRIORITY_DELAY_MS)
                .with(Parameter.SPARE_LINKS, chance.below(2))
                .with(Parameter.CLIENTS, 1)
                .with(Parameter.THINK_MS, Parameter.THINK_MS.most());
        return new Plan(seed, parameters, List.of()).and(actions);
    }

    /** Two to ten times the capacity for three to four timeouts, and then half of it. @return how long calls are made */
    private long lastingOverload() {
        Limit limit = oneOf(
                Limit.STATE_MACHINES,
                Limit.STATE_MACHINES,
                Limit.STATE_MACHINES,
                Limit.FOLLOWERS,
                Limit.SLOW_MINORITY,
                Limit.LINKS,
                Limit.DISKS);
        timeoutMs = (int) chance.between(2, chance.happens(0.7) ? 3 : 5) * 1_000;
        long overloadMs = Math.max(8_000, chance.between(3L * timeoutMs, 4L * timeoutMs));
        int times = oneOf(2, 10, (int) chance.between(2, 10));
        boolean isBytes = limit == Limit.LINKS || limit == Limit.DISKS;
        long most = Math.clamp(MOST_CALLS * 1_000L / (times * overloadMs), 100, isBytes ? 300 : 1_000);
        capacity = (int) chance.between(100, most);
        // Without one of the others, a slow minority would be part of the majority.
        boolean kills = limit != Limit.SLOW_MINORITY && chance.happens(0.45);
        longBytes = kills && limit == Limit.LINKS ? LONGER_BYTES : LONG_BYTES;
        if (kills && place == Place.LEADER && calls == Calls.PLAIN) {
            // The callers that replace those of a dead leader send to it until they learn of its end, which leaves all
            // in doubt.
            calls = Calls.COMMANDS;
        }
        long slowdown = limit == Limit.FOLLOWERS ? chance.between(2, 10) : 1;
        limitBy(limit, slowdown);
        drawCallers();
        if (chance.happens(0.3) && slowdown <= MOST_DISTANT_SLOWDOWN) {
            // On a disk that is also the limit, a short queue and a high throughput would exclude each other.
            addLatency(limit != Limit.DISKS);
        }
        long afterMs = timeoutMs + 1_500L;
        at(0, new DemandAction.KeepCapacity(capacity, roundMs, overloadMs, overloadMs + afterMs));
        at(0, new LoadAction.OfferLoad(place, callers, calls, bytes, times * capacity, overloadMs));
        at(overloadMs, new LoadAction.OfferLoad(place, callers, calls, bytes, capacity / 2, afterMs));
        if (kills) {
            addKill(overloadMs);
        }
        return overloadMs + afterMs;
    }

    /** Light callers beside others whose calls are costly or have long results, at a rate or as a new client's burst. @return how long calls are made */
    private long costlyNeighbour() {
        timeoutMs = (int) chance.between(2, 3) * 1_000;
        long ms = chance.between(6_000, 8_000);
        boolean kills = chance.happens(0.35);
        // The callers in one process count as one sender.
        Place ofLight = place == Place.REMOTE ? oneOf(Place.values()) : Place.REMOTE;
        Calls light = oneOf(Calls.COMMANDS, Calls.READS, Calls.MIXED, kills ? Calls.COMMANDS : Calls.PLAIN);
        int lightPerSecond = (int) chance.between(100, 500);
        at(0, new LoadAction.OfferLoad(ofLight, 1 + chance.below(3), light, bytes, lightPerSecond, ms));
        at(0, new DemandAction.ServeLightCallers(0, offerCostlyCalls(ms), ms));
        if (kills) {
            addKill(ms);
        }
        return ms;
    }

    /** @return the share of the time that they must get */
    private int offerCostlyCalls(long ms) {
        callers = 1 + chance.below(3);
        long costUs = oneOf(20_000L, chance.between(2_000, 20_000));
        capacity = (int) (1_000_000 / costUs);
        int times = (int) chance.between(2, 5);
        if (chance.happens(0.35)) {
            resultBytes = oneOf(500_000, (int) chance.between(10_000, 500_000));
            at(0, new LinkAction.Narrow(0, 0, RESULTS_PER_SECOND));
            capacity = RESULTS_PER_SECOND / resultBytes;
            // No link holds back the results of the leader's own callers.
            costUs = place == Place.LEADER ? Math.min(costUs, 1_000_000 / capacity) : 0;
            callers = 1;
            times = 2;
        }
        if (chance.happens(0.3)) {
            int count = times * capacity * timeoutMs / 1_000;
            Action burst = new LoadAction.OfferWorkBurst(NEIGHBOUR, place, 1, calls, costUs, resultBytes, count);
            at(chance.between(500, 2_000), burst);
            return 0;
        }
        at(0, new LoadAction.OfferWork(NEIGHBOUR, place, callers, calls, costUs, resultBytes, times * capacity, ms));
        return resultBytes == 0 ? LEAST_WORK_PERCENT : 0;
    }

    private void addKill(long overloadMs) {
        long awayMs = chance.between(1_500, 2_500);
        long atMs = chance.between(500, overloadMs - 5_000);
        // Long rounds can hide what a byte costs, and the restarted member then gains only after the overload.
        at(
                longBytes == LONGER_BYTES && roundMs > 0 ? Math.max(atMs, overloadMs - 8_000) : atMs,
                chance.happens(0.6) ? new LifeAction.CrashLeader(awayMs) : new LifeAction.CrashFollower(awayMs));
    }

    /** @param slowdown how many times as long a command takes a follower as the leader */
    private void limitBy(Limit limit, long slowdown) {
        long costUs = 1_000_000 / capacity;
        if (limit != Limit.STATE_MACHINES && hasReads()) {
            calls = Calls.COMMANDS;
        }
        if (limit == Limit.SLOW_MINORITY) {
            // The last member must neither lead nor have callers.
            prefersFirst = true;
            place = place == Place.FOLLOWER ? Place.REMOTE : place;
        }
        long leadingUs = costUs / slowdown;
        for (int node = 1; node <= nodes; node++) {
            long times = limit == Limit.SLOW_MINORITY && node > nodes / 2 + 1 ? chance.between(2, 4) : 1;
            if (limit == Limit.DISKS) {
                at(0, new DiskAction.NarrowDisk(node, (long) capacity * (longBytes + FRAME_BYTES)));
            } else if (limit != Limit.LINKS) {
                at(0, new LifeAction.SlowApply(node, times * costUs, times * leadingUs));
            }
        }
        if (limit == Limit.LINKS) {
            int extraBytes = place == Place.FOLLOWER ? ACKNOWLEDGEMENT_BYTES : 0;
            at(0, new LinkAction.NarrowMembers((long) capacity * (longBytes + FRAME_BYTES + extraBytes)));
        }
        if (limit == Limit.LINKS || limit == Limit.DISKS) {
            bytes = longBytes;
        }
        if (hasReads()) {
            at(0, new LifeAction.SlowQueries(costUs));
        }
    }

    private boolean hasReads() {
        return calls == Calls.READS || calls == Calls.MIXED;
    }

    private void drawCallers() {
        int wanted = (int) (chance.happens(0.1) ? chance.between(9, 32) : chance.between(1, 8));
        // Each follower answers the reads of its own callers, which would multiply the capacity.
        callers = place == Place.FOLLOWER && hasReads() ? 1 : Math.min(wanted, capacity / LEAST_SHARE);
    }

    /** From the start of the run. A call may have to wait for the round or sync before its own. */
    private void addLatency(boolean maySlowSyncs) {
        long ms = chance.between(5, 50);
        switch (chance.below(maySlowSyncs ? 3 : 2)) {
            case 0 -> {
                for (int node = 1; node < nodes; node++) {
                    actions.add(new Plan.Timed(0, new LinkAction.Distance(List.of(node), ms)));
                }
                roundMs = 4 * (ms + 1);
            }
            case 1 -> {
                actions.add(new Plan.Timed(0, new LinkAction.DistantClients(2 * ms)));
                // A read waits for the commands before it and then for the reads, and each queue holds a round trip.
                roundMs = (calls == Calls.MIXED ? 3 : 2) * (2 * ms + 1);
            }
            default -> {
                for (int node = 1; node <= nodes; node++) {
                    actions.add(new Plan.Timed(0, new DiskAction.SlowSync(node, 1_600 * ms, 2_000 * ms)));
                }
                roundMs = 4 * ms;
            }
        }
    }

    /** A load whose calls can all be answered in time. @return how long calls are made */
    private long loadThatFits() {
        timeoutMs = 5_000;
        capacity = (int) chance.between(100, 1_000);
        int kind = chance.below(6);
        boolean mayLoseLeader = kind >= 2 && kind <= 4;
        if (mayLoseLeader && calls == Calls.PLAIN) {
            // A change of leader leaves a command without a session in doubt.
            calls = Calls.COMMANDS;
        }
        limitBy(Limit.STATE_MACHINES, 1);
        drawCallers();
        long ms = kind < 2 ? burst(kind == 0) : steadyLoad(kind == 5 ? 80 : 50);
        long atMs = chance.between(500, 2_000);
        switch (kind) {
            case 2 -> at(atMs, new LifeAction.CrashLeader(chance.between(500, 5_000)));
            case 3 -> at(atMs, new LifeAction.Pause(LEADER, chance.between(50, 2_000)));
            case 4 -> at(atMs, new LifeAction.SlowCommand(Math.min(chance.between(50, 2_000), longestCommandMs())));
            case 5 -> addLatency(true);
            default -> {}
        }
        at(0, new DemandAction.AnswerAll(ms));
        return ms;
    }

    /** A slow command stalls one leader after another, and then the last follower. That must end within the timeout of its callers. */
    private long longestCommandMs() {
        return nodes > 3 ? 1_500 : 2_000;
    }

    private long burst(boolean isFirst) {
        timeoutMs = (int) chance.between(2, 5) * 1_000;
        long atMs = isFirst ? 0 : 2_000;
        if (!isFirst) {
            at(0, new LoadAction.OfferLoad(place, callers, calls, bytes, capacity / 5, atMs));
        }
        // The bystanders' calls take up to 15 a second of the capacity.
        long count = (capacity - 15L) * timeoutMs / 1_000 * oneOf(85L, chance.between(20, 85)) / 100;
        at(atMs, new LoadAction.OfferBurst(place, callers, calls, (int) count, 0));
        return atMs + timeoutMs;
    }

    private long steadyLoad(int mostPercent) {
        long ms = 7_000;
        int perSecond = (int) ((capacity - 15L) * chance.between(20, mostPercent) / 100);
        at(0, new LoadAction.OfferLoad(place, callers, calls, bytes, perSecond, ms));
        return ms;
    }

    private void at(long sinceBeginMs, Action action) {
        actions.add(new Plan.Timed(BEGIN_MS + sinceBeginMs, action));
    }

    @SafeVarargs
    private <T> T oneOf(T... choice) {
        return choice[chance.below(choice.length)];
    }
}
