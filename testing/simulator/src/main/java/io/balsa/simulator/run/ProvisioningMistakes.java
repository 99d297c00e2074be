package io.balsa.simulator.run;

import io.balsa.api.Membership;
import io.balsa.api.MembershipChange;
import io.balsa.config.RaftConfig;
import io.balsa.simulator.BrokenNodeException;
import io.balsa.simulator.ClusterCall;
import io.balsa.simulator.Node;
import io.balsa.simulator.Provisioning;
import io.balsa.simulator.Provisioning.Backup;
import io.balsa.simulator.Registers;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import io.balsa.simulator.check.OneHistory;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.Demand;
import io.balsa.simulator.plan.LivenessException;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Parameters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An operator's mistake with files or backups ({@link Parameter#PROVISIONING}), and the documented way out. It is played in a simulation of
 * its own, because it makes several clusters of one name. Sizes, orders, delays and power cuts are drawn from the plan's seed.
 */
final class ProvisioningMistakes {
    private static final int BRANCH = 1 << 17;
    private static final int EDITED_FILES = 1;
    private static final int MIXED_RESTORE = 2;
    private static final int FOUNDED_TWICE = 3;

    // In election timeouts.
    private static final int BOOTSTRAP_WAIT = 10;
    private static final int QUIET = 12;
    private static final int PATIENCE = 100;

    private static final long MOST_LATE_MS = 60_000;
    /** Well within the time for which a lone founder listens. */
    private static final long SLIGHTLY_LATE_MS = 1_500;

    private static final long OPERATOR_STEP_MS = 60_000;

    private final Simulation simulation;
    private final Chance chance;
    private final Provisioning provisioning;
    private final OneHistory checker;
    private final long electionNs;
    private final Map<Backup, Long> stateHashes = new LinkedHashMap<>();
    private long wallMs = Duration.ofDays(20_000).toMillis();
    private long lastValue;

    private ProvisioningMistakes(Simulation simulation, Chance chance, long electionNs) {
        this.simulation = simulation;
        this.chance = chance;
        this.electionNs = electionNs;
        provisioning = new Provisioning(simulation, () -> wallMs += OPERATOR_STEP_MS);
        checker = new OneHistory(simulation);
    }

    /** @return the trace hash */
    static long play(long seed, Parameters drawn, Consumer<Simulation> onBegin) {
        Chance chance = new Chance(seed).branch(BRANCH);
        int mistake = drawn.get(Parameter.PROVISIONING);
        if (mistake == Parameter.RESTORED_FEED) {
            return RestoredReaders.play(seed, drawn, onBegin);
        }
        int nodes = switch (mistake) {
            case EDITED_FILES -> 1 + chance.below(2);
            case Parameter.EMPTY_MAJORITY -> 3 + 2 * chance.below(2);
            case Parameter.LONE_FOUNDER -> 1;
            default -> 3;
        };
        Parameters parameters = Parameters.SIMPLEST
                .with(Parameter.NODES, nodes)
                .with(Parameter.BOOTSTRAP_WAIT_TIMES, BOOTSTRAP_WAIT)
                .with(Parameter.SEGMENT_BYTES, 8_192)
                .with(Parameter.SNAPSHOT_LOG_BYTES, (int) chance.between(2_048, 32_768))
                .with(Parameter.DELAY_SPREAD_US, drawn.get(Parameter.DELAY_SPREAD_US))
                .with(Parameter.MAX_SYNC_US, drawn.get(Parameter.MAX_SYNC_US));
        SimulationOptions options =
                mistake >= Parameter.EMPTY_MAJORITY ? withDefaultWait(parameters) : parameters.options();
        try (Simulation simulation = new Simulation(seed, options)) {
            onBegin.accept(simulation);
            simulation.tell(() -> "--- another cluster, and a mistake of its operator");
            ProvisioningMistakes play =
                    new ProvisioningMistakes(simulation, chance, parameters.ns(Parameter.ELECTION_MS));
            switch (mistake) {
                case EDITED_FILES -> play.growByEditingFiles();
                case MIXED_RESTORE -> play.restoreFromDifferentBackups();
                case FOUNDED_TWICE -> play.foundAgainWithoutOneNode();
                case Parameter.EMPTY_MAJORITY -> play.startMajorityWithoutItsDisks();
                case Parameter.LONE_FOUNDER -> play.startFounderWithoutItsDisk();
                default -> play.restoreAgainWithoutOneNode();
            }
            return simulation.traceHash();
        }
    }

