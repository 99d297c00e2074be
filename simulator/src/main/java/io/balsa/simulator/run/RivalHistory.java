package io.balsa.simulator.run;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.MembershipChange;
import io.balsa.internal.membership.Intent;
import io.balsa.simulator.ClusterCall;
import io.balsa.simulator.Node;
import io.balsa.simulator.Operation;
import io.balsa.simulator.Provisioning;
import io.balsa.simulator.Registers;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.machine.PageCache;
import io.balsa.simulator.nemesis.Parameter;
import io.balsa.simulator.nemesis.Parameters;
import io.balsa.simulator.nemesis.Plan;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * A member of a cluster of its own is recovered behind a partition while the others go on ({@link Parameter#STANDBY}): deliberately, as a copy or
 * as a drill. Then the partition heals, and in the end the operator undoes the recovery.
 */
final class RivalHistory {
    private static final int BRANCH = (1 << 17) + 8_400;
    private static final long ELECTION_NS = Parameters.SIMPLEST.ns(Parameter.ELECTION_MS);
    private static final Duration LIMIT = Duration.ofNanos(100 * ELECTION_NS);
    private static final int VOTERS = 3;
    private static final int RIVAL = VOTERS + 1;

    private final Simulation simulation;
    private final Chance chance;
    private final OneHistoryServes checker;
    private final List<Node> original;
    private final Node rival;

    /** To the original. Each sets the register of its position in the list. */
    private final List<Operation> writes = new ArrayList<>();

    private RivalHistory(Simulation simulation, Chance chance) {
        this.simulation = simulation;
        this.chance = chance;
        Provisioning.allowSeveralHistories(simulation);
        original = List.copyOf(simulation.nodes());
        checker = new OneHistoryServes(simulation);
        rival = simulation.join(RIVAL);
    }

    /** @return the trace hash */
    static long play(Plan plan, Consumer<Simulation> onBegin) {
        Chance chance = new Chance(plan.seed()).branch(BRANCH);
        Parameters parameters = Parameters.SIMPLEST
                .with(Parameter.NODES, VOTERS)
                .with(Parameter.SEGMENT_BYTES, 8_192)
                .with(Parameter.SNAPSHOT_LOG_BYTES, (int) chance.between(1_024, 16_384));
        try (Simulation simulation = new Simulation(plan.seed(), parameters.options())) {
            onBegin.accept(simulation);
            simulation.tell(() -> "--- another cluster, of which one member is recovered");
            RivalHistory run = new RivalHistory(simulation, chance);
            run.recover(Intent.values()[Math.floorMod(plan.seed(), Intent.values().length)]);
            run.reconnect();
            run.undo();
            return simulation.traceHash();
        }
    }

    private void recover(Intent intent) {
        Member member = SimulationOptions.member(RIVAL);
        boolean isVoter = chance.happens(0.5);
        change(change -> isVoter ? change.put(member) : change.putLearner(member));
        await("the new member's log", () -> rival.commitIndex() >= leader().commitIndex());
        pass(chance.between(0, 2 * ELECTION_NS));
        rival.powerCut(PageCache.KEPT);
        simulation.network().isolate(RIVAL);
        if (chance.happens(0.5)) {
            change(change -> change.remove(RIVAL));
        }
        simulation.tell(() -> "--- " + rival + " is recovered: " + intent);
        try {
            Provisioning.recoveryOf(rival).recoverAlone(Membership.of(List.of(member)), intent, chance.happens(0.5));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (intent == Intent.REPLACE) {
            checker.onReplaced();
        }
        restart(rival);
        for (int left = chance.below(3); left > 0; left--) {
            pass(chance.between(0, 3 * ELECTION_NS));
            restart(chance.happens(0.5) ? rival : anyOriginal());
        }
    }

    /** Often to one member only, which has to tell the others. */
    private void reconnect() {
        awaitWriteThrough(rival);
        simulation.network().heal();
        if (chance.happens(0.5)) {
            Node reached = anyOriginal();
            original.stream()
                    .filter(node -> node != reached)
                    .forEach(node -> simulation.network().cut(node.id(), RIVAL));
        }
        checker.onReachable(4 * ELECTION_NS);
        pass(6 * ELECTION_NS);
        simulation.network().isolate(RIVAL);
        original.forEach(this::restart);
        pass(4 * ELECTION_NS);
        awaitWriteThrough(rival);
    }

    private void undo() {
        simulation.tell(() -> "--- the recovery is undone");
        rival.powerCut();
        original.forEach(Node::powerCut);
        checker.onResumed();
        for (Node node : original) {
            Provisioning.recoveryOf(node).resume();
            restart(node);
        }
        awaitWriteThrough(anyOriginal());
        SimClient reader = simulation.client(leader().id());
        for (int key = 0; key < writes.size(); key++) {
            Operation read = simulation.await(reader.query(Registers.read(key)));
            checker.checkWriteToOriginal(writes.get(key), Registers.value(read.result()) != 0);
        }
    }

    private void change(UnaryOperator<MembershipChange> change) {
        Node leader = leader();
        long index = complete(leader.members(LIMIT)).index();
        complete(leader.changeMembers(change.apply(MembershipChange.from(index)), LIMIT));
    }

    private ClusterOutcome.Done complete(ClusterCall call) {
        await("the end of a change", () -> !call.isOpen());
        checker.require(call.isDone(), "a change ends with " + call.outcome());
        return (ClusterOutcome.Done) call.outcome();
    }

    private Node leader() {
        await("a leader", () -> original.stream().anyMatch(RivalHistory::hasCommitted));
        return original.stream().filter(RivalHistory::hasCommitted).findFirst().orElseThrow();
    }

    private static boolean hasCommitted(Node node) {
        return node.isLeader() && node.termAt(node.commitIndex()) == node.term();
    }

    private void awaitWriteThrough(Node node) {
        SimClient client = simulation.client(node.id());
        await(
                "a write through " + node,
                Liveness.succeeds(() -> client.propose(Registers.write(Integer.MAX_VALUE, 1))));
    }

    private void restart(Node node) {
        node.powerCut();
        checker.require(node.start(), node + " does not start");
    }

    private void await(String what, BooleanSupplier condition) {
        long deadlineNs = simulation.nowNs() + LIMIT.toNanos();
        while (!condition.getAsBoolean()) {
            checker.require(simulation.nowNs() < deadlineNs, "there is no " + what);
            pass(1);
        }
    }

    private void pass(long ns) {
        long endNs = simulation.nowNs() + ns;
        while (simulation.nowNs() < endNs) {
            Node node = anyOriginal();
            if (node.isUp()) {
                writes.add(simulation.client(node.id()).propose(Registers.write(writes.size(), 1)));
            }
            simulation.advance(Duration.ofNanos(chance.between(1, ELECTION_NS / 4)));
            checker.checkProcesses();
        }
    }

    private Node anyOriginal() {
        return original.get(chance.below(original.size()));
    }
}
