package io.balsa.simulator.schemas;

import io.balsa.simulator.BrokenNodeException;
import io.balsa.simulator.ClusterCall;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.NodeOptions;
import io.balsa.simulator.Operation;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import io.balsa.simulator.check.Checkers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * One seed: nodes restart with newer, older and conflicting releases under load, crashes, partitions, holds and snapshots. In the end the newest
 * release must start on every node, replay its log and accept its commands.
 */
public final class SchemaRun {
    /** The name by which mutants refer to {@link SchemaTruth}. */
    public static final String CHECKER = "SchemaTruth";

    private static final int ROUNDS = 40;
    private static final char FAMILY = 'a';
    private static final char CONFLICTING_FAMILY = 'b';

    /** Long enough for a member that is down or cut off to count as not running. */
    private static final Duration SILENCE =
            Duration.ofNanos(6 * NodeOptions.DEFAULT.raft().electionTimeoutNs());

    /** Sends and applies the entries of a schema one at a time, so that faults and snapshots fall between them. */
    private static final NodeOptions SMALL_STEPS = NodeOptions.DEFAULT
            .raft(NodeOptions.DEFAULT.raft().toBuilder()
                    .maxAppendBytes(1100)
                    .windowMessages(1)
                    .build())
            .limits(NodeOptions.DEFAULT.limits().toBuilder().appliesPerTurn(1).build());

    /** Of the seeds that wait for members that are down. The others have more outdated members. */
    private static final Duration WAIT = SILENCE.multipliedBy(2);

    private final SplittableRandom random;
    private final Release initial;
    private final Map<Integer, Release> releases = new HashMap<>();
    private final SchemaTruth truth;
    private final Simulation simulation;
    private final List<SimClient> clients = new ArrayList<>();
    private final Set<String> reached = new TreeSet<>();

    private SchemaRun(long seed) {
        random = new SplittableRandom(seed);
        long waitNs = seed % 3 == 0 ? WAIT.toNanos() : 0;
        truth = new SchemaTruth(this::releaseOf, this::nowNs, seed % 2 == 0, waitNs);
        initial = new Release(FAMILY, random.nextInt(1, Release.NEWEST));
        SimulationOptions options = SimulationOptions.of(random.nextInt(4) == 0 ? 5 : 3)
                .node(waiting(random.nextBoolean() ? NodeOptions.DEFAULT : SMALL_STEPS, waitNs));
        simulation = new Simulation(seed, options.stateMachine(() -> new VersionedMachine(initial, truth)));
        Checkers.all(simulation);
        simulation.observe(truth);
        simulation.nodes().forEach(node -> truth.onRunning(node, 0));
        simulation.observe(new NodeObserver() {
            @Override
            public void onRestore(Node node, long index) {
                reached.add("restored snapshot");
            }
        });
        simulation.nodes().forEach(node -> clients.add(simulation.client(node.id())));
        clients.add(simulation.remoteClient());
    }

    private static NodeOptions waiting(NodeOptions node, long waitNs) {
        return node.raft(node.raft().toBuilder()
                .changes(node.raft().changes().upgradeWaitNs(waitNs))
                .build());
    }

    /**
     * Runs a seed, and throws if it fails.
     *
     * @return the kinds of events that occurred
     */
    public static Set<String> of(long seed) {
        SchemaRun run = new SchemaRun(seed);
        try (Simulation _ = run.simulation) {
            run.storeFirstSchema();
            for (int round = 0; round < ROUNDS; round++) {
                run.injectFault();
                run.load(1 + round * Release.NEWEST / ROUNDS);
            }
            run.upgradeAll();
            return run.reached;
        }
    }

    /** Once a majority stores it, the log's family is decided, though no node may know yet that it is committed. */
    private void storeFirstSchema() {
        List<Node> nodes = simulation.nodes();
        simulation.until(
                "a majority stores the first schema",
                () -> 2
                                * nodes.stream()
                                        .filter(node ->
                                                node.durableIndex() > initial.version() + (truth.hasVersions ? 1 : 0))
                                        .count()
                        > nodes.size());
        if (random.nextInt(3) == 0) {
            nodes.forEach(Node::powerCut);
            nodes.forEach(node -> start(node, drawRelease(2)));
        }
    }

    private void injectFault() {
        List<Node> nodes = simulation.nodes();
        nodes.stream()
                .filter(node -> !node.isUp() && random.nextBoolean())
                .forEach(node -> start(node, drawRelease(8)));
        Node any = nodes.get(random.nextInt(nodes.size()));
        Node victim = random.nextBoolean()
                ? any
                : nodes.stream().filter(Node::isLeader).findFirst().orElse(any);
        switch (random.nextInt(15)) {
            case 0 -> victim.crash();
            case 1 -> victim.powerCut();
            case 2 -> {
                victim.stop();
                start(victim, drawRelease(8));
            }
            case 3 -> {
                nodes.forEach(Node::powerCut);
                nodes.forEach(node -> start(node, drawRelease(8)));
            }
            case 4 -> {
                simulation.network().partition(List.of(victim.id(), any.id()));
                truth.onNetwork(false);
            }
            case 5 -> nodes.forEach(Node::takeSnapshot);
            case 6, 7 -> leaders().forEach(leader -> leader.transferLeadership(any.id(), Duration.ofSeconds(1)));
            case 8 -> leaders().forEach(leader -> leader.holdUpgrade(Duration.ofSeconds(1)));
            case 9 -> leaders().forEach(leader -> leader.releaseUpgrade(Duration.ofSeconds(1)));
            case 10 -> advance(SILENCE, () -> false);
            case 11 -> upgradeAllBut(victim);
            default -> {
                simulation.network().heal();
                truth.onNetwork(true);
            }
        }
    }

