package io.balsa.simulator.run;

import io.balsa.api.Member;
import io.balsa.simulator.Node;
import io.balsa.simulator.Operation;
import io.balsa.simulator.Provisioning;
import io.balsa.simulator.Registers;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.machine.DiskFaults;
import io.balsa.simulator.machine.PageCache;
import io.balsa.simulator.nemesis.Demand;
import io.balsa.simulator.nemesis.LivenessException;
import io.balsa.simulator.nemesis.Parameter;
import io.balsa.simulator.nemesis.Parameters;
import io.balsa.simulator.nemesis.Plan;
import io.balsa.spi.JournalException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Machines are lost for good under load and faults, and the others are recovered ({@link Parameter#RECOVERY}). It is played on a cluster of its own,
 * of nodes or of hosts. The operator is slow, so some survivors run before the others are recovered, and the power may fail during the command.
 */
public final class LostMajority {
    private static final int BRANCH = (1 << 17) + 80;
    private static final long ELECTION_NS = Parameters.SIMPLEST.ns(Parameter.ELECTION_MS);
    private static final long LIMIT_NS = 100 * ELECTION_NS;
    private static final List<DiskFaults.Operation> INTERRUPTED =
            List.of(DiskFaults.Operation.WRITE, DiskFaults.Operation.SYNC, DiskFaults.Operation.NOTE);

    private final Simulation machines;
    private final Tool tool;
    private final Chance chance;
    private final boolean hasSessions;
    private final List<Group> groups = new ArrayList<>();
    /** Those, and the catalogue of hosts. */
    private final List<Group> all = new ArrayList<>();

    private final List<Node> survivors;

    /** {@code balsa recover}, for nodes or for hosts. */
    public interface Tool {
        /**
         * Exchanges the tokens or reports of these machines, and validates them on each.
         *
         * @throws IllegalArgumentException if they cannot continue together
         */
        void prepare(List<Node> survivors) throws IOException;

        void recover(Node survivor) throws IOException;
    }

    /** @param writes each sets the register of its position in the list */
    private record Group(Simulation simulation, SurvivorTruth truth, List<Operation> writes) {}

    /**
     * Before the first step.
     *
     * @param machines has a node on each machine: the only group, or the catalogue
     * @param ofRegisters the groups that take writes
     */
    public LostMajority(Plan plan, Simulation machines, List<Simulation> ofRegisters, Tool tool) {
        this.machines = machines;
        this.tool = tool;
        chance = new Chance(plan.seed()).branch(BRANCH + 1);
        hasSessions = plan.parameters().get(Parameter.SESSIONS) != 0;
        survivors = new ArrayList<>(machines.nodes());
        Stream.concat(ofRegisters.stream(), Stream.of(machines)).distinct().forEach(simulation -> {
            Provisioning.allowSeveralHistories(simulation);
            all.add(new Group(simulation, new SurvivorTruth(simulation), new ArrayList<>()));
        });
        groups.addAll(all.subList(0, ofRegisters.size()));
        if (hasSessions) {
            ofRegisters.forEach(Simulation::useSessions);
        }
    }

    /** Of the cluster on which it is played. */
    public static Parameters parameters(Plan plan) {
        Chance chance = new Chance(plan.seed()).branch(BRANCH);
        return Parameters.SIMPLEST
                .with(Parameter.NODES, 3 + chance.below(4))
                .with(Parameter.SEGMENT_BYTES, 8_192)
                .with(Parameter.SNAPSHOT_LOG_BYTES, (int) chance.between(1_024, 16_384))
                .with(Parameter.SESSIONS, plan.parameters().get(Parameter.SESSIONS))
                .with(Parameter.DELAY_SPREAD_US, plan.parameters().get(Parameter.DELAY_SPREAD_US))
                .with(Parameter.MAX_SYNC_US, plan.parameters().get(Parameter.MAX_SYNC_US));
    }

    public void play() {
        machines.tell(() -> "--- another cluster, which loses machines for good");
        all.forEach(this::awaitEqualReplicas);
        pass(ELECTION_NS);
        injectFaults(2 + chance.below(5));
        // The operating system writes its cache back long before the operator comes.
        survivors.forEach(node -> node.powerCut(PageCache.KEPT));
        machines.network().heal();
        for (int lost = 1 + chance.below(survivors.size() - 1); lost > 0; lost--) {
            survivors.remove(anyOf(survivors));
        }
        pass(ELECTION_NS);
        try {
            recoverAll();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        injectFaults(chance.below(3));
        machines.network().heal();
        all.stream().filter(group -> !replicas(group).isEmpty()).forEach(this::awaitEqualReplicas);
        groups.stream().filter(group -> !replicas(group).isEmpty()).forEach(this::checkState);
    }

    /** Leaves logs that differ in their lengths and terms, and ends while writes are in flight. */
    private void injectFaults(int count) {
        for (int left = count; left > 0; left--) {
            Node victim = anyOf(survivors);
            switch (chance.below(4)) {
                case 0 -> {
                    victim.powerCut();
                    start(victim);
                }
                case 1 -> all.forEach(group -> replicas(group).forEach(Node::takeSnapshot));
                default -> {
                    machines.network().heal();
                    machines.network()
                            .partition(List.of(victim.id(), anyOf(survivors).id()));
                }
            }
            write();
            pass(chance.between(ELECTION_NS / 2, 3 * ELECTION_NS));
            write();
            pass(chance.between(0, ELECTION_NS / 100));
        }
    }

    private void write() {
        for (Group group : groups) {
            for (Node node : replicas(group)) {
                SimClient client = group.simulation.client(node.id());
                for (int left = chance.below(4); left > 0; left--) {
                    write(group, client);
                }
            }
        }
    }

    private static Operation write(Group group, SimClient client) {
        group.writes.add(client.propose(Registers.write(group.writes.size(), 1)));
        return group.writes.getLast();
    }

    private void recoverAll() throws IOException {
        while (!prepare()) {
            survivors.remove(anyOf(survivors));
        }
        all.forEach(group -> group.truth.onRecovery(replicas(group)));
        List<Node> waiting = new ArrayList<>(survivors);
        while (!waiting.isEmpty()) {
            Node next = waiting.remove(chance.below(waiting.size()));
            machines.tell(() -> "--- " + next + " is recovered with " + survivors);
            if (chance.happens(0.3)) {
                interruptRecovery(next);
            }
            tool.recover(next);
            next.powerCut();
            start(next);
            pass(chance.between(1, 4 * ELECTION_NS));
            write();
        }
    }

    /** @return false if the operator has to leave a survivor out */
    private boolean prepare() throws IOException {
        String refusal = null;
        try {
            tool.prepare(survivors);
        } catch (IllegalArgumentException e) {
            refusal = e.toString();
        }
        boolean conflicts = all.stream().anyMatch(group -> group.truth.conflicts(replicas(group)));
        all.getFirst()
                .truth
                .require(
                        conflicts == (refusal != null),
                        conflicts
                                ? "the best log may lack entries of a survivor's snapshot"
                                : "the survivors are refused: " + refusal);
        return !conflicts;
    }

    private void interruptRecovery(Node node) throws IOException {
        node.storage().failAfter(INTERRUPTED.get(chance.below(INTERRUPTED.size())), chance.below(6));
        try {
            tool.recover(node);
        } catch (JournalException e) {
            machines.tell(() -> "--- that is interrupted: " + e.getMessage());
        }
        node.storage().heal();
        node.powerCut();
    }

    private void start(Node node) {
        Demand.EVERY_NODE_UP.in(machines).judge();
        if (!node.start()) {
            throw new LivenessException(
                    Demand.EVERY_NODE_UP, node + " does not start: " + node.failure() + "; " + machines.where());
        }
    }

    /** They are also the group's voters. */
    private void awaitEqualReplicas(Group group) {
        List<Node> replicas = replicas(group);
        List<Integer> ids = replicas.stream().map(Node::id).toList();
        demand(
                Demand.EQUAL_STATES,
                group,
                () -> replicas.stream()
                        .filter(Node::isLeader)
                        .anyMatch(leader -> replicas.stream()
                                .allMatch(node -> node.isUp()
                                        && node.leaderId() == leader.id()
                                        && node.appliedIndex() == leader.lastIndex()
                                        && node.stateHash() == leader.stateHash()
                                        && node.membership().voters().stream()
                                                .map(Member::id)
                                                .toList()
                                                .containsAll(ids))));
    }

    private void checkState(Group group) {
        for (Node node : replicas(group)) {
            SimClient client = group.simulation.client(node.id());
            demand(Demand.A_WRITE_ACKNOWLEDGED, group, Liveness.succeeds(() -> write(group, client)));
        }
        demand(
                Demand.AN_OUTCOME_FOR_EACH_CALL,
                group,
                () -> group.writes.stream().noneMatch(Operation::isOpen));
        SimClient reader = group.simulation.client(anyOf(replicas(group)).id());
        for (int key = 0; key < group.writes.size(); key++) {
            byte[] query = Registers.read(key);
            demand(Demand.A_READ_ANSWERED, group, Liveness.succeeds(() -> reader.query(query)));
            long value = Registers.value(reader.operations().getLast().result());
            group.truth.checkWrite(group.writes.get(key), value != 0, hasSessions);
        }
        awaitEqualReplicas(group);
    }

    private List<Node> replicas(Group group) {
        return group.simulation.nodes().stream()
                .filter(node -> survivors.contains(machines.node(node.id())))
                .toList();
    }

    private Node anyOf(List<Node> nodes) {
        return nodes.get(chance.below(nodes.size()));
    }

    private void demand(Demand demand, Group group, BooleanSupplier condition) {
        demand.in(machines).judge();
        long deadlineNs = machines.nowNs() + LIMIT_NS;
        while (!condition.getAsBoolean()) {
            if (machines.nowNs() > deadlineNs) {
                throw new LivenessException(
                        demand,
                        "in a recovery with " + survivors + " there is not " + demand + "; "
                                + group.simulation.where());
            }
            pass(ELECTION_NS / 200);
        }
    }

    private void pass(long ns) {
        machines.advance(Duration.ofNanos(ns));
    }
}
