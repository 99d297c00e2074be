package io.balsa.simulator.run;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.Freshness;
import io.balsa.api.Membership;
import io.balsa.api.MembershipChange;
import io.balsa.internal.membership.Survivors;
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
import io.balsa.simulator.nemesis.Demand;
import io.balsa.simulator.nemesis.LivenessException;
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
import java.util.stream.IntStream;

/**
 * The procedure of docs/standby.md on a cluster of its own, under a steady load ({@link Parameter#STANDBY}): distant learners follow through
 * faults, the first site is lost, the learners are promoted, and the first site returns and takes over.
 */
final class StandbySite {
    private static final int BRANCH = (1 << 17) + 8_100;
    private static final long MS = 1_000_000;
    private static final long ELECTION_NS = Parameters.SIMPLEST.ns(Parameter.ELECTION_MS);
    private static final long LIMIT_NS = 100 * ELECTION_NS;
    private static final long DISTANCE_NS = 50 * MS;
    private static final int VOTERS = 3;
    private static final int FIRST_RETURNING = 7;
    /** No write of this register reaches a learner. */
    private static final int LOST_KEY = Integer.MAX_VALUE;

    private final Simulation simulation;
    private final Chance chance;
    private final StandbyTruth truth;
    private final List<Node> first;
    private final List<Node> standby = new ArrayList<>();
    private final List<SimClient> clients = new ArrayList<>();
    /** Each sets the register of its position in the list. */
    private final List<Operation> writes = new ArrayList<>();

    /** Of {@link #LOST_KEY}. */
    private final List<Operation> reads = new ArrayList<>();

    /** So many of the clients write. */
    private int writers;

    private boolean isFollowing;

    private StandbySite(Simulation simulation, Chance chance) {
        this.simulation = simulation;
        this.chance = chance;
        Provisioning.allowSeveralHistories(simulation);
        simulation.useSessions();
        first = List.copyOf(simulation.nodes());
        truth = new StandbyTruth(simulation);
    }

    /** @return the trace hash */
    static long play(Plan plan, Consumer<Simulation> onBegin) {
        Chance chance = new Chance(plan.seed()).branch(BRANCH);
        Parameters parameters = Parameters.SIMPLEST
                .with(Parameter.NODES, VOTERS)
                .with(Parameter.SESSIONS, 1)
                .with(Parameter.SEGMENT_BYTES, 8_192)
                .with(Parameter.SNAPSHOT_LOG_BYTES, (int) chance.between(4_096, 65_536));
        try (Simulation simulation = new Simulation(plan.seed(), parameters.options())) {
            onBegin.accept(simulation);
            simulation.tell(() -> "--- another cluster, which has a standby site");
            StandbySite site = new StandbySite(simulation, chance);
            site.follow();
            site.loseFirstSite();
            site.promote();
            if (chance.happens(0.5)) {
                site.restartWithOldData();
            }
            site.checkState(site.returnToFirstSite());
            return simulation.traceHash();
        }
    }

    private void follow() {
        standby.addAll(join(VOTERS + 1, 1 + chance.below(VOTERS), first));
        IntStream.range(0, 3).forEach(_ -> clients.add(simulation.remoteClient()));
        awaitService();
        writers = clients.size();
        isFollowing = true;
        int from = writes.size();
        pass(3 * ELECTION_NS);
        standby.forEach(node -> truth.require(
                truth.lagOf(node).ms() * MS < 2 * ELECTION_NS, node + " follows, and reports " + truth.lagOf(node)));
        simulation.network().isolate(anyOf(standby).id());
        pass(chance.between(0, 2 * ELECTION_NS));
        for (Operation write : writes.subList(from, writes.size())) {
            long tookNs = (write.isOpen() ? simulation.nowNs() : write.endedNs()) - write.invokedNs();
            truth.require(tookNs < DISTANCE_NS, "a learner has delayed " + write);
        }
        simulation.network().heal();
        for (int left = chance.below(4); left > 0; left--) {
            injectFault();
            pass(chance.between(0, 3 * ELECTION_NS));
        }
    }

    private void injectFault() {
        Node learner = anyOf(standby);
        switch (chance.below(4)) {
            case 0 -> simulation.network().isolate(learner.id());
            case 1 -> separate(List.of(learner), first, chance.between(DISTANCE_NS, 2 * ELECTION_NS));
            case 2 -> restart(learner);
            default -> restart(anyOf(first));
        }
    }

