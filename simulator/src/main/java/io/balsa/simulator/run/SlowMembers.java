package io.balsa.simulator.run;

import io.balsa.api.Command;
import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.config.RaftConfig;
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
import io.balsa.simulator.nemesis.Demand;
import io.balsa.simulator.nemesis.LivenessException;
import io.balsa.simulator.nemesis.Parameter;
import io.balsa.simulator.nemesis.Parameters;
import io.balsa.simulator.nemesis.Plan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A member replays a long log, or the disks are slow, while leaders are killed, closed and asked to hand over ({@link Parameter#SLOWNESS}). It is played
 * on a cluster of its own, of nodes or of hosts, under a steady load that {@link MajorityServes} judges.
 */
public final class SlowMembers {
    /** The name of its checker. */
    public static final String JUDGE = MajorityServes.NAME;

    private static final int BRANCH = (1 << 17) + 75;
    private static final int REPLAY = 1;
    private static final int NO_SNAPSHOT_BYTES = 1 << 26;
    private static final long ELECTION_NS = Parameters.SIMPLEST.ns(Parameter.ELECTION_MS);
    private static final Duration CALL_TIMEOUT = Duration.ofMinutes(2);
    private static final int BURST = 50;

    private final Simulation simulation;
    private final Consumer<Node> closer;
    private final Chance chance;
    private final boolean isReplay;
    private final long syncNs;
    private final MajorityServes service;
    private final List<SimClient> locals = new ArrayList<>();
    private final @Nullable SimClient remote;
    private @Nullable Node replaying;
    private long replayEnd;
    private long commandNs;

    /**
     * Before the first step.
     *
     * @param closer begins to shut a member down, so that it hands over first
     */
    public SlowMembers(Plan plan, Simulation simulation, Consumer<Node> closer) {
        this.simulation = simulation;
        this.closer = closer;
        chance = new Chance(plan.seed()).branch(BRANCH + 1);
        isReplay = plan.parameters().get(Parameter.SLOWNESS) == REPLAY;
        syncNs = isReplay ? 0 : chance.between(ELECTION_NS, 6 * ELECTION_NS);
        service = new MajorityServes(ELECTION_NS, syncNs);
        Checkers.all(simulation);
        simulation.useSessions();
        simulation.observe((StepObserver) service);
        simulation.observe((NodeObserver) service);
        simulation.observe(new ReplayCost());
        simulation.nodes().forEach(node -> locals.add(simulation.client(node.id())));
        remote = chance.happens(0.5) ? simulation.remoteClient() : null;
    }

    /** Of the cluster on which it is played. Its first member has a higher priority in half of the plans. */
    public static SimulationOptions options(Plan plan) {
        Chance chance = new Chance(plan.seed()).branch(BRANCH);
        long priorityDelayNs =
                Parameters.SIMPLEST.options().node().raft().changes().priorityDelayNs();
        int[] priorities = new int[chance.happens(0.75) ? 3 : 5];
        Arrays.fill(priorities, Member.DEFAULT_PRIORITY);
        priorities[0] += chance.below(2);
        return options(ELECTION_NS, priorityDelayNs, priorities);
    }

    /** @param priorities one for each member. Hosts ignore them, and prefer the first */
    public static SimulationOptions options(long electionNs, long priorityDelayNs, int... priorities) {
        SimulationOptions options = Parameters.SIMPLEST
                .with(Parameter.NODES, priorities.length)
                .with(Parameter.SNAPSHOT_LOG_BYTES, NO_SNAPSHOT_BYTES)
                .with(Parameter.SEGMENT_BYTES, 262_144)
                .with(Parameter.SESSIONS, 1)
                .options();
        List<Member> members = options.members().all().stream()
                .map(member -> new Member(member.id(), member.address(), priorities[member.id() - 1]))
                .toList();
        RaftConfig usual = options.node().raft();
        RaftConfig.Changes changes = new RaftConfig.Changes(
                usual.changes().learnerTimeoutNs(),
                usual.changes().learnerSilenceNs(),
                priorityDelayNs,
                usual.changes().learnerStartNs(),
                RaftConfig.Changes.USUAL.slowDiskNs(),
                usual.changes().bootstrapWaitNs());
        return options.members(Membership.of(members))
                .node(options.node()
                        .raft(usual.toBuilder()
                                .electionTimeoutNs(electionNs)
                                .changes(changes)
                                .build()));
    }

    /** Plays it on nodes. @return the trace hash */
    static long playOnNodes(Plan plan, Consumer<Simulation> onBegin) {
        try (Simulation simulation = new Simulation(plan.seed(), options(plan))) {
            onBegin.accept(simulation);
            new SlowMembers(plan, simulation, Node::resign).play();
            return simulation.traceHash();
        }
    }

    public void play() {
        simulation.tell(() -> "--- another cluster, in which " + (isReplay ? "a member replays" : "disks are slow"));
        simulation.leader();
        write(BURST);
        if (isReplay) {
            replaySlowly();
        } else {
            slowDisksDown();
        }
        service.demand(false);
    }

    private void replaySlowly() {
        int commands = BURST * (int) chance.between(8, 16);
        for (int i = 1; i < commands / BURST; i++) {
            write(BURST);
        }
        Node slow = chance.happens(0.5) ? simulation.nodes().getFirst() : anyNode();
        replaying = slow;
        replayEnd = simulation.leader().lastIndex();
        commandNs = chance.between(ELECTION_NS / 16, ELECTION_NS / 10);
        simulation.tell(() -> "--- " + slow + " restarts, and replays for " + Seconds.of(commands * commandNs));
        service.demand(true);
        slow.crash();
        slow.start();
        while (slow.appliedIndex() < replayEnd) {
            serve(service.limitNs() + chance.between(ELECTION_NS, 4 * ELECTION_NS));
            disturb(slow);
        }
    }

    private void slowDisksDown() {
        // The preferred member has the lead by then.
        serve(12 * ELECTION_NS);
        Node leader = simulation.leader();
        long term = leader.term();
        Node spared = chance.happens(0.3) ? anyNode() : null;
        simulation.tell(
                () -> "--- a sync takes " + Seconds.of(syncNs) + (spared == null ? "" : ", except on " + spared));
        for (Node node : simulation.nodes()) {
            if (node != spared) {
                node.storage().syncDelay(new Range(syncNs - syncNs / 5, syncNs));
            }
        }
        if (spared != null) {
            simulation.judgements.reach(
                    spared == leader ? "only the leader has a fast disk" : "only one follower has a fast disk");
        }
        service.demand(true);
        serve(6 * syncNs);
        Demand.A_LEADER_STAYS.in(simulation).judge();
        if (!leader.isLeader() || leader.term() != term) {
            throw new LivenessException(
                    Demand.A_LEADER_STAYS,
                    leader + " was given up, although no majority has faster disks; " + simulation.where());
        }
        disturb(anyNode());
        serve(service.limitNs() + ELECTION_NS);
    }

    /** Takes the lead from the leader in one of several ways, unless that is the member that replays. */
    private void disturb(Node successor) {
        Node leader =
                simulation.nodes().stream().filter(Node::isLeader).findFirst().orElse(null);
        if (leader == null || leader == replaying) {
            return;
        }
        switch (chance.below(6)) {
            case 0 -> leader.transferLeadership(successor.id(), CALL_TIMEOUT);
            case 1 -> leader.transferLeadership(0, CALL_TIMEOUT);
            case 2 -> {
                closer.accept(leader);
                serve(2 * ELECTION_NS);
                restart(leader);
            }
            default -> restart(leader);
        }
    }

    /** It often stays away for longer than the others may take to serve again. */
    private void restart(Node node) {
        node.crash();
        serve(chance.happens(0.5) ? service.limitNs() + ELECTION_NS : chance.between(0, 2 * ELECTION_NS));
        node.start();
    }

    private void write(int commands) {
        SimClient client = locals.get(simulation.leader().id() - 1);
        List<Operation> writes = new ArrayList<>();
        for (int i = 0; i < commands; i++) {
            writes.add(client.propose(Registers.write(i, 1), CALL_TIMEOUT));
        }
        writes.forEach(simulation::await);
    }

    /** Keeps a steady load on the cluster for so long. */
    private void serve(long ns) {
        long endNs = simulation.nowNs() + ns;
        while (simulation.nowNs() < endNs) {
            SimClient client = remote != null ? remote : locals.get(anyNode().id() - 1);
            if (client.isRemote() || simulation.node(client.nodeId()).isUp()) {
                client.propose(Registers.write(0, simulation.nowNs()), CALL_TIMEOUT);
            }
            // In some stretches the appends follow each other so closely that the leader sends no heartbeat.
            boolean isDense = !isReplay && simulation.nowNs() / (4 * ELECTION_NS) % 4 == 0;
            simulation.advance(Duration.ofNanos(isDense ? ELECTION_NS / 10 : ELECTION_NS / 2));
        }
    }

    private Node anyNode() {
        return simulation.nodes().get(chance.below(simulation.nodes().size()));
    }

    private final class ReplayCost implements NodeObserver {
        @Override
        public void onApply(Node node, Command command) {
            if (node == replaying && command.index() <= replayEnd) {
                node.compute(Duration.ofNanos(commandNs));
            }
        }
    }
}
