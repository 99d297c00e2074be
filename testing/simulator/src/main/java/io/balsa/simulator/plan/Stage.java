package io.balsa.simulator.plan;

import io.balsa.simulator.Divergences;
import io.balsa.simulator.Network;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.NodeOptions;
import io.balsa.simulator.Provisioning;
import io.balsa.simulator.Range;
import io.balsa.simulator.RepairLimits;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.Timing;
import io.balsa.simulator.check.OperatorRecord;
import io.balsa.simulator.machine.Link;
import io.balsa.simulator.operator.Machines;
import io.balsa.simulator.operator.Operator;
import io.balsa.spi.Recovered;
import io.balsa.spi.SnapshotHead;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** What actions act on: a simulated cluster, and what must be remembered of them so that it can be healed. */
public final class Stage implements Machines {
    static final long US = Parameters.US;
    public static final long MS = Parameters.MS;

    private final Simulation simulation;
    private final Network network;
    private final List<Network.HoldRule> holds = new ArrayList<>();
    private final Parameters plan;
    private final Sites sites;
    private final OperatorRecord record;
    private final Releases releases;
    private Operator operator;
    /** Performs the actions that need clients, and returns whether it could. */
    Predicate<Action> clients = action -> false;

    private boolean isStanding;
    private long standsSinceNs;

    /** Before the first step, and after all remote clients were made. */
    public Stage(OperatorRecord record, Parameters plan, Sites sites) {
        this.simulation = record.simulation();
        this.record = record;
        this.plan = plan;
        this.sites = sites;
        this.network = simulation.network();
        sites.machines = sites.machines == null ? this : sites.machines;
        simulation.clients().stream()
                .filter(SimClient::isRemote)
                .forEach(client -> sites.remoteClients.add((int) -client.id()));
        this.operator = new Operator(this, record);
        this.releases = new Releases(record, plan);
        record.afterReplacement(() -> {
            // What was asked of the lost cluster is not asked of the recovered one.
            operator.leave();
            operator = new Operator(this, record);
        });
        simulation.observe(sites.slowApplying);
        simulation.observe(new NodeObserver() {
            @Override
            public void onStart(Node node, Recovered recovered) {
                if (plan.get(Parameter.LEARNERS) != 0) {
                    Provisioning.measureStandbyLag(node);
                }
            }
        });
    }

    public Simulation simulation() {
        return simulation;
    }

    public Sites sites() {
        return sites;
    }

    /** What the checkers are told of the operator's work. */
    public OperatorRecord record() {
        return record;
    }

    Releases releases() {
        return releases;
    }

    /** The nodes of the history that the checkers follow, up or down. */
    public List<Node> nodes() {
        return network.histories().hasForked()
                ? simulation.nodes().stream().filter(node -> !node.isApart()).toList()
                : simulation.nodes();
    }

    /** Does nothing if the action would harm a node that a recovered cluster cannot do without. @return false when there was nothing to do */
    public boolean perform(Action action) {
        return (action.harms() == 0 || sites.recovery.spare(action.harms())) && action.perform(this);
    }

    /** 0 is the leader. Null also for a machine on which the operator is working. */
    @Nullable
    Node find(int id) {
        if (id == 0) {
            return leading();
        }
        return simulation.has(id) && !sites.recovery.holds(id) ? simulation.node(id) : null;
    }

