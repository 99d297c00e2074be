package io.balsa.simulator.nemesis;

import io.balsa.simulator.Divergences;
import io.balsa.simulator.Network;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeOptions;
import io.balsa.simulator.Range;
import io.balsa.simulator.RepairLimits;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.Timing;
import io.balsa.simulator.machine.Link;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What actions act on: a simulated cluster, and what must be remembered of them so that it can be healed. */
public final class Stage {
    static final long US = 1_000;
    public static final long MS = 1_000_000;

    private final Simulation simulation;
    private final Network network;
    private final List<Network.HoldRule> holds = new ArrayList<>();
    private final Parameters plan;
    private final Map<Integer, Parameters> own;
    private final Set<Integer> wiped;
    /** A readmission that is given up may leave them shut out. */
    private final Set<Integer> readmitted;

    private final Operator operator;
    Predicate<LoadAction.Burst> bursts = burst -> false;
    private boolean isStanding;
    private long standsSinceNs;

    /** As links name them: by negative numbers. */
    private final Set<Integer> remoteClients;

    /** After all remote clients were made. */
    public Stage(Simulation simulation, Parameters plan) {
        this(simulation, plan, null);
    }

    /** @param neighbour the stage of another group on the same hosts, with which it shares what it knows of them; null for none */
    public Stage(Simulation simulation, Parameters plan, @Nullable Stage neighbour) {
        own = neighbour == null ? new TreeMap<>() : neighbour.own;
        wiped = neighbour == null ? new TreeSet<>() : neighbour.wiped;
        readmitted = neighbour == null ? new TreeSet<>() : neighbour.readmitted;
        remoteClients = neighbour == null ? new TreeSet<>(Comparator.reverseOrder()) : neighbour.remoteClients;
        this.simulation = simulation;
        this.plan = plan;
        this.network = simulation.network();
        simulation.clients().stream()
                .filter(SimClient::isRemote)
                .forEach(client -> remoteClients.add((int) -client.id()));
        this.operator = new Operator(this);
    }

    public Simulation simulation() {
        return simulation;
    }

    private @Nullable Node find(int id) {
        return simulation.has(id) ? simulation.node(id) : null;
    }

    // Nodes.

    boolean ifThere(int id, Consumer<Node> action) {
        Node node = find(id);
        if (node != null) {
            action.accept(node);
        }
        return node != null;
    }

    boolean ifUp(int id, Consumer<Node> action) {
        Node node = find(id);
        return node != null && node.isUp() && ifThere(id, action);
    }

    boolean start(int id) {
        Node node = find(id);
        return node != null && !node.isUp() && !wiped.contains(id) && start(node);
    }

    boolean returnEmpty(int id) {
        Node node = find(id);
        return node != null && wiped.contains(id) && !node.isUp() && isRemembered(id) && start(node);
    }

    /**
     * Whether each majority with that node has another member that remembers its earlier life. Otherwise nobody can know that it had one:
     * see "Limits of data loss detection" in {@code docs/recovery.md}.
     */
    private boolean isRemembered(int id) {
        List<Node> members =
                simulation.nodes().stream().filter(node -> !node.isRemoved()).toList();
        long unaware = members.stream()
                .filter(node -> node.id() != id && !node.storage().remembers(id))
                .count();
        return 2 * (unaware + 1) <= members.size();
    }

    private boolean start(Node node) {
        int id = node.id();
        Parameters parameters = own.getOrDefault(id, plan);
        node.storage().segmentBytes(parameters.segmentBytes());
        node.tick(Duration.ofNanos(parameters.us(Parameter.TICK_US)));
        NodeOptions options = plan.nodeOptions(parameters);
        return node.start(plan.get(Parameter.LONG_OUTPUT) == 0 ? options : LongOutput.withLimitsOf(id, options));
    }

    /** Who performs bursts; it returns whether it could. */
    public void onBurst(Predicate<LoadAction.Burst> performer) {
        bursts = performer;
    }

    /** Before the first step: the nodes that the plan wants elastic, pacing, with limits of their own, or old with journals that store no batches, start again as such. */
    public void restartNodes() {
        for (Node node : simulation.nodes()) {
            boolean isOld = node.id() <= plan.get(Parameter.OLD_NODES);
            boolean differs = plan.get(Parameter.RELEASE_PERCENT) != 0 || plan.get(Parameter.LONG_OUTPUT) != 0;
            if (isOld || differs || plan.get(Parameter.SYNC_DELAY_US) != 0) {
                node.crash();
                node.storage().storesBatches(!isOld);
                node.storage().maxSyncDelayNs(isOld ? 0 : plan.us(Parameter.SYNC_DELAY_US));
                start(node);
            }
        }
    }