    /** One client has been idle for a moment, so that it often loses nothing. */
    private void loseFirstSite() {
        writers--;
        pass(chance.between(0, ELECTION_NS));
        if (chance.happens(0.3)) {
            supersedeEntriesOfLearners();
        } else if (chance.happens(0.5)) {
            cutOffLearners();
            pass(chance.between(0, 2 * ELECTION_NS));
            if (chance.happens(0.5)) {
                // The first site gives up on the learners, at an index that they never reach.
                change(first, change -> change.remove(ids(standby)));
            }
        }
        simulation.tell(() -> "--- the first site is lost");
        // Machines that are only suspended come back with all that they knew.
        first.forEach(chance.happens(0.5) ? Node::powerCut : node -> node.pause(Duration.ofDays(1)));
        writers++;
        pass(chance.between(3 * ELECTION_NS, 5 * ELECTION_NS));
    }

    private void cutOffLearners() {
        first.forEach(voter -> standby.forEach(learner -> simulation.network().cut(voter.id(), learner.id())));
    }

    /** Only learners store a leader's last entries. The next leader replaces them, and the site is lost while the clients retry. */
    private void supersedeEntriesOfLearners() {
        simulation.network().heal();
        awaitService();
        Node old = leaderOf(first);
        List<Node> others = first.stream().filter(node -> node.id() != old.id()).toList();
        simulation.tell(() -> "--- " + old + " reaches only the learners");
        cutBetween(old, others, true);
        for (SimClient client : clients) {
            if (chance.happens(0.5)) {
                // Its result comes from an entry of the next leader, which the promotion loses.
                reads.add(client.query(Registers.read(LOST_KEY), Freshness.since(old.lastIndex() + 1)));
            } else {
                // A timeout ends the chain, so that the next command loses its number.
                write(client, DISTANCE_NS / 2);
            }
            write(client);
        }
        simulation.advance(Duration.ofNanos(2 * DISTANCE_NS));
        cutOffLearners();
        Node next = replaceEntriesOf(old, others);
        simulation.advance(Duration.ofNanos(chance.between(0, 2 * MS)));
        if (chance.happens(0.7)) {
            long lastIndex = next.lastIndex() + chance.below(4 * clients.size());
            simulation.until(
                    "the retries",
                    () -> next.lastIndex() > lastIndex || writes.stream().noneMatch(Operation::isOpen));
        }
    }

    /** @return the next leader */
    private Node replaceEntriesOf(Node old, List<Node> others) {
        // The election must end before the old leader steps down, which would send its clients elsewhere.
        others.forEach(node -> node.leapClock(Duration.ofNanos(2 * ELECTION_NS)));
        Node next = leaderOf(others);
        SimClient local = simulation.client(next.id());
        while (next.commitIndex() < old.lastIndex()) {
            Operation write = simulation.await(local.propose(Registers.write(LOST_KEY, next.commitIndex())));
            truth.require(write.isApplied(), "the next leader has failed " + write);
        }
        cutBetween(old, others, false);
        simulation.until("the replacement", () -> old.appliedIndex() >= next.commitIndex());
        return next;
    }

    private void cutBetween(Node node, List<Node> others, boolean isCut) {
        for (Node other : others) {
            simulation.network().link(node.id(), other.id()).cut(isCut);
            simulation.network().link(other.id(), node.id()).cut(isCut);
        }
    }