    List<Node> findAll(List<Integer> ids) {
        return ids.stream().map(this::find).filter(Objects::nonNull).toList();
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

    @Override
    public boolean start(int id) {
        if (sites.recovery.holds(id)) {
            sites.recovery.startLater(id);
            return true;
        }
        Node node = find(id);
        return node != null && !node.isUp() && !sites.wiped.contains(id) && start(node);
    }

    @Override
    public boolean isInReach(int id) {
        return !network.histories().isApart(id) && sites.lost.isAtSiteOfOperator(id);
    }

    @Override
    public boolean hasLostData(int id) {
        return sites.wiped.contains(id) || sites.readmitted.contains(id);
    }

    boolean returnEmpty(int id) {
        Node node = find(id);
        return node != null && sites.wiped.contains(id) && !node.isUp() && isRemembered(id) && start(node);
    }

    /**
     * Whether each majority with that node has another member that remembers its earlier life. Otherwise nobody can know that it had one:
     * see "Limits of data loss detection" in {@code docs/recovery.md}.
     */
    private boolean isRemembered(int id) {
        if (network.histories().isApart(id)) {
            // The members that remember it may have left its history.
            return false;
        }
        List<Node> members = nodes().stream().filter(node -> !node.isRemoved()).toList();
        long unaware = members.stream()
                .filter(node -> node.id() != id && !node.storage().remembers(id))
                .count();
        return 2 * (unaware + 1) <= members.size();
    }

    private boolean start(Node node) {
        int id = node.id();
        if (sites.lost.isStopped(id) || sites.retired.contains(id)) {
            return false;
        }
        Parameters parameters = sites.settings.getOrDefault(id, plan);
        node.storage().segmentBytes(parameters.segmentBytes());
        node.tick(Duration.ofNanos(parameters.us(Parameter.TICK_US)));
        NodeOptions options = MixedLimits.atStartOf(node, plan, releases.optionsOf(id, plan.nodeOptions(parameters)));
        options = sites.shortRecords.atStartOf(id, options);
        int output = plan.get(Parameter.LONG_OUTPUT);
        return node.start(output == 0 ? options : LongOutput.withLimitsOf(id, options, output == 2));
    }

    /** Sets what performs the actions that need clients; it returns whether it could. */
    public void onClientAction(Predicate<Action> performer) {
        clients = performer;
    }

    /** Before the first step: the nodes that the plan wants elastic, pacing, with limits of their own, with files of events, or old with journals that store no batches, start again as such. */
    public void restartNodes() {
        for (Node node : simulation.nodes()) {
            boolean isOld = node.id() <= plan.get(Parameter.OLD_NODES);
            boolean differs = plan.get(Parameter.RELEASE_PERCENT) != 0 || plan.get(Parameter.LONG_OUTPUT) != 0;
            differs |= plan.get(Parameter.MIXED_LIMITS) != 0;
            differs |= storeEvents(node);
            if (isOld || differs || plan.get(Parameter.FIRST_VERSION) != 0 || plan.get(Parameter.SYNC_DELAY_US) != 0) {
                node.crash();
                node.storage().storesBatches(!isOld);
                node.storage().maxSyncDelayNs(isOld ? 0 : plan.us(Parameter.SYNC_DELAY_US));
                start(node);
            }
        }
    }

    /** Only in plans that read events, because their files cost every run with sessions time. @return whether the node must restart for it */
    private boolean storeEvents(Node node) {
        if (plan.get(Parameter.FEED_EVENTS) != 0) {
            node.storage().storeEvents();
        }
        return plan.get(Parameter.FEED_EVENTS) != 0;
    }

    /** From now on work with snapshots takes as long as the plan says. */
    public void slowSnapshots() {
        simulation.nodes().forEach(this::slowSnapshots);
    }

    private void slowSnapshots(Node node) {
        node.storage().snapshotDelay(new Range(0, plan.us(Parameter.SNAPSHOT_WORK_US)));
    }

    /** Before the first step: the operator begins to add the learners of the plan. */
    public void addLearners() {
        int nodes = plan.get(Parameter.NODES);
        if (plan.get(Parameter.LEARNERS) != 0) {
            operator.addLearners(IntStream.rangeClosed(nodes + 1, nodes + plan.get(Parameter.LEARNERS))
                    .boxed()
                    .toList());
        }
    }

    @Override
    public void join(int id) {
        if (!simulation.has(id)) {
            Node node = simulation.join(id);
            slowSnapshots(node);
            sites.lost.keepCut();
            if (storeEvents(node) || plan.get(Parameter.FIRST_VERSION) != 0) {
                node.crash();
                start(node);
            }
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

    /** It has two election timeouts to hand over. */
    boolean close(Node node, Duration away) {
        node.resign();
        simulation.in(Duration.ofNanos(2 * plan.ns(Parameter.ELECTION_MS)), () -> {
            // Also after the healing, because a node that is shutting down takes no calls.
            ifThere(node.id(), Node::crash);
            simulation.in(operator.isThere() ? away : Duration.ZERO, () -> start(node.id()));
        });
        return true;
    }

    public boolean appliesSlowly(Node node) {
        return sites.slowApplying.isSlow(node.id());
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
        if (mayNeedIt || Divergences.isFenced(node)) {
            return false;
        }
        if (isInstalling(node) && !logReaches(node, node.snapshots().getFirst())) {
            // The node may have read it already.
            node.storage().loseSpareSnapshot();
        }
        return node.storage().damageSnapshot();
    }

    private static boolean logReaches(Node node, SnapshotHead head) {
        return head.index() <= node.lastIndex() && node.termAt(head.index()) == head.term();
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
                id,
                node -> sites.settings.merge(
                        id, plan.with(setting, value), (before, now) -> before.with(setting, value)));
    }

    /** What the slowest node is like in each respect, which is what all of them together may be like. */
    public Parameters slowest() {
        Parameters slowest = plan;
        for (Parameters parameters : sites.settings.values()) {
            slowest = slowest.slower(parameters);
        }
        return slowest;
    }

    boolean wipe(int id) {
        return !sites.wiped.contains(id)
                && ifThere(id, node -> {
                    node.wipe();
                    sites.wiped.add(id);
                });
    }

    boolean readmit(int id) {
        return ifThere(id, node -> {
            sites.readmitted.add(id);
            operator.readmit(id);
        });
    }

    /** Whether it has lost its data, or may refuse to start for good. */
    private boolean isLost(Node node) {
        return sites.wiped.contains(node.id()) || RepairLimits.isBeyondRepair(node);
    }

    /** Whether its disk was ever damaged or wiped. */
    public boolean isDamaged(Node node) {
        return node.storage().isDamaged() || sites.wiped.contains(node.id());
    }

    Timing usual() {
        return simulation.options().timing();
    }

    /** Who leads in the latest term and has committed in it; null when nobody does. */
    public @Nullable Node leader() {
        Node leader = leading();
        boolean leads =
                leader != null && leader.commitIndex() > 0 && leader.termAt(leader.commitIndex()) == leader.term();
        return leads ? leader : null;
    }

    /** Who leads in the latest term that has a leader; null when nobody does. */
    public @Nullable Node leading() {
        Node leader = null;
        for (Node node : simulation.nodes()) {
            if (node.isLeader() && !node.isApart() && (leader == null || node.term() > leader.term())) {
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

    boolean reportClosedPorts(double probability, long mostNs) {
        network.ports().report(probability, mostNs);
        return true;
    }

    boolean reconnect() {
        boolean isAny = each((from, to) -> true, link -> link.cut(false));
        sites.lost.keepCut();
        return isAny;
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

    boolean each(Directions directions, Consumer<Link> action) {
        boolean[] any = new boolean[1];
        Consumer<Link> chosen = link -> {
            if (directions.include(link.from(), link.to())) {
                action.accept(link);
                any[0] = true;
            }
        };
        network.everyLink(chosen);
        for (int client : sites.remoteClients) {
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
        sites.wiped.addAll(sites.readmitted);
        sites.recovery.finish();
        sites.lost.end();
        sites.slowApplying.heal();
        sites.shortRecords.started().forEach(id -> ifUp(id, Node::crash));
        record.namedCursor().end();
        healNetwork();
        for (Node node : simulation.nodes()) {
            Divergences.healRule(node);
            node.storage().heal();
            node.storage().syncDelay(usual().sync());
            node.storage().readDelay(usual().read());
            node.driftClock(0);
            node.resume();
            if (sites.wiped.contains(node.id()) || node.storage().needsRestart() || releases.isOld(node.id())) {
                node.crash();
                releases.install(node.id(), false);
            }
        }
        startAll();
    }

    /** Ends the faults of all links. Held messages arrive late. */
    public void healNetwork() {
        holds.forEach(Network.HoldRule::close);
        holds.clear();
        reconnect();
        calm();
        release();
    }

    /** Switches a machine of an older history off for good. */
    public void retire(int id) {
        sites.retired.add(id);
        simulation.node(id).crash();
    }

    /** Undoes a mistaken recovery, if there was one. Its machine then counts as wiped. */
    public void undoMistake() {
        if (sites.mistake.undo() instanceof Node rival) {
            sites.wiped.remove(rival.id());
            wipe(rival.id());
            simulation.nodes().forEach(node -> start(node.id()));
        }
    }

    /** @throws LivenessException when a node is down whose disk is no reason for that */
    public void requireAllUp() {
        for (Node node : nodes()) {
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
        return nodes().stream().filter(node -> !node.isUp() && isLost(node)).toList();
    }

    /** A node begins with an empty directory. */
    public void beginAnew(Node node) {
        node.wipe();
        sites.wiped.remove(node.id());
        start(node.id());
    }

    /** Nodes that are down start, but for those that were wiped, and those that ended because they were removed. */
    public void startAll() {
        simulation.nodes().stream().filter(node -> !node.isRemoved()).forEach(node -> start(node.id()));
    }
}