    /** The nodes wait for all founders, as those of the product do. */
    private static SimulationOptions withDefaultWait(Parameters parameters) {
        SimulationOptions options = parameters.options();
        RaftConfig raft = options.node().raft();
        RaftConfig.Changes changes = raft.changes().bootstrapWaitNs(RaftConfig.Changes.USUAL.bootstrapWaitNs());
        return options.node(
                options.node().raft(raft.toBuilder().changes(changes).build()));
    }

    /** The rest is late by up to a minute, and may lack its note of the others' directories. It may also leave again. */
    private void startMajorityWithoutItsDisks() {
        write(simulation.nodes(), "the first bootstrap");
        List<Node> emptied = new ArrayList<>(simulation.nodes());
        emptied.forEach(Node::stop);
        pass(1);
        List<Node> late = new ArrayList<>();
        for (long left = chance.between(1, emptied.size() / 2); left > 0; left--) {
            late.add(emptied.remove(chance.below(emptied.size())));
        }
        late.stream()
                .filter(_ -> chance.happens(0.5))
                .forEach(node -> node.storage().deleteNote("members"));
        emptied.forEach(Node::wipe);
        checker.forbidFounding();
        emptied.forEach(Node::start);
        simulation.advance(Duration.ofMillis(chance.between(0, MOST_LATE_MS)));
        cutPowerOfOne(emptied);
        for (Node node : late) {
            node.start();
            pass(chance.below(QUIET));
        }
        cutPowerOfOne(simulation.nodes());
        pass(QUIET);
        late.forEach(Node::stop);
        cutPowerOfOne(emptied);
        pass(QUIET);
    }

    /** Its file still lists only itself. The other members start within its wait, or after it has founded a second cluster. */
    private void startFounderWithoutItsDisk() {
        List<Node> founder = List.copyOf(simulation.nodes());
        Node lone = founder.getFirst();
        write(founder, "the first bootstrap");
        List<Node> added = new ArrayList<>();
        for (int id = 2; id <= 3; id++) {
            added.add(provisioning.editFile(id, SimulationOptions.of(3).members()));
            added.getLast().start();
            add(added.getLast(), simulation.nodes());
        }
        write(simulation.nodes(), "the first bootstrap");
        simulation.nodes().forEach(Node::stop);
        pass(1);
        lone.wipe();
        lone.start();
        if (chance.happens(0.5)) {
            checker.forbidFounding();
            simulation.advance(Duration.ofMillis(chance.between(0, SLIGHTLY_LATE_MS)));
            added.forEach(Node::start);
            pass(QUIET);
            cutPowerOfOne(simulation.nodes());
            pass(QUIET);
        } else {
            write(founder, "the second bootstrap");
            added.subList(0, 1 + chance.below(2)).forEach(Node::start);
            pass(QUIET);
            checker.requireStopped(lone);
            added.stream().filter(node -> !node.isUp()).forEach(Node::start);
        }
        write(added, "the first bootstrap");
    }

