package io.balsa.simulator.run;

import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.simulator.Node;
import io.balsa.simulator.Operation;
import io.balsa.simulator.Registers;
import io.balsa.simulator.Seconds;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.StepObserver;
import io.balsa.simulator.plan.Demand;
import io.balsa.simulator.plan.DiskAction;
import io.balsa.simulator.plan.LivenessException;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Plan;
import io.balsa.simulator.plan.Stage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * What a cluster must do while disks are full (Rules 46 and 47). Among other faults nothing can be demanded, so plans with full disks end with
 * this on the healed cluster: first a minority is full, the leader included, then all, and then none.
 */
final class FullDiskDrill {
    /** In election timeouts: enough for an election, and for the calls and retries behind it. */
    private static final int WITHIN = Liveness.LEADER_WITHIN + Liveness.WRITE_WITHIN;

    private static final long RESERVE_BYTES = 1 << 20;
    private static final int OWN_KEY = 0;

    private final Stage stage;
    private final Simulation simulation;
    private final Judge judge;
    private final Electorate electorate;
    private final long electionNs;

    FullDiskDrill(Stage stage, Judge judge) {
        this.stage = stage;
        this.simulation = stage.simulation();
        this.judge = judge;
        this.electorate = new Electorate(stage);
        this.electionNs = stage.slowest().ns(Parameter.ELECTION_MS);
    }

    /** Begins once everything is healed, and all logs are equal. Does nothing after a plan without full disks. */
    void checkAfter(Plan plan) {
        if (plan.actions().stream().anyMatch(timed -> timed.action() instanceof DiskAction.RunOutOfSpace)) {
            simulation.tell(() -> "--- disks fill up once more");
            check();
        }
    }

    private void check() {
        List<Node> members = electorate.members();
        Node leader = stage.leading();
        if (leader == null || !members.stream().allMatch(Node::isUp)) {
            Demand.A_FULL_MINORITY_STOPS_NOBODY.in(simulation).exempt();
            Demand.A_FULL_MAJORITY_REFUSES.in(simulation).exempt();
            Demand.A_FULL_MAJORITY_SERVES.in(simulation).exempt();
            return;
        }
        List<SimClient> clients = new ArrayList<>();
        members.forEach(node -> clients.add(simulation.client(node.id())));
        simulation.clients().stream().filter(SimClient::isRemote).limit(1).forEach(clients::add);
        fillMinority(leader, clients);
        members.forEach(node -> node.storage().runOutOfSpace(RESERVE_BYTES));
        for (SimClient client : clients) {
            until(Demand.A_FULL_MAJORITY_REFUSES, () -> judge.write(client, OWN_KEY), FullDiskDrill::isRefused);
        }
        serve(clients);
        restartLeader();
        serve(clients);
        members.forEach(node -> node.storage().freeSpace());
        for (SimClient client : clients) {
            until(Demand.A_WRITE_ACKNOWLEDGED, () -> judge.write(client, OWN_KEY), Operation::isApplied);
        }
        stage.requireAllUp();
    }

    private void fillMinority(Node leader, List<SimClient> clients) {
        List<Node> minority = new ArrayList<>(List.of(leader));
        leader.membership().voters().stream()
                .filter(voter -> voter.id() != leader.id())
                .forEach(voter -> minority.add(simulation.node(voter.id())));
        minority.subList((minority.size() - 1) / 2, minority.size()).clear();
        minority.forEach(node -> node.storage().runOutOfSpace(RESERVE_BYTES));
        Demand demand = Demand.A_FULL_MINORITY_STOPS_NOBODY;
        if (leader.isHosted() && minority.contains(leader) && sleepsOn(leader, demand)) {
            simulation.judgements.reach("a leader sleeps on a full disk");
            // The leader of a sleeping group hands over when a call wakes it.
            until(demand, () -> judge.write(clients.getFirst(), OWN_KEY), Operation::isApplied);
        }
        within(demand, () -> stage.leading() instanceof Node next && !minority.contains(next));
        for (SimClient client : clients) {
            until(demand, () -> judge.write(client, OWN_KEY), Operation::isApplied);
        }
        for (SimClient client : clients) {
            until(demand, () -> judge.read(client, OWN_KEY), Operation::isApplied);
        }
    }

    /** Waits until the leader has handed over, or has sent its followers nothing for an election timeout. @return whether it still leads */
    private boolean sleepsOn(Node leader, Demand demand) {
        long[] sentNs = {simulation.nowNs()};
        simulation.observe((StepObserver) (watched, step) -> {
            if (step.turned() == leader && step.sent().stream().anyMatch(message -> message.to() > 0)) {
                sentNs[0] = watched.nowNs();
            }
        });
        within(demand, () -> !leader.isLeader() || simulation.nowNs() - sentNs[0] > electionNs);
        return leader.isLeader();
    }

    private void serve(List<SimClient> clients) {
        Call.Wish freeing = new Call.Wish(Call.Kind.COMPARE_AND_SET, OWN_KEY, Registers.LONG_LENGTH);
        for (SimClient client : clients) {
            Demand demand = Demand.A_FULL_MAJORITY_SERVES;
            until(demand, () -> judge.begin(client, freeing).operation(), Operation::isApplied);
            until(demand, () -> judge.read(client, OWN_KEY), Operation::isApplied);
        }
    }

    /** It applies its log again, which takes the longer the more of it there is. */
    private void restartLeader() {
        Node leader = stage.leading();
        if (leader == null) {
            return;
        }
        long applied = leader.appliedIndex();
        leader.crash();
        stage.startAll();
        stage.requireAllUp();
        long backlogNs = new Backlog(stage.slowest()).patienceNs(leader, electorate.members());
        within(Demand.A_FULL_MAJORITY_SERVES, backlogNs, () -> leader.appliedIndex() >= applied);
    }

    private static boolean isRefused(Operation operation) {
        return operation.outcome() instanceof Outcome.NotAppended refused && refused.reason() == Reason.DISK_FULL;
    }

    /** Repeats a call, a few times per election timeout, until it ends as expected. */
    private void until(Demand demand, Supplier<Operation> call, Predicate<Operation> isExpected) {
        Operation[] last = {call.get()};
        within(demand, () -> {
            boolean isDue = simulation.nowNs() - last[0].invokedNs() >= electionNs / 4;
            if (isDue && !last[0].isOpen() && !isExpected.test(last[0])) {
                last[0] = call.get();
            }
            return isExpected.test(last[0]);
        });
    }

    private void within(Demand demand, BooleanSupplier condition) {
        within(demand, 0, condition);
    }

    private void within(Demand demand, long moreNs, BooleanSupplier condition) {
        demand.in(simulation).judge();
        long ns = WITHIN * electionNs + Liveness.REMOTE_NS + moreNs;
        long deadlineNs = simulation.nowNs() + ns;
        while (!condition.getAsBoolean()) {
            if (simulation.nowNs() > deadlineNs || !simulation.step()) {
                throw new LivenessException(
                        demand, "not within " + Seconds.limit(ns) + ": " + demand + "; " + describe());
            }
        }
    }

    private String describe() {
        StringBuilder text = new StringBuilder(simulation.where());
        for (Node node : electorate.members()) {
            text.append("; ").append(node).append(node.isUp() ? " " + node.role() : " down");
            text.append(node.storage().isOutOfSpace() ? " full" : "")
                    .append(" term ")
                    .append(node.term());
            text.append(" commit ").append(node.commitIndex()).append(" of ").append(node.lastIndex());
            text.append(" applied ").append(node.appliedIndex());
        }
        return text.toString();
    }
}