    private Stream<Node> leaders() {
        return simulation.nodes().stream().filter(Node::isLeader);
    }

    private void upgradeAllBut(Node behind) {
        Release next = new Release(
                FAMILY, Math.min(Release.NEWEST, releaseOf(behind.id()).version() + 1));
        for (Node node : simulation.nodes()) {
            if (node.id() != behind.id()) {
                node.crash();
                start(node, next);
            }
        }
        if (truth.waits() && behind.isUp()) {
            // The last old member restarts slowly, or stays away for longer than the wait.
            advance(SILENCE.dividedBy(2), () -> false);
            behind.crash();
            advance(SILENCE.multipliedBy(1 + random.nextInt(4)), () -> false);
        }
    }

    private Release drawRelease(int oneConflictIn) {
        char family = random.nextInt(oneConflictIn) == 0 ? CONFLICTING_FAMILY : FAMILY;
        return new Release(family, 1 + random.nextInt(Release.NEWEST));
    }

    /** Half of the rounds end just after an election, so that the next fault strikes while the leader's schema is replicated. */
    private void load(int newestCommand) {
        submit(newestCommand);
        long term = newestLeaderTerm();
        advance(Duration.ofMillis(random.nextInt(600)), () -> newestLeaderTerm() > term);
        submit(newestCommand);
        advance(Duration.ofNanos(random.nextInt(random.nextBoolean() ? 3_000_000 : 100_000_000)), () -> false);
    }

    private void submit(int newestCommand) {
        clients.forEach(client -> client.propose(new byte[] {(byte) (1 + random.nextInt(newestCommand))}));
    }

    private long newestLeaderTerm() {
        long term = 0;
        for (Node node : simulation.nodes()) {
            term = node.isLeader() ? Math.max(term, node.term()) : term;
        }
        return term;
    }

    private void advance(Duration most, BooleanSupplier isDone) {
        long endNs = simulation.nowNs() + most.toNanos();
        while (simulation.nowNs() < endNs && !isDone.getAsBoolean()) {
            try {
                simulation.step();
            } catch (BrokenNodeException e) {
                reached.add("stopped at a " + mismatchIn(e));
                simulation.step(); // completes the interrupted step, before the node restarts
            }
        }
    }

    private void start(Node node, Release release) {
        int change = release.version() - releaseOf(node.id()).version();
        releases.put(node.id(), release);
        if (!node.start(node.options().stateMachine(() -> new VersionedMachine(release, truth)))) {
            reached.add("refused a " + mismatchIn(Objects.requireNonNull(node.failure())));
        } else if (change != 0) {
            reached.add(change > 0 ? "upgrade" : "rollback");
        }
    }

    /** Any other failure of a node fails the run. */
    private static String mismatchIn(RuntimeException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof AssertionError violation) {
                throw violation;
            }
            if (String.valueOf(cause.getMessage()).startsWith("this state machine is too old")) {
                return "newer version";
            }
            if (cause instanceof Release.MismatchException) {
                return Objects.requireNonNull(cause.getMessage());
            }
        }
        throw failure;
    }

    private void upgradeAll() {
        simulation.network().heal();
        simulation.nodes().forEach(Node::crash);
        for (Node node : simulation.nodes()) {
            start(node, new Release(FAMILY, Release.NEWEST));
            SchemaTruth.require(node.isUp(), "%s refuses the newest release: %s", node, node.failure());
        }
        Node leader = simulation.leader();
        long endNs = simulation.nowNs() + Duration.ofSeconds(10).toNanos();
        ClusterCall release;
        do {
            simulation.advance(Duration.ofMillis(100));
            ClusterCall call = leader.releaseUpgrade(Duration.ofSeconds(1));
            simulation.until("the release is answered", () -> !call.isOpen());
            release = call;
        } while (!release.isDone() && simulation.nowNs() < endNs);
        Operation last = simulation.await(simulation.remoteClient().propose(new byte[] {Release.NEWEST}));
        SchemaTruth.require(last.isApplied() && last.result()[0] == 1, "the newest command is not accepted: %s", last);
        simulation.until(
                "all replicas have the same state",
                () -> simulation.nodes().stream().allMatch(node -> node.stateHash() == leader.stateHash()));
        if (clients.stream()
                .flatMap(client -> client.operations().stream())
                .anyMatch(call -> call.isApplied() && call.result()[0] == 0)) {
            reached.add("rejected command");
        }
    }

    private long nowNs() {
        return simulation.nowNs();
    }

    private Release releaseOf(int nodeId) {
        return releases.getOrDefault(nodeId, initial);
    }
}