    /** The new nodes are a majority of their files. The old ones start within the wait, or after it. */
    private void growByEditingFiles() {
        List<Node> old = simulation.nodes();
        write(old, "the first bootstrap");
        old.forEach(Node::stop);
        Membership grown = SimulationOptions.of(2 * old.size() + 1).members();
        List<Node> added = new ArrayList<>();
        for (int id = old.size() + 1; id <= grown.all().size(); id++) {
            added.add(provisioning.editFile(id, grown));
        }
        old.stream().filter(node -> chance.happens(0.5)).forEach(node -> provisioning.editFile(node.id(), grown));
        added.forEach(Node::start);
        if (chance.happens(0.25)) {
            write(added, "the second bootstrap");
            old.forEach(Node::start);
            staysApart(added);
            return;
        }
        checker.forbidFounding();
        simulation.advance(Duration.ofNanos(chance.between(0, (BOOTSTRAP_WAIT - 4) * electionNs)));
        old.forEach(Node::start);
        pass(BOOTSTRAP_WAIT);
        cutPowerOfOne(added);
        pass(BOOTSTRAP_WAIT + QUIET);
        added.forEach(node -> add(node, old));
        requireOneCluster();
    }

    private void restoreFromDifferentBackups() {
        List<Node> all = simulation.nodes();
        List<Backup> backups = new ArrayList<>(List.of(backup(), backup()));
        Backup odd = backups.remove(chance.below(2));
        List<Node> majority = new ArrayList<>(all);
        Node stray = majority.remove(chance.below(all.size()));
        for (Node node : all) {
            provisioning.restore(node, node == stray ? odd : backups.getFirst());
            checker.origin(node, node == stray ? "one backup" : "another backup");
        }
        if (chance.happens(0.5)) {
            stray.start();
        }
        startRestored(majority, backups.getFirst());
        write(majority, "another backup");
        takeIn(stray, majority);
    }

    /** The third node has not heard the others, or lost its note of them, so it cannot tell that their directories are new. */
    private void foundAgainWithoutOneNode() {
        write(simulation.nodes(), "the first bootstrap");
        List<Node> majority = new ArrayList<>(simulation.nodes());
        Node stray = leaveOut(majority);
        majority.forEach(Node::wipe);
        majority.forEach(Node::start);
        write(majority, "the second bootstrap");
        takeIn(stray, majority);
    }

    /** One history, and two pasts: the third node may be overwritten, or stop, but not go on with its own state. */
    private void restoreAgainWithoutOneNode() {
        Backup backup = backup();
        List<Node> majority = new ArrayList<>(simulation.nodes());
        majority.forEach(node -> provisioning.restore(node, backup));
        startRestored(majority, backup);
        write(majority, "the backup");
        majority.forEach(Node::takeSnapshot);
        pass(1);
        Node stray = leaveOut(majority);
        majority.forEach(node -> provisioning.restore(node, backup));
        startRestored(majority, backup);
        write(majority, "the backup");
        stray.start();
        try {
            pass(QUIET);
        } catch (BrokenNodeException stopped) {
            if (stray.isUp() || !String.valueOf(stopped.getMessage()).contains("stops serving")) {
                throw stopped;
            }
        }
        pass(QUIET);
        checker.requireStateOf(leader(majority));
    }

    private Node leaveOut(List<Node> nodes) {
        Node stray = nodes.remove(chance.below(nodes.size()));
        stray.stop();
        stray.storage().deleteNote("members");
        nodes.forEach(Node::stop);
        // No frame of this cluster is on its way when the next one starts.
        pass(1);
        return stray;
    }

    /** The node runs with its other history, and is then started empty. */
    private void takeIn(Node stray, List<Node> majority) {
        if (!stray.isUp()) {
            stray.start();
        }
        staysApart(majority);
        stray.wipe();
        stray.start();
        requireOneCluster();
    }

    private void staysApart(List<Node> cluster) {
        pass(QUIET);
        cutPowerOfOne(simulation.nodes());
        pass(QUIET);
        checker.requireStateOf(leader(cluster));
    }

    private void cutPowerOfOne(List<Node> nodes) {
        Node victim = nodes.get(chance.below(nodes.size()));
        victim.powerCut();
        simulation.advance(Duration.ofNanos(chance.between(0, 2 * electionNs)));
        victim.start();
    }