    private void promote() {
        isFollowing = false;
        truth.onPromotion(standby);
        standby.forEach(node -> node.powerCut(PageCache.KEPT));
        simulation.network().heal();
        Membership file = Membership.of(standby.stream()
                .map(node -> SimulationOptions.member(node.id()))
                .toList());
        Survivors tokens = new Survivors(standby.stream()
                .map(node -> Provisioning.recoveryOf(node).readNode(file).survivor())
                .toList());
        clients.forEach(client -> client.updateAddresses(file.voters()));
        for (Node node : standby) {
            simulation.tell(() -> "--- " + node + " is promoted");
            try {
                Provisioning.recoveryOf(node).promote(tokens, file);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            restart(node);
            pass(chance.between(0, ELECTION_NS));
        }
        awaitService();
    }

    /** The operator's mistake must not harm the promoted site. */
    private void restartWithOldData() {
        simulation.tell(() -> "--- the first site starts with its old data");
        separate(first, standby, DISTANCE_NS);
        for (Node node : first.subList(0, 1 + chance.below(VOTERS))) {
            if (node.isUp()) {
                node.resume();
            } else {
                node.start();
            }
        }
        pass(chance.between(2 * ELECTION_NS, 12 * ELECTION_NS));
        for (Node node : standby) {
            truth.require(
                    node.isUp() && node.membership().all().size() == standby.size(),
                    node + " has obeyed the first site");
        }
    }

    private List<Node> returnToFirstSite() {
        simulation.tell(() -> "--- the first site returns");
        first.forEach(Node::powerCut);
        int from = writes.size();
        List<Node> returned = join(FIRST_RETURNING, VOTERS, standby);
        change(standby, change -> change.promote(ids(returned)));
        complete(leaderOf(standby).transferLeadership(FIRST_RETURNING, Duration.ofNanos(LIMIT_NS)));
        change(returned, change -> change.remove(ids(standby)));
        demand(Demand.NO_REMOVED_NODE_RUNS, () -> standby.stream().noneMatch(Node::isUp));
        writers = 0;
        demand(Demand.AN_OUTCOME_FOR_EACH_CALL, () -> writes.stream().noneMatch(Operation::isOpen));
        writes.subList(from, writes.size())
                .forEach(write -> truth.require(write.isApplied(), "the return has failed " + write));
        return returned;
    }

    private void checkState(List<Node> voters) {
        SimClient reader = simulation.client(leaderOf(voters).id());
        for (int key = 0; key < writes.size(); key++) {
            truth.checkWrite(
                    writes.get(key),
                    Registers.value(simulation
                                    .await(reader.query(Registers.read(key)))
                                    .result())
                            != 0);
        }
        reads.stream()
                .filter(read -> read.isApplied() && Registers.value(read.result()) != 0)
                .forEach(read -> truth.checkLossIsTold(read, Registers.index(read.result())));
        clients.forEach(truth::checkNotices);
    }

    /** Adds learners at the other site than these voters. */
    private List<Node> join(int firstId, int count, List<Node> voters) {
        List<Node> learners = IntStream.range(firstId, firstId + count)
                .mapToObj(simulation::join)
                .toList();
        separate(learners, voters, DISTANCE_NS);
        var members = learners.stream()
                .map(node -> SimulationOptions.member(node.id()))
                .toList();
        change(voters, change -> new MembershipChange(change.fromIndex(), List.of(), List.of(), members, List.of()));
        return learners;
    }

    private void separate(List<Node> site, List<Node> other, long delayNs) {
        for (Node here : site) {
            for (Node there : other) {
                simulation.network().link(here.id(), there.id()).delay(delayNs, delayNs + MS);
                simulation.network().link(there.id(), here.id()).delay(delayNs, delayNs + MS);
            }
        }
    }

    private void change(List<Node> voters, UnaryOperator<MembershipChange> change) {
        Node leader = leaderOf(voters);
        long index = complete(leader.members(Duration.ofNanos(LIMIT_NS))).index();
        complete(leader.changeMembers(change.apply(MembershipChange.from(index)), Duration.ofNanos(LIMIT_NS)));
    }

    private ClusterOutcome.Done complete(ClusterCall call) {
        demand(Demand.NO_CHANGE_UNDER_WAY, () -> !call.isOpen());
        truth.require(call.isDone(), "a step of the procedure ends with " + call.outcome());
        return (ClusterOutcome.Done) call.outcome();
    }

    private Node leaderOf(List<Node> voters) {
        demand(
                Demand.A_LEADER_ELECTED,
                () -> voters.stream()
                        .anyMatch(node -> node.isLeader() && node.termAt(node.commitIndex()) == node.term()));
        return voters.stream().filter(Node::isLeader).findFirst().orElseThrow();
    }

    private void awaitService() {
        clients.forEach(client -> demand(Demand.A_WRITE_ACKNOWLEDGED, Liveness.succeeds(() -> write(client))));
    }

    private Operation write(SimClient client) {
        return write(client, 20 * ELECTION_NS);
    }

    private Operation write(SimClient client, long timeoutNs) {
        writes.add(client.propose(Registers.write(writes.size(), 1), Duration.ofNanos(timeoutNs)));
        return writes.getLast();
    }

    private void restart(Node node) {
        node.powerCut();
        truth.require(node.start(), node + " does not start");
    }

    private void demand(Demand demand, BooleanSupplier condition) {
        demand.in(simulation).judge();
        long deadlineNs = simulation.nowNs() + LIMIT_NS;
        while (!condition.getAsBoolean()) {
            if (simulation.nowNs() > deadlineNs) {
                throw new LivenessException(
                        demand, "with a standby site there is not " + demand + "; " + simulation.where());
            }
            pass(1);
        }
    }

    /** Often ends while a write is in flight. */
    private void pass(long ns) {
        long endNs = simulation.nowNs() + ns;
        while (simulation.nowNs() < endNs) {
            simulation.advance(Duration.ofNanos(chance.between(0, DISTANCE_NS)));
            if (isFollowing) {
                standby.forEach(truth::checkLag);
            }
            if (writers > 0) {
                write(clients.get(chance.below(writers)));
            }
            simulation.advance(Duration.ofNanos(chance.between(0, MS)));
        }
    }

    private Node anyOf(List<Node> nodes) {
        return nodes.get(chance.below(nodes.size()));
    }

    private static int[] ids(List<Node> nodes) {
        return nodes.stream().mapToInt(Node::id).toArray();
    }
}
