package io.balsa.simulator.generate;

import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.Action;
import io.balsa.simulator.plan.DemandAction;
import io.balsa.simulator.plan.LifeAction;
import io.balsa.simulator.plan.LinkAction;
import io.balsa.simulator.plan.LoadAction;
import io.balsa.simulator.plan.MemberAction;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Parameters;
import io.balsa.simulator.plan.Plan;
import java.util.ArrayList;
import java.util.List;

/**
 * Plans about members that differ (Rule 88): some cannot store long entries, some do not get them, and then longer timeouts are rolled out and back.
 * Such a plan replaces the drawn one, because a host refuses short records once it has a long entry, and other faults may cost a follower its leader.
 */
final class Rollouts {
    private static final List<Parameter> KEPT = List.of(
            Parameter.APPEND_BYTES,
            Parameter.WINDOW_MESSAGES,
            Parameter.WINDOW_BYTES,
            Parameter.TAIL_ENTRIES_LOG2,
            Parameter.STALL_LIMIT_TIMES,
            Parameter.COMMIT_NOTICE_US,
            Parameter.SNAPSHOT_LOG_BYTES,
            Parameter.SESSIONS,
            Parameter.REMOTE_PERCENT,
            Parameter.READ_PERCENT);
    private static final int LONG_COMMANDS = 6;
    private static final int PASSING_BYTES = 1_280;
    private static final int LEADER = 0;
    private static final int ALL = 0;

    private final Chance chance;
    private final Additions dice;
    private final Parameters parameters;
    private final List<Plan.Timed> actions = new ArrayList<>();
    private long nowMs;

    private Rollouts(Chance chance, Plan empty) {
        this.chance = chance;
        dice = new Additions(chance, empty);
        parameters = empty.parameters();
    }

    static Plan draw(Chance chance, Plan drawn) {
        Parameters parameters = Parameters.SIMPLEST
                .with(Parameter.NODES, Math.clamp(drawn.parameters().get(Parameter.NODES), 3, 5))
                .with(Parameter.ELECTION_MS, (int) chance.between(200, 400))
                .with(Parameter.HEARTBEAT_PERCENT, (int) chance.between(10, 40))
                .with(Parameter.THINK_MS, (int) chance.between(500, Parameter.THINK_MS.most()))
                .with(Parameter.COMMAND_BYTES, Parameter.COMMAND_BYTES.most())
                .with(Parameter.OWN_HEARTBEATS, 1);
        for (Parameter kept : KEPT) {
            parameters = parameters.with(kept, drawn.parameters().get(kept));
        }
        Plan empty = new Plan(drawn.seed(), parameters, List.of());
        Rollouts plan = new Rollouts(chance, empty);
        plan.pass(8, 12);
        plan.shortenRecords();
        plan.loseLongFrames();
        plan.changeTimeouts();
        return empty.with(parameters.with(Parameter.SAFETY_MS, (int) plan.nowMs))
                .and(plan.actions);
    }

    /** If a majority has short records, the long entries stay uncommitted, and no member lags. */
    private void shortenRecords() {
        List<Integer> order = shuffledNodes();
        now(new MemberAction.Transfer(order.getLast()));
        pass(2, 3);
        List<Integer> lowered = order.subList(0, 1 + chance.below(dice.nodes - 1));
        lowered.forEach(node -> now(new LifeAction.Crash(node)));
        submitLongCommands();
        pass(0.1, 0.4);
        lowered.forEach(node -> now(new LifeAction.StartWithShortRecords(node)));
        pass(2, 5);
        disturb();
        pass(2, 5);
        lowered.forEach(this::restart);
        now(new LinkAction.Calm());
        pass(6, 8);
    }

    private void loseLongFrames() {
        now(new LinkAction.LoseLong(ALL, chance.happens(0.7) ? ALL : dice.anyNode(), PASSING_BYTES));
        submitLongCommands();
        int stall = parameters.get(Parameter.STALL_LIMIT_TIMES);
        pass(stall + 4, stall + 6);
        disturb();
        pass(2, 5);
        now(new LinkAction.Calm());
        pass(6, 8);
    }

    private void changeTimeouts() {
        long fromMs = nowMs;
        int slowMs = (int) (100 * dice.timeouts(0.5, 3) / parameters.get(Parameter.HEARTBEAT_PERCENT));
        List<Integer> slow = shuffledNodes().subList(0, 1 + chance.below(dice.nodes));
        for (int node : slow) {
            restartWithTimeout(node, slowMs);
            now(new MemberAction.Transfer(slow.getFirst()));
            pass(3, 8);
        }
        // The rest keep their timeout until the run ends.
        for (int node : slow.reversed().subList(0, chance.below(slow.size() + 1))) {
            restartWithTimeout(node, (int) dice.electionMs);
            pass(3, 8);
        }
        actions.add(new Plan.Timed(fromMs, new DemandAction.KeepFollowers(nowMs - fromMs)));
    }

    private void disturb() {
        int percent = (int) chance.between(5, 30);
        now(
                switch (chance.below(5)) {
                    case 0 -> new LifeAction.CrashLeader(dice.timeouts(0.1, 1.5));
                    case 1 -> new MemberAction.Transfer(dice.anyNode());
                    case 2 -> new LifeAction.Pause(dice.anyNode(), dice.timeouts(0.5, 2));
                    case 3 -> new LinkAction.Loss(ALL, ALL, percent);
                    default -> new LinkAction.Duplication(ALL, ALL, percent);
                });
    }

    private void restartWithTimeout(int node, int electionMs) {
        now(new LifeAction.Configure(node, Parameter.ELECTION_MS, electionMs));
        restart(node);
        pass(3, 5);
    }

    private void restart(int node) {
        now(new LifeAction.Crash(node));
        now(new LifeAction.Start(node));
    }

    private void submitLongCommands() {
        now(new LoadAction.Burst(LEADER, LONG_COMMANDS, Parameter.COMMAND_BYTES.most(), 0));
    }

    private List<Integer> shuffledNodes() {
        return dice.shuffled(Additions.range(1, dice.nodes));
    }

    private void now(Action action) {
        actions.add(new Plan.Timed(nowMs, action));
    }

    private void pass(double leastTimeouts, double mostTimeouts) {
        nowMs += dice.timeouts(leastTimeouts, mostTimeouts);
    }
}
