package io.balsa.simulator.generate;

import io.balsa.simulator.Registers;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.Action;
import io.balsa.simulator.plan.LifeAction;
import io.balsa.simulator.plan.LinkAction;
import io.balsa.simulator.plan.LoadAction;
import io.balsa.simulator.plan.MessageAction;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Parameters;
import io.balsa.simulator.plan.Plan;
import java.util.ArrayList;
import java.util.List;

/**
 * Adds bursts of commands to some plans, most of them just before a fault. In some of these, members begin with a journal that stores no batches
 * and are upgraded one by one. Drawn from a stream of its own.
 */
final class BatchTrouble {
    private static final double SHARE = 0.5;
    private static final double OLD_NODES_SHARE = 0.25;
    private static final double UPGRADED_SHARE = 0.9;
    private static final double ROOMY_SHARE = 0.6;
    private static final double BEFORE_FAULT_SHARE = 0.7;
    private static final double LATE_SHARE = 0.3;
    private static final double SHORT_APPENDS_SHARE = 0.3;
    private static final int SHORT_APPEND_BYTES = 128;
    private static final int MOST_CUTS = 3;
    private static final int MOST_CUT_COMMANDS_LOG2 = 6;
    private static final int CUT_TIMEOUTS = 3;
    private static final int MOST_BURSTS = 24;
    /** As a power of two. */
    private static final int MOST_COMMANDS_LOG2 = 9;
    /** No burst is drawn once a plan has so many commands in bursts: they decide what a seed costs. */
    private static final int COMMANDS_OF_A_PLAN = 500;

    private static final int ROOMY_CALLS = 1_024;
    private static final int ROOMY_BYTES = 4_096;
    private static final int SHORT_BYTES = 4;
    private static final int MOST_LEAD_LOG2 = 5;
    private static final int MOST_TIMEOUT_LOG2 = 12;
    private static final int MOST_LATE_LOG2 = 9;
    private static final long MOST_DOWN_MS = 1_500;

    private final Chance chance;
    private final Plan plan;
    private final int nodes;
    private final long endMs;
    private final List<Plan.Timed> actions = new ArrayList<>();

    BatchTrouble(Chance chance, Plan plan) {
        this.chance = chance;
        this.plan = plan;
        this.nodes = plan.parameters().get(Parameter.NODES);
        this.endMs = SnapshotTrouble.endOf(plan.parameters(), plan.actions());
    }

    /** The plan with all of that, or as it was. */
    Plan draw() {
        if (!chance.happens(SHARE)) {
            return plan;
        }
        Parameters parameters = plan.parameters();
        if (chance.happens(ROOMY_SHARE)) {
            parameters = atLeast(parameters, Parameter.PENDING_CALLS, ROOMY_CALLS);
            parameters = atLeast(parameters, Parameter.COMMANDS_PER_TURN, ROOMY_CALLS);
            parameters = atLeast(parameters, Parameter.COMMAND_BYTES, ROOMY_BYTES);
            // A leader takes no batch that is longer than an append, or a quarter of what may be uncommitted.
            parameters = atLeast(parameters, Parameter.APPEND_BYTES, ROOMY_BYTES);
            parameters = atLeast(parameters, Parameter.UNCOMMITTED_BYTES, 4 * ROOMY_BYTES);
        }
        drawBursts(parameters);
        for (int i = chance.below(MOST_CUTS + 1); i > 0; i--) {
            cutLeaderUnderBurst(parameters);
        }
        if (chance.happens(SHORT_APPENDS_SHARE)) {
            shortenAppends();
        }
        if (chance.happens(OLD_NODES_SHARE)) {
            int old = 1 + chance.below(nodes);
            parameters = parameters.with(Parameter.OLD_NODES, old);
            drawUpgrades(old);
        }
        return plan.with(parameters).and(actions);
    }

    private static Parameters atLeast(Parameters parameters, Parameter parameter, int least) {
        return parameters.with(parameter, Math.max(least, parameters.get(parameter)));
    }

