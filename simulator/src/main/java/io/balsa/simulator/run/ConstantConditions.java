package io.balsa.simulator.run;

import io.balsa.api.Command;
import io.balsa.api.Member;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.Operation;
import io.balsa.simulator.Range;
import io.balsa.simulator.Registers;
import io.balsa.simulator.Seconds;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import io.balsa.simulator.StepObserver;
import io.balsa.simulator.check.Checkers;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.nemesis.Plan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Members are dead, have slow or full disks, or are slower while they lead, and stay so under a steady load. It follows {@link SlowMembers} on a
 * cluster of its own, of nodes or of hosts. {@link MajorityServes} and {@link LeadSettles} judge it.
 */
public final class ConstantConditions {
    /** The names of its checkers. */
    public static final List<String> JUDGES = List.of(MajorityServes.NAME, LeadSettles.NAME);

    private static final int BRANCH = (1 << 17) + 175;
    private static final long MS = 1_000_000;
    private static final Duration CALL_TIMEOUT = Duration.ofMinutes(2);
    private static final long RESERVE_BYTES = 4_096;

    private final Simulation simulation;
    private final SimClient client;
    private final long electionNs;
    private final Set<Node> slowDisks = new LinkedHashSet<>();
    private final Set<Node> slowLeaders = new LinkedHashSet<>();
    private boolean isAnyDiskFull;
    private long longestSyncNs;

    /** A member was elected, so long after the conditions began. */
    public record Change(int leader, long afterNs) {
        @Override
        public String toString() {
            return leader + " after " + Seconds.of(afterNs);
        }
    }

    /** What happened under the conditions. The last writes may still be open. */
    public record Report(List<Change> changes, List<Operation> writes) {}

    /** Before the first step. */
    public ConstantConditions(Simulation simulation) {
        this.simulation = simulation;
        electionNs = simulation.options().node().raft().electionTimeoutNs();
        Checkers.all(simulation);
        simulation.useSessions();
        client = simulation.remoteClient();
    }

    /** Of the cluster on which a plan plays it. The priority delay is short, so that a short run shows a lead that goes back and forth. */
    public static SimulationOptions options(Plan plan) {
        Chance chance = new Chance(plan.seed()).branch(BRANCH);
        int levels = 1 + chance.below(4);
        int[] priorities = IntStream.range(0, chance.happens(0.75) ? 3 : 5)
                .map(_ -> Member.DEFAULT_PRIORITY + chance.below(levels))
                .toArray();
        // The limits for disks and lag do not grow with the election timeout.
        long electionNs = chance.happens(0.75) ? 500 * MS : 2_000 * MS;
        return SlowMembers.options(electionNs, chance.between(1_000 * MS, 2_000 * MS), priorities);
    }

    /** Plays it on nodes. @return the trace hash */
    static long playOnNodes(Plan plan, Consumer<Simulation> onBegin) {
        try (Simulation simulation = new Simulation(plan.seed(), options(plan))) {
            onBegin.accept(simulation);
            new ConstantConditions(simulation).play(plan);
            return simulation.traceHash();
        }
    }

    /** Draws the conditions, and holds them. A majority always runs and has space. */
    public void play(Plan plan) {
        Chance chance = new Chance(plan.seed()).branch(BRANCH + 1);
        simulation.tell(() -> "--- another cluster, under constant conditions");
        Node leader = settle();
        int minority = simulation.nodes().size() / 2;
        int dead = chance.below(minority + 1);
        for (int i = 0; i < dead; i++) {
            anyRunning(chance).crash();
            leader = settle();
        }
        if (dead < minority && chance.happens(0.25)) {
            fillDisk(chance.happens(0.5) ? leader : anyRunning(chance));
        }
        boolean hasSlowLeaders = chance.happens(0.5);
        if (!hasSlowLeaders || chance.happens(0.25)) {
            long syncNs = chance.between(600 * MS, chance.happens(0.3) ? 1_000 * MS : 3_500 * MS);
            victims(chance, leader).forEach(node -> slowDisk(node, syncNs));
        }
        if (hasSlowLeaders) {
            long intervalNs = 100 * MS;
            long followingNs = chance.between(0, intervalNs / 2);
            long leadingNs = chance.between(6 * intervalNs / 5, 9 * intervalNs / 5);
            victims(chance, leader).forEach(node -> slowAsLeader(node, followingNs, leadingNs));
            hold(60_000 * MS + 10 * longestSyncNs, intervalNs);
        } else {
            hold(new MajorityServes(electionNs, longestSyncNs).limitNs() + 4 * electionNs, electionNs / 2);
        }
    }

