package io.balsa.simulator.generate;

import io.balsa.simulator.Registers;
import io.balsa.simulator.check.MajorityServes;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.Action;
import io.balsa.simulator.plan.DemandAction;
import io.balsa.simulator.plan.DiskAction;
import io.balsa.simulator.plan.LifeAction;
import io.balsa.simulator.plan.LinkAction;
import io.balsa.simulator.plan.LoadAction;
import io.balsa.simulator.plan.MemberAction;
import io.balsa.simulator.plan.MessageAction;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Parameters;
import io.balsa.simulator.plan.Plan;
import io.balsa.simulator.plan.SiteAction;
import io.balsa.simulator.plan.Stage;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Plans about who leads: members are dead, slow, or have slow or full disks, under a steady load. The bounds of such a plan hold only for ordinary
 * settings, so it replaces the parameters that were drawn, unless they are the defaults. Some keep the first faults that were drawn, and the conditions follow those.
 */
final class Conditions {
    private static final long MS = Stage.MS;
    private static final int NO_SNAPSHOT_BYTES = 1 << 26;
    private static final int BURST = 50;
    private static final long PRELUDE_MS = 6_000;
    private static final long RESERVE_BYTES = 4_096;
    private static final long COMMAND_INTERVAL_MS = 100;
    private static final int LEADER = 0;

    private final Chance chance;
    private final Plan drawn;
    private final int nodes;
    private final long electionMs;
    private final long priorityDelayMs;
    private final int from;
    private final List<Plan.Timed> actions = new ArrayList<>();
    private final List<Integer> running;
    private long nowMs;

    private Conditions(Chance chance, Plan drawn, long electionMs, long priorityDelayMs) {
        this.chance = chance;
        this.drawn = drawn;
        this.electionMs = electionMs;
        this.priorityDelayMs = priorityDelayMs;
        int wanted = drawn.parameters().get(Parameter.NODES);
        nodes = Math.max(3, Math.min(5, wanted | 1));
        from = -chance.below(2);
        running = new ArrayList<>(Additions.range(1, nodes));
    }

    /** A member replays a long log, while leaders are killed, closed and asked to hand over. */
    static Plan longReplay(Chance chance, Plan drawn) {
        Conditions plan = new Conditions(chance, drawn, 500, 5_000);
        plan.replay();
        return plan.toPlan(chance.below(2));
    }

    /** A sync takes several election timeouts on most or all disks. */
    static Plan slowDisks(Chance chance, Plan drawn) {
        Conditions plan = new Conditions(chance, drawn, 500, 5_000);
        plan.slowDisksDown();
        return plan.toPlan(chance.below(2));
    }

    /**
     * Conditions that stay as they are, once or twice. The priority delay is short, so that a short run shows a lead that goes back and forth. The limits
     * for disks and lag do not grow with the election timeout.
     */
    static Plan constant(Chance chance, Plan drawn) {
        Conditions plan =
                new Conditions(chance, drawn, chance.happens(0.75) ? 500 : 2_000, chance.between(1_000, 2_000));
        plan.holdConditions();
        int levels = 1 + chance.below(4);
        int digits = 0;
        for (int left = plan.nodes; left > 0; left--) {
            digits = 10 * digits + chance.below(levels);
        }
        return plan.toPlan(digits);
    }

    private Plan toPlan(int priorities) {
        Parameters settings = drawn.parameters().hasDefaultSettings()
                ? Parameters.SIMPLEST.withDefaultSettings()
                : Parameters.SIMPLEST.with(Parameter.SEGMENT_BYTES, Parameter.SEGMENT_BYTES.most());
        Parameters parameters = settings.with(Parameter.NODES, nodes)
                .with(Parameter.SAFETY_MS, (int) nowMs)
                .with(Parameter.ELECTION_MS, (int) electionMs)
                .with(Parameter.PRIORITIES, priorities)
                .with(Parameter.PRIORITY_DELAY_MS, (int) priorityDelayMs)
                .with(Parameter.SNAPSHOT_LOG_BYTES, NO_SNAPSHOT_BYTES)
                .with(Parameter.SESSIONS, 1)
                .with(Parameter.CLIENTS, 1)
                .with(Parameter.READ_PERCENT, Parameter.READ_PERCENT.most())
                .with(Parameter.THINK_MS, Parameter.THINK_MS.most());
        return new Plan(drawn.seed(), parameters, List.of()).and(actions);
    }

    private void now(Action action) {
        actions.add(new Plan.Timed(nowMs, action));
    }

    private void serve(long everyMs, long ms) {
        now(new DemandAction.KeepServing(from, everyMs, ms));
        nowMs += ms;
    }

    /** For longer than priorities and drains take to move the lead. */
    private void settle() {
        serve(electionMs, 2 * (priorityDelayMs + 4 * electionMs));
    }

    private long limitMs(long syncMs) {
        return MajorityServes.limitNs(electionMs * MS, syncMs * MS) / MS;
    }

    private int anyRunning() {
        return running.get(chance.below(running.size()));
    }

    private void replay() {
        int commands = BURST * (int) chance.between(8, 16);
        nowMs = 4 * electionMs;
        for (int left = commands; left > 0; left -= BURST, nowMs += COMMAND_INTERVAL_MS) {
            now(new LoadAction.Burst(LEADER, BURST, Registers.LONG_LENGTH, 0));
        }
        // The last has the higher priority on nodes, if any has, and the first on hosts.
        int slow = chance.below(2) == 0 ? 1 + chance.below(2) * (nodes - 1) : anyRunning();
        long commandMs = chance.between(electionMs / 16, electionMs / 10);
        long fromMs = nowMs;
        now(new LifeAction.SlowReplay(slow, commandMs * 1_000));
        now(new LifeAction.Crash(slow));
        now(new LifeAction.Start(slow));
        while (nowMs < fromMs + commands * commandMs) {
            nowMs += limitMs(0) + chance.between(electionMs, 4 * electionMs);
            disturb(slow, 0);
        }
        nowMs += electionMs;
        actions.add(new Plan.Timed(fromMs, new DemandAction.KeepServing(from, electionMs / 2, nowMs - fromMs)));
    }