    /** From now on work with snapshots takes as long as the plan says. */
    public void slowSnapshots() {
        simulation.nodes().forEach(this::slowSnapshots);
    }

    private void slowSnapshots(Node node) {
        node.storage().snapshotDelay(new Range(0, plan.us(Parameter.SNAPSHOT_WORK_US)));
    }

    /** A node that is to be a member begins on a machine of its own, if it was never there. */
    void join(int id) {
        if (!simulation.has(id)) {
            slowSnapshots(simulation.join(id));
        }
    }

    Operator operator() {
        return operator;
    }

    /** Whether whoever changes the members waits for nothing. */
    public boolean isQuiet() {
        return operator.isQuiet();
    }

    /** Whether a member may still have a mistyped address, which the operator is correcting. */
    public boolean hasMistypedMember() {
        return operator.hasMistyped();
    }

    /** How long a change may take, as the configuration says. */
    public long changesNs() {
        return plan.nodeOptions(plan).raft().changes().learnerTimeoutNs();
    }

    boolean crash(Node node, Duration away) {
        node.crash();
        simulation.in(away, () -> {
            if (operator.isThere()) {
                start(node.id());
            }
        });
        return true;
    }

    void crashUnlessHealed(int id, Duration away) {
        if (operator.isThere()) {
            ifUp(id, node -> crash(node, away));
        }
    }

    boolean damageSnapshot(int id) {
        Node node = find(id);
        // Where the log of a node begins that could not start is not known, and the snapshot may be all that there is
        // before.
        if (node == null || node.raft() == null || !node.storage().hasSpareSnapshot(node.firstIndex() - 1)) {
            return false;
        }
        // A node that has discarded its state for this snapshot would have to stop.
        boolean mayNeedIt = plan.get(Parameter.DISCARDS_STATE) != 0 && isInstalling(node);
        // The spare of a fenced node is set aside with its repair.
        return !mayNeedIt && !Divergences.isFenced(node) && node.storage().damageSnapshot();
    }

    boolean deleteSnapshot(int id) {
        Node node = find(id);
        return node != null
                && node.isUp()
                && node.storage().hasSpareSnapshot(node.firstIndex() - 1)
                && !isInstalling(node)
                && !Divergences.isFenced(node)
                && node.storage().deleteSnapshot();
    }

    /** Whether its newest snapshot came from another node and is not in place yet. Once it is, the one before is no spare. */
    static boolean isInstalling(Node node) {
        return node.snapshots().getFirst().index() > node.appliedIndex();
    }

    boolean configure(int id, Parameter setting, int value) {
        return ifThere(
                id, node -> own.merge(id, plan.with(setting, value), (before, now) -> before.with(setting, value)));
    }

    /** What the slowest node is like in each respect, which is what all of them together may be like. */
    public Parameters slowest() {
        Parameters slowest = plan;
        for (Parameters parameters : own.values()) {
            slowest = slowest.slower(parameters);
        }
        return slowest;
    }

    boolean wipe(int id) {
        return !wiped.contains(id)
                && ifThere(id, node -> {
                    node.wipe();
                    wiped.add(id);
                });
    }

    boolean readmit(int id) {
        return ifThere(id, node -> {
            readmitted.add(id);
            operator.readmit(id);
        });
    }

    /** Whether it has lost its data, or may refuse to start for good. */
    private boolean isLost(Node node) {
        return wiped.contains(node.id()) || RepairLimits.isBeyondRepair(node);
    }

    /** Whether its disk was ever damaged or wiped. */
    public boolean isDamaged(Node node) {
        return node.storage().isDamaged() || wiped.contains(node.id());
    }

    Timing usual() {
        return simulation.options().timing();
    }

    /** Who leads in the latest term and has committed in it; null when nobody does. */
    @Nullable
    Node leader() {
        Node leader = leading();
        boolean leads =
                leader != null && leader.commitIndex() > 0 && leader.termAt(leader.commitIndex()) == leader.term();
        return leads ? leader : null;
    }

    /** Who leads in the latest term that has a leader; null when nobody does. */
    public @Nullable Node leading() {
        Node leader = null;
        for (Node node : simulation.nodes()) {
            if (node.isLeader() && (leader == null || node.term() > leader.term())) {
                leader = node;
            }
        }
        return leader;
    }

    boolean electWithin(long ms) {
        simulation.in(Duration.ofMillis(ms), () -> {
            Demand.A_LEADER_ELECTED.in(simulation).judge();
            if (leader() == null) {
                throw new LivenessException(
                        Demand.A_LEADER_ELECTED, "there is no leader after " + ms + " ms; " + simulation.where());
            }
        });
        return true;
    }