    /** Mostly the leader, which has the highest priority of the running members. */
    private List<Node> victims(Chance chance, Node leader) {
        return switch (chance.below(6)) {
            case 0 -> running();
            case 1 -> List.of(anyRunning(chance));
            case 2 ->
                running().stream()
                        .filter(node -> node == leader || chance.happens(0.5))
                        .toList();
            default -> List.of(leader);
        };
    }

    private List<Node> running() {
        return simulation.nodes().stream().filter(Node::isUp).toList();
    }

    private Node anyRunning(Chance chance) {
        return running().get(chance.below(running().size()));
    }

    /** Serves until a leader has lasted for longer than priorities and drains take to move the lead. @return that leader */
    public Node settle() {
        long delayNs = simulation.options().node().raft().changes().priorityDelayNs();
        for (int round = 0; round < simulation.nodes().size(); round++) {
            long term = simulation.leader().term();
            serve(delayNs + 4 * electionNs, electionNs);
            if (simulation.leader().term() == term) {
                break;
            }
        }
        return simulation.leader();
    }

    public void slowDisk(Node node, long syncNs) {
        simulation.tell(() -> "--- a sync of " + node + " takes " + Seconds.of(syncNs));
        node.storage().syncDelay(new Range(syncNs, syncNs + syncNs / 10));
        slowDisks.add(node);
        longestSyncNs = Math.max(longestSyncNs, syncNs);
    }

    public void fillDisk(Node node) {
        node.storage().runOutOfSpace(RESERVE_BYTES);
        isAnyDiskFull = true;
    }

    /** Sets the time that the member needs for a command in each role. */
    public void slowAsLeader(Node slow, long followingNs, long leadingNs) {
        simulation.tell(() -> "--- a command takes " + slow + " " + Seconds.of(followingNs) + ", and as the leader "
                + Seconds.of(leadingNs));
        slowLeaders.add(slow);
        simulation.observe(new NodeObserver() {
            @Override
            public void onApply(Node node, Command command) {
                if (node == slow) {
                    node.compute(Duration.ofNanos(node.isLeader() ? leadingNs : followingNs));
                }
            }
        });
    }

    /** Sends a command at each interval, under both checkers. Call it once, when the conditions are set. */
    public Report hold(long ns, long intervalNs) {
        LeadSettles lead = new LeadSettles(simulation, electionNs, initialChanges(), slowLeaders.size());
        MajorityServes service = new MajorityServes(electionNs, longestSyncNs);
        simulation.observe(lead);
        simulation.observe((StepObserver) service);
        simulation.observe((NodeObserver) service);
        // The wait for a command counts from the last step without a demand.
        serve(intervalNs, intervalNs);
        service.demand(true);
        List<Operation> writes = serve(ns, intervalNs);
        service.demand(false);
        lead.judge(simulation);
        return new Report(lead.changes(), writes);
    }

    /** None unless a change can help. Otherwise one away from the leader, and one to a higher priority. */
    private int initialChanges() {
        boolean isMajorityFaster = slowDisks.contains(simulation.leader())
                && 2 * (running().size() - slowDisks.size())
                        > simulation.nodes().size();
        return isMajorityFaster || isAnyDiskFull || !slowLeaders.isEmpty() ? 2 : 0;
    }

    private List<Operation> serve(long ns, long intervalNs) {
        List<Operation> writes = new ArrayList<>();
        long endNs = simulation.nowNs() + ns;
        while (simulation.nowNs() < endNs) {
            writes.add(client.propose(Registers.write(0, simulation.nowNs()), CALL_TIMEOUT));
            simulation.advance(Duration.ofNanos(intervalNs));
        }
        return writes;
    }
}