    private void slowDisksDown() {
        settle();
        long syncMs = chance.between(electionMs, 6 * electionMs);
        int spared = chance.happens(0.3) ? anyRunning() : 0;
        running.stream()
                .filter(node -> node != spared)
                .forEach(node -> now(new DiskAction.SlowSync(node, 800 * syncMs, 1_000 * syncMs)));
        long fromMs = nowMs;
        // No majority has faster disks.
        now(new DemandAction.KeepLeader(6 * syncMs - 1));
        nowMs += 6 * syncMs;
        disturb(anyRunning(), syncMs);
        nowMs += limitMs(syncMs) + electionMs;
        // Appends may follow each other so closely that the leader sends no heartbeat.
        long everyMs = chance.below(3) == 0 ? electionMs / 6 : electionMs / 2;
        actions.add(new Plan.Timed(fromMs, new DemandAction.KeepServing(from, everyMs, nowMs - fromMs)));
    }

    /** Takes the lead from the leader. One that ends often stays away for longer than the others may take to serve again. */
    private void disturb(int successor, long syncMs) {
        long awayMs = chance.below(2) == 0 ? limitMs(syncMs) + electionMs : chance.between(1, 2 * electionMs);
        int way = chance.below(6);
        now(
                switch (way) {
                    case 0 -> new MemberAction.Transfer(successor);
                    case 1 -> new MemberAction.Transfer(0);
                    case 2 -> new LifeAction.CloseLeader(awayMs);
                    default -> new LifeAction.CrashLeader(awayMs);
                });
        nowMs += way < 2 ? 0 : awayMs + 2 * electionMs;
    }

    /** A majority always runs and has space. */
    private void holdConditions() {
        boolean hasPrelude = chance.below(3) == 0 && keepFirstFaults();
        if (chance.below(3) == 0) {
            nowMs += 6 * electionMs;
            now(new SiteAction.Drain(anyRunning()));
        }
        settle();
        for (int dead = chance.below(nodes / 2 + 1); dead > 0; dead--) {
            now(new LifeAction.Crash(running.remove(chance.below(running.size()))));
            settle();
        }
        // Each member may get the lead back once, when its penalty ends.
        hold(hasPrelude ? nodes : 0);
        if (chance.below(4) == 0) {
            for (int node : running) {
                now(new DiskAction.Repair(node));
                now(new LifeAction.SlowApply(node, 0, 0));
            }
            serve(electionMs, limitMs(3_500));
            hold(nodes);
        }
    }

    /** Those that leave nothing behind but penalties. @return whether there are any */
    private boolean keepFirstFaults() {
        for (Plan.Timed timed : drawn.withNodes(
                        Math.min(nodes, drawn.parameters().get(Parameter.NODES)))
                .actions()) {
            boolean passes = switch (timed.action()) {
                case LifeAction.Crash crash -> crash.node() <= nodes;
                case LifeAction.Start start -> start.node() <= nodes;
                case LifeAction.Pause _, LinkAction _, MessageAction _ -> true;
                default -> false;
            };
            if (passes && timed.atMs() < PRELUDE_MS) {
                actions.add(timed);
            }
        }
        if (actions.isEmpty()) {
            return false;
        }
        nowMs = PRELUDE_MS;
        running.forEach(node -> now(new LifeAction.Start(node)));
        return true;
    }

    private void hold(int spare) {
        if (2 * (running.size() - 1) > nodes && chance.happens(0.25)) {
            now(new DiskAction.RunOutOfSpace(chance.below(2) == 0 ? LEADER : anyRunning(), RESERVE_BYTES));
        }
        boolean hasSlowLeaders = chance.below(2) == 0;
        long syncMs =
                !hasSlowLeaders || chance.happens(0.25) ? chance.between(600, chance.happens(0.3) ? 1_000 : 3_500) : 0;
        if (syncMs > 0) {
            victims().forEach(node -> now(new DiskAction.SlowSync(node, 1_000 * syncMs, 1_100 * syncMs)));
        }
        if (hasSlowLeaders) {
            long followingUs = chance.between(0, 500 * COMMAND_INTERVAL_MS);
            long leadingUs = chance.between(1_200 * COMMAND_INTERVAL_MS, 1_800 * COMMAND_INTERVAL_MS);
            victims().forEach(node -> now(new LifeAction.SlowApply(node, followingUs, leadingUs)));
        }
        long ms = hasSlowLeaders ? 60_000 + 10 * syncMs : limitMs(syncMs) + 4 * electionMs;
        now(new DemandAction.KeepConditions(hasSlowLeaders ? COMMAND_INTERVAL_MS : electionMs / 2, ms, spare));
        nowMs += ms;
    }

    /** Mostly the leader, which has the highest priority of the running members. */
    private List<Integer> victims() {
        return switch (chance.below(6)) {
            case 0 -> running;
            case 1 -> List.of(anyRunning());
            case 2 ->
                Stream.concat(Stream.of(LEADER), running.stream().filter(_ -> chance.below(2) == 0))
                        .toList();
            default -> List.of(LEADER);
        };
    }
}