    /** What is wrong ends. What becomes wrong from now on stays so until the run has seen what must come about nevertheless. */
    boolean stand() {
        heal();
        isStanding = true;
        standsSinceNs = simulation.nowNs();
        return true;
    }

    public boolean isStanding() {
        return isStanding;
    }

    /** When all that was wrong before ended. */
    public long standsSinceNs() {
        return standsSinceNs;
    }

    // Network.

    /** Which directions. */
    interface Directions {
        boolean include(int from, int to);
    }

    boolean cut(Directions directions) {
        return each(directions, link -> link.cut(true));
    }

    boolean worsen(int from, int to, Consumer<Link> action) {
        return each(between(from, to), action);
    }

    boolean reconnect() {
        return each((from, to) -> true, link -> link.cut(false));
    }

    boolean calm() {
        Range usual = usual().delay();
        return each((from, to) -> true, link -> {
            boolean wasCut = link.isCut();
            link.heal();
            link.cut(wasCut);
            link.delay(usual.minNs(), usual.maxNs());
        });
    }

    private static Directions between(int from, int to) {
        return (sender, receiver) -> LinkAction.matches(from, sender) && LinkAction.matches(to, receiver);
    }

    private boolean each(Directions directions, Consumer<Link> action) {
        boolean[] any = new boolean[1];
        Consumer<Link> chosen = link -> {
            if (directions.include(link.from(), link.to())) {
                action.accept(link);
                any[0] = true;
            }
        };
        network.everyLink(chosen);
        for (int client : remoteClients) {
            for (Node node : simulation.nodes()) {
                chosen.accept(network.link(client, node.id()));
                chosen.accept(network.link(node.id(), client));
            }
        }
        return any[0];
    }

    // Messages.

    boolean hold(int from, int to, long ms) {
        Directions directions = between(from, to);
        Network.HoldRule rule = network.hold(message -> directions.include(message.from(), message.to()));
        holds.add(rule);
        simulation.in(Duration.ofMillis(ms), () -> {
            rule.close();
            holds.remove(rule);
        });
        return true;
    }

    boolean release() {
        return network.release(message -> true) > 0;
    }

    boolean echo(int from, int to) {
        Directions directions = between(from, to);
        return network.duplicate(message -> !message.isHeld() && directions.include(message.from(), message.to())) > 0;
    }

    // The end of all evil.

    /**
     * Nothing is wrong from now on. Held messages arrive late; nodes that are down start, but for those that were wiped; one that
     * keeps no more snapshots in this life starts once more. A node with a damaged disk keeps running, and must finish its repair.
     */
    public void heal() {
        operator.leave();
        wiped.addAll(readmitted);
        holds.forEach(Network.HoldRule::close);
        holds.clear();
        reconnect();
        calm();
        release();
        for (Node node : simulation.nodes()) {
            node.storage().heal();
            node.storage().syncDelay(usual().sync());
            node.storage().readDelay(usual().read());
            node.driftClock(0);
            node.resume();
            if (wiped.contains(node.id()) || node.storage().needsRestart()) {
                node.crash();
            }
        }
        startAll();
    }

    /** @throws LivenessException when a node is down whose disk is no reason for that */
    public void requireAllUp() {
        for (Node node : simulation.nodes()) {
            boolean mayBeDown = isLost(node) || node.storage().isInTrouble() || node.isRemoved();
            if (!node.isRemoved()) {
                Demand.EVERY_NODE_UP.in(simulation).judgeUnless(mayBeDown);
            }
            if (!node.isUp() && !mayBeDown) {
                RuntimeException failure = node.failure();
                throw new LivenessException(
                        Demand.EVERY_NODE_UP,
                        node + " is down although its disk allows it to run: "
                                + (failure == null ? "the cause is unknown" : failure.getMessage()));
            }
        }
    }

    /** Nodes that lost their data, or cannot start from what is left of it. */
    public List<Node> lost() {
        return simulation.nodes().stream()
                .filter(node -> !node.isUp() && isLost(node))
                .toList();
    }

    /** A node begins with an empty directory. */
    public void beginAnew(Node node) {
        node.wipe();
        wiped.remove(node.id());
        start(node.id());
    }

    /** Nodes that are down start, but for those that were wiped, and those that ended because they were removed. */
    public void startAll() {
        simulation.nodes().stream().filter(node -> !node.isRemoved()).forEach(node -> start(node.id()));
    }
}