    private void drawBursts(Parameters parameters) {
        List<Plan.Timed> faults = plan.actions().stream()
                .filter(timed -> timed.atMs() < endMs && !timed.action().repairs())
                .toList();
        int total = 0;
        for (int i = 0; i < MOST_BURSTS && total < COMMANDS_OF_A_PLAN; i++) {
            long atMs = !faults.isEmpty() && chance.happens(BEFORE_FAULT_SHARE)
                    ? faults.get(chance.below(faults.size())).atMs() + 2 - upToPowerOfTwo(MOST_LEAD_LOG2)
                    : chance.between(0, endMs);
            int commands = upToPowerOfTwo(MOST_COMMANDS_LOG2);
            int timeoutMs = chance.below(2) == 0 ? 0 : upToPowerOfTwo(MOST_TIMEOUT_LOG2);
            add(Math.max(0, atMs), new LoadAction.Burst(sender(), commands, bytes(parameters, commands), timeoutMs));
            if (timeoutMs > 0 && chance.happens(LATE_SHARE)) {
                deliverLate(Math.max(0, atMs), timeoutMs);
            }
            total += commands;
        }
    }

    /** The requests of a burst arrive about when their sender has given them up, and asks what became of them. */
    private void deliverLate(long atMs, int timeoutMs) {
        long releaseMs = atMs + timeoutMs + upToPowerOfTwo(MOST_LATE_LOG2);
        if (releaseMs < endMs) {
            add(atMs, new MessageAction.Hold(0, 0, 1));
            add(releaseMs, new MessageAction.Release());
        }
    }

    /** Some nodes take only short batches as leaders, so a sender has to split what it made for another leader. */
    private void shortenAppends() {
        for (int node = 1; node <= nodes; node++) {
            if (chance.below(2) == 0) {
                add(0, new LifeAction.Configure(node, Parameter.APPEND_BYTES, SHORT_APPEND_BYTES));
                add(0, new LifeAction.Crash(node));
                add(0, new LifeAction.Start(node));
            }
        }
    }

    /** The leader appends a batch, and either cannot send it or hears no acknowledgement. An earlier command has opened the session. */
    private void cutLeaderUnderBurst(Parameters parameters) {
        long electionMs = parameters.get(Parameter.ELECTION_MS);
        long atMs = electionMs + chance.between(0, endMs);
        long delayMs =
                Math.ceilDiv(parameters.get(Parameter.MIN_DELAY_US) + parameters.get(Parameter.DELAY_SPREAD_US), 1_000);
        long reconnectMs = atMs + delayMs + CUT_TIMEOUTS * electionMs;
        if (reconnectMs < endMs) {
            int from = sender();
            boolean isSent = chance.below(2) == 0;
            add(atMs - electionMs, new LoadAction.Burst(from, 1, SHORT_BYTES, 0));
            add(atMs, new LoadAction.Burst(from, upToPowerOfTwo(MOST_CUT_COMMANDS_LOG2), Registers.LONG_LENGTH, 0));
            add(
                    isSent && from != 0 ? atMs + delayMs : atMs,
                    new LinkAction.CutLeader(isSent ? LinkAction.Way.IN : LinkAction.Way.OUT));
            add(reconnectMs, new LinkAction.Reconnect());
        }
    }

    private int sender() {
        return switch (chance.below(3)) {
            case 0 -> 0;
            case 1 -> -1;
            default -> 1 + chance.below(nodes);
        };
    }

    /** Long commands only where the steady load has them too: the patience of a run with a backlog depends on that. */
    private int bytes(Parameters parameters, int commands) {
        if (parameters.get(Parameter.LENGTHS_PERCENT) != 0 && chance.below(3) == 0) {
            int limit = parameters.get(Parameter.COMMAND_BYTES);
            return Math.clamp(4L * limit / commands, SHORT_BYTES, limit);
        }
        return chance.below(2) == 0 ? SHORT_BYTES : Registers.LONG_LENGTH;
    }

    /** Mostly all of them, in the first half of the time. */
    private void drawUpgrades(int old) {
        for (int node = 1; node <= old; node++) {
            if (chance.happens(UPGRADED_SHARE)) {
                long atMs = chance.between(0, endMs / 2);
                add(atMs, new LifeAction.Upgrade(node));
                add(atMs + chance.between(1, MOST_DOWN_MS), new LifeAction.Start(node));
            }
        }
    }

    /** From 1; small numbers are as likely as large ones. */
    private int upToPowerOfTwo(int log2) {
        int bits = chance.below(log2);
        return (int) chance.between(1L << bits, 2L << bits);
    }

    private void add(long atMs, Action action) {
        if (atMs < endMs) {
            actions.add(new Plan.Timed(atMs, action));
        }
    }
}