    private Backup backup() {
        if (chance.happens(0.5)) {
            simulation.useSessions();
        }
        write(simulation.nodes(), "the first bootstrap");
        Node node = simulation.nodes().get(chance.below(simulation.nodes().size()));
        if (chance.happens(0.5)) {
            return pointInLog(node);
        }
        node.takeSnapshot();
        pass(1);
        Backup backup = provisioning.backup(node);
        stateHashes.put(backup, node.stateHash());
        return backup;
    }

    /** The log goes on after the point, unless the node has purged what leads to it by then. */
    private Backup pointInLog(Node node) {
        long index = node.appliedIndex();
        long stateHash = node.stateHash();
        write(simulation.nodes(), "the first bootstrap");
        boolean isKept = node.firstIndex() == 1
                || node.snapshots().stream()
                        .anyMatch(head -> head.index() <= index && head.index() >= node.firstIndex() - 1);
        Backup backup = provisioning.copyDirectory(node, isKept ? index : node.appliedIndex());
        stateHashes.put(backup, isKept ? stateHash : node.stateHash());
        return backup;
    }

    private void startRestored(List<Node> cluster, Backup backup) {
        cluster.forEach(Node::start);
        leader(cluster);
        pass(1);
        Node leader = leader(cluster);
        checker.requireRestored(
                leader, Objects.requireNonNull(stateHashes.get(backup)), provisioning.openSessions(leader));
    }

    /** Few writes or many, so that logs differ in length and some are purged. Each value is written once. */
    private void write(List<Node> cluster, String origin) {
        for (long left = chance.between(1, chance.happens(0.5) ? 10 : 300); left > 0; left--) {
            Node leader = leader(cluster);
            lastValue++;
            simulation.await(simulation.client(leader.id()).propose(Registers.write(lastValue % 3, lastValue)));
        }
        pass(2);
        cluster.forEach(node -> checker.origin(node, origin));
    }

    private void add(Node node, List<Node> old) {
        Duration timeout = Duration.ofNanos(PATIENCE * electionNs);
        Node leader = leader(old);
        long from = leader.raft() == null ? 0 : leader.raft().members().configurationIndex();
        ClusterCall call =
                leader.changeMembers(MembershipChange.from(from).put(SimulationOptions.member(node.id())), timeout);
        demand(Demand.NO_CHANGE_UNDER_WAY, call::isDone);
    }

    private Node leader(List<Node> cluster) {
        demand(Demand.A_LEADER_ELECTED, () -> leaderOrNull(cluster) != null);
        return Objects.requireNonNull(leaderOrNull(cluster));
    }

    private static @Nullable Node leaderOrNull(List<Node> cluster) {
        for (Node node : cluster) {
            if (node.isLeader() && node.appliedIndex() == node.lastIndex()) {
                return node;
            }
        }
        return null;
    }

    private void requireOneCluster() {
        List<Node> all = simulation.nodes();
        demand(Demand.EQUAL_STATES, () -> {
            Node leader = leaderOrNull(all);
            return leader != null
                    && all.stream()
                            .allMatch(node -> node.leaderId() == leader.id()
                                    && node.appliedIndex() == leader.lastIndex()
                                    && node.stateHash() == leader.stateHash());
        });
    }

    private void demand(Demand demand, BooleanSupplier condition) {
        demand.in(simulation).judge();
        long deadlineNs = simulation.nowNs() + PATIENCE * electionNs;
        while (!condition.getAsBoolean()) {
            if (simulation.nowNs() > deadlineNs || !simulation.step()) {
                throw new LivenessException(
                        demand, "after a mistake of the operator there is not " + demand + "; " + simulation.where());
            }
        }
    }

    private void pass(int electionTimeouts) {
        simulation.advance(Duration.ofNanos(electionTimeouts * electionNs));
    }
}
