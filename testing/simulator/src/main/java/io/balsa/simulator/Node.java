package io.balsa.simulator;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.MembershipChange;
import io.balsa.api.NodeStatus;
import io.balsa.api.PeerStatus;
import io.balsa.api.RemovedException;
import io.balsa.api.RoleName;
import io.balsa.internal.core.Raft;
import io.balsa.internal.request.MessageBudget;
import io.balsa.internal.runtime.HostedLoop;
import io.balsa.internal.runtime.NodeLoop;
import io.balsa.internal.statemachine.ResultMemory;
import io.balsa.node.Counter;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.machine.EventQueue;
import io.balsa.simulator.machine.Incarnation;
import io.balsa.simulator.machine.PageCache;
import io.balsa.simulator.machine.SimHistory;
import io.balsa.spi.Recovered;
import io.balsa.spi.SnapshotHead;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * One simulated member, across its restarts: the faults that a test can inject, and the state that it can inspect. A node that is down
 * shows its last state, and one that never started shows zeros.
 */
public final class Node {
    private final Simulation simulation;
    private final int id;
    private final Host host;
    private final Storage storage;
    private Membership initialMembers;
    private @Nullable NodeLoop imitatingLoop;
    private NodeOptions options;

    Node(Simulation simulation, int id, Membership initialMembers, EventQueue time, Chance chance) {
        this.simulation = simulation;
        this.id = id;
        this.initialMembers = initialMembers;
        this.options = simulation.options().node();
        this.host = simulation.group == null
                ? new Standalone(simulation, this, time, chance)
                : new HostedReplica(simulation, this, simulation.group.cluster.host(id), chance);
        this.storage = new Storage(time, host);
    }

    /** As in the configuration of the cluster. */
    public int id() {
        return id;
    }

    /**
     * Whether it is a replica on a host, which shares its process, journal and links with other groups.
     *
     * @hidden Internal, not part of the API.
     */
    public boolean isHosted() {
        return simulation.isHosted();
    }

    /**
     * Whether its host may have erased its log since it last ran, because it had left its group.
     *
     * @hidden Internal, not part of the API.
     */
    public boolean mayBeErased() {
        return host() instanceof HostedReplica replica && replica.mayBeErased;
    }

    /**
     * Whether it belongs to another history than the one that observers follow.
     *
     * @hidden Internal, not part of the API.
     */
    public boolean isApart() {
        return simulation.wires().histories.isApart(id);
    }

    /** @hidden Internal, not part of the API. */
    public SimHistory history() {
        return simulation.wires().histories.of(id);
    }

    // Its lives.

    /** Whether its process runs, even if it is paused. */
    public boolean isUp() {
        return host.isUp() || host.isStarting();
    }

    /**
     * Starts the node with the same options as last time.
     *
     * @return false when its disk does not allow it; {@link #failure} says why
     * @throws IllegalStateException when it is up
     */
    public boolean start() {
        return start(options);
    }

    /** As {@link #start()}, with new options from now on. It keeps its state machine unless {@code other} sets one. */
    public boolean start(NodeOptions other) {
        if (isUp()) {
            throw new IllegalStateException(this + " is up");
        }
        options = other.replacing(options);
        simulation.note("node %d starts", id);
        return host.start(options);
    }

    /** Kills the process; the operating system keeps what was written. Nothing when it is down. */
    public void crash() {
        simulation.note("node %d crashes", id);
        host.kill();
    }

    /** Cuts the power: what was written and not synced is kept, lost or torn, by chance. */
    public void powerCut() {
        powerCut(PageCache.BY_CHANCE);
    }

    /** Cuts the power, with the given effect on data that was not synced. */
    public void powerCut(PageCache fate) {
        simulation.note("node %d loses power", id);
        host.losePower(fate);
    }

    /** Shuts the node down cleanly; calls in flight end with the outcome known so far. Does nothing if it is down. */
    public void stop() {
        simulation.note("node %d is stopped", id);
        host.stop();
    }

    /** Kills the process and empties the disk. It forgets its vote: by the rules of Raft such a node must not come back as itself. */
    public void wipe() {
        simulation.note("node %d is wiped", id);
        host.wipe();
    }

    /** Takes a snapshot now, however short the log behind the last one. Nothing when it is down or keeps none. */
    public void takeSnapshot() {
        simulation.note("node %d is to take a snapshot", id);
        simulation.divergences.operator.onSnapshotRequest(this);
        host.takeSnapshot();
    }

    /** Runs one pass of the scrub over its journal and snapshots now. Nothing when it is down. */
    public void scrub() {
        Incarnation process = host.process();
        if (isUp() && process != null) {
            simulation.note("node %d scrubs its disk", id);
            process.scrub();
        }
    }

    /** Pauses the process for the given time, like a long garbage collection. */
    public void pause(Duration duration) {
        simulation.note("node %d pauses", id);
        host.pause(duration.toNanos());
    }

    /**
     * Within a turn: the state machine computes for so long, which the turn sees on its clock.
     *
     * @hidden Internal, not part of the API.
     */
    public void compute(Duration duration) {
        host.pause(host.clock.spend(duration.toNanos()));
    }

    /**
     * Within a query: the watchdog looks at it.
     *
     * @hidden Internal, not part of the API.
     */
    public void watchQuery() {
        new HostedLoop(Objects.requireNonNull(loop())).queryWatch().check(monotonicNs());
    }

    /**
     * Begins to shut down as a real node does: a leader hands over. {@link #stop} ends it.
     *
     * @hidden Internal, not part of the API.
     */
    public void resign() {
        NodeLoop loop = loop();
        if (isUp() && loop != null) {
            simulation.note("node %d begins to shut down", id);
            host.resign(loop);
        }
    }

    /** Ends a pause. */
    public void resume() {
        host.resume();
    }

    /** Whether it is paused. */
    public boolean isPaused() {
        return host.isPaused();
    }

    /** The failure that stopped the node or kept it from starting; null if there was none. */
    public @Nullable RuntimeException failure() {
        return host.failure();
    }

    /** Whether it ended by itself because it was removed from the cluster. */
    public boolean isRemoved() {
        return failure() instanceof RemovedException;
    }

    // What whoever runs it asks of the cluster, through it.

    /** As {@link io.balsa.RaftNode#members}. */
    public ClusterCall members(Duration timeout) {
        return host.ask(cluster -> cluster.members(timeout));
    }

    /** As {@link io.balsa.RaftNode#changeMembers}. */
    public ClusterCall changeMembers(MembershipChange change, Duration timeout) {
        return request(inWords(change), host.ask(cluster -> cluster.change(change, timeout)));
    }

    private String inWords(MembershipChange change) {
        StringJoiner words = new StringJoiner(" and ").setEmptyValue("change nothing");
        for (Member member : change.members()) {
            Member known = membership().find(member.id());
            words.add((known == null || known.equals(member) ? "add" : "update") + " node " + member.id());
        }
        change.learners().forEach(learner -> words.add("add node " + learner.id() + " as a learner"));
        change.promoted().forEach(member -> words.add("promote node " + member));
        change.demoted().forEach(member -> words.add("demote node " + member));
        change.removed().forEach(member -> words.add("remove node " + member));
        return words.toString();
    }

    private ClusterCall request(String what, ClusterCall call) {
        simulation.note("node %d is asked to %s", id, what);
        simulation.observers().onRequest(this, what, call);
        return call;
    }

    /** As {@link io.balsa.RaftNode#transferLeadership}. */
    public ClusterCall transferLeadership(int nodeId, Duration timeout) {
        String what = "have " + (nodeId == 0 ? "the best" : "node " + nodeId) + " lead";
        return request(what, host.ask(cluster -> cluster.transfer(nodeId, timeout)));
    }

    /** As {@link io.balsa.RaftNode#readmit}. */
    public ClusterCall readmit(int nodeId, Duration timeout) {
        return request("readmit node " + nodeId, host.admitting().ask(cluster -> cluster.readmit(nodeId, timeout)));
    }

    /** As {@link io.balsa.RaftNode#holdUpgrade}. */
    public ClusterCall holdUpgrade(Duration timeout) {
        return host.ask(cluster -> cluster.holdUpgrade(true, timeout));
    }

    /** As {@link io.balsa.RaftNode#releaseUpgrade}. */
    public ClusterCall releaseUpgrade(Duration timeout) {
        return host.ask(cluster -> cluster.holdUpgrade(false, timeout));
    }

    /** As {@link io.balsa.RaftNode#resetClusterTime}. */
    public ClusterCall resetClusterTime(boolean keepDeadlines, Duration timeout) {
        return request("reset the cluster time", host.ask(cluster -> cluster.resetTime(keepDeadlines, timeout)));
    }

    // Its machine.

    /** Sets the tick interval of its idle event loop; must be positive. */
    public void tick(Duration every) {
        host.tick(every.toNanos());
    }

    /** Its disk. */
    public Storage storage() {
        return storage;
    }

    /** Sets its wall clock forward, or back when negative. */
    public void jumpClock(Duration by) {
        host.clock.jump(by.toNanos());
    }

    /** Sets its wall clock to the virtual time plus an offset, which may be negative. */
    public void skewClock(Duration offset) {
        host.clock.skew(offset.toNanos());
    }

    /** Makes both its clocks drift by the given parts per million; negative for slow, and at least -999,999. */
    public void driftClock(long ppm) {
        host.clock.drift(ppm);
    }

    /** Both its clocks leap forward, as after the host was suspended; the monotonic one never falls. */
    public void leapClock(Duration by) {
        host.clock.leap(by.toNanos());
    }

    /** What its wall clock shows, in milliseconds since the epoch. */
    public long wallMs() {
        return host.clock.wallMs();
    }

    /**
     * Whether its state machine has spent time in this step, so that its clock is past the step's decisions.
     *
     * @hidden Internal, not part of the API.
     */
    public boolean hasSpentTime() {
        return host.clock.isAhead();
    }

    /** The time of the simulation, which no node knows. */
    public long virtualTimeNs() {
        return simulation.nowNs();
    }

    /**
     * How often it was told that a long frame of that node is arriving.
     *
     * @hidden Internal, not part of the API.
     */
    public long partsTakenFrom(int sender) {
        return host.simulation.wires().partsTaken(sender, id());
    }

    /** What its monotonic clock shows. */
    public long monotonicNs() {
        return host.clock.monotonicNs();
    }

    /** The metadata of its complete snapshots, newest first; the same list until they change. */
    public List<SnapshotHead> snapshots() {
        return host.groupDisk == null ? host.snapshots.list() : host.groupDisk.list();
    }

    /**
     * The schema that its state machine declared at the last attempt to start; empty for none.
     *
     * @hidden Internal, not part of the API.
     */
    public String declaredSchema() {
        return host.schema;
    }

    /** @hidden Internal, not part of the API. */
    public boolean isOutdated() {
        NodeLoop loop = loop();
        return loop != null && loop.service().isOutdated();
    }

    /**
     * Whether it has heard that a recovery has replaced its history, and winds down.
     *
     * @hidden Internal, not part of the API.
     */
    public boolean isReplaced() {
        NodeLoop loop = loop();
        return loop != null && loop.isReplaced();
    }

    /** @hidden Internal, not part of the API. */
    public int declaredVersion() {
        return host.highestVersion;
    }

    /** Its current options, or those of its last run. */
    public NodeOptions options() {
        return options;
    }

    /**
     * What it would recover after the worst crash that its durability level covers, for each of the given number of consecutive restarts.
     * Runs on a copy of its disk, without faults.
     *
     * @throws io.balsa.spi.JournalException when the disk would not allow it
     */
    public List<Recovered> rehearseRecovery(int lives) {
        return host.rehearseRecovery(options, lives);
    }

    // What can be seen.

    /** Its role; {@code FOLLOWER} before it ever started. */
    public RoleName role() {
        Raft raft = raft();
        return raft == null ? RoleName.FOLLOWER : raft.role();
    }

    /** Whether it is up and leads, or thinks so. */
    public boolean isLeader() {
        return isUp() && role() == RoleName.LEADER;
    }

    public long term() {
        Raft raft = raft();
        return raft == null ? 0 : raft.term();
    }

    /** The node it voted for in its term; 0 for none. */
    public int votedFor() {
        Raft raft = raft();
        return raft == null ? 0 : raft.votedFor();
    }

    /** Leader of its term as far as it knows; 0 for nobody. */
    public int leaderId() {
        Raft raft = raft();
        return raft == null ? 0 : raft.leaderId();
    }

    public long firstIndex() {
        Raft raft = raft();
        return raft == null ? 0 : raft.firstIndex();
    }

    public long lastIndex() {
        Raft raft = raft();
        return raft == null ? 0 : raft.lastIndex();
    }

    /** Term of its last entry; 0 for none. */
    public long lastTerm() {
        return termAt(lastIndex());
    }

    /** Term of an entry of its log, from the one before the first to the last. */
    public long termAt(long index) {
        Raft raft = raft();
        return raft == null ? 0 : raft.termAt(index);
    }

    /** Last index that it knows to be durable here. */
    public long durableIndex() {
        Raft raft = raft();
        return raft == null ? 0 : raft.durableIndex();
    }

    public long commitIndex() {
        Raft raft = raft();
        return raft == null ? 0 : raft.commitIndex();
    }

    /** Last index that its state machine reflects. */
    public long appliedIndex() {
        Incarnation process = host.process();
        return process == null ? 0 : process.loop().appliedIndex();
    }

    /** Whether it has lost its state, and waits for another member's snapshot. */
    public boolean isMissingState() {
        return count(Counter.MISSING_STATE_INDEX) > 0;
    }

    /** How many snapshots it has found damaged or missing since it started. */
    public long damagedSnapshotCount() {
        return count(Counter.SNAPSHOTS_DAMAGED);
    }

    /** @hidden Internal, not part of the API. */
    public long count(Counter counter) {
        NodeLoop loop = loop();
        return loop == null ? 0 : loop.counters().get(counter);
    }

    /** The configuration in force; the initial one before it ever started. */
    public Membership membership() {
        Raft raft = raft();
        return raft == null ? initialMembers : raft.membership();
    }

    /** Whether it knows that a node was a member, and was removed for good. */
    public boolean hasSeenRemovalOf(int id) {
        Raft raft = raft();
        return raft != null && raft.members().wasRemoved(id);
    }

    /** The incarnation of its data directory, from 1; 0 before it ever started. */
    public long incarnation() {
        Incarnation process = host.process();
        return process == null ? 0 : process.recovered().incarnation();
    }

    /** Last index that the leader of its term has verified here; 0 for none, and on a leader. */
    public long verifiedIndex() {
        Raft raft = raft();
        return raft == null ? 0 : raft.verifiedIndex();
    }

    /** What it knows of the others as their leader; empty on any other node. */
    public List<PeerStatus> peers() {
        Raft raft = raft();
        return raft == null ? List.of() : raft.peers();
    }

    /** Hash of its state machine's state; 0 when that offers none. */
    public long stateHash() {
        Replica replica = host.replica();
        return replica == null ? 0 : replica.stateHash();
    }

    /** The same as it was after the last command that was applied, without asking the state machine; 0 for none in this life. */
    long appliedStateHash() {
        Replica replica = host.replica();
        return replica == null ? 0 : replica.appliedStateHash();
    }

    /** Why the repair of its journal makes no progress, as it has logged; null if there is no such problem. */
    public @Nullable String repairProblem() {
        NodeLoop loop = loop();
        var repairer = loop == null ? null : loop.repairer();
        return repairer == null ? null : repairer.problem();
    }

    /** @hidden Internal, not part of the API. */
    public long holesUpTo() {
        NodeLoop loop = loop();
        var repairer = loop == null ? null : loop.repairer();
        return repairer == null ? 0 : Math.max(repairer.holesUpTo(), host.purgedHolesUpTo());
    }

    /** Everything at once, as an embedder sees it; null before it ever started. */
    public @Nullable NodeStatus status() {
        Incarnation process = host.process();
        return process == null ? null : process.loop().status();
    }

    /**
     * The core, to look at; null before it ever started. Its methods that change something are not for tests.
     *
     * @hidden Internal, not part of the API.
     */
    public @Nullable Raft raft() {
        NodeLoop loop = loop();
        return loop == null ? null : loop.raft();
    }

    /**
     * Its account of retained results; null before it ever started.
     *
     * @hidden Internal, not part of the API.
     */
    public @Nullable ResultMemory resultMemory() {
        NodeLoop loop = loop();
        return loop == null ? null : loop.service().resultMemory();
    }

    /**
     * That of its node or host; null before it ever started.
     *
     * @hidden Internal, not part of the API.
     */
    public @Nullable MessageBudget messageBudget() {
        NodeLoop loop = loop();
        return loop == null ? null : loop.messageBudget();
    }

    /**
     * The cluster's version that is in force on this node.
     *
     * @hidden Internal, not part of the API.
     */
    public int clusterVersion() {
        NodeLoop loop = loop();
        return loop == null ? 0 : loop.clusterVersion();
    }

    /**
     * A log that its present process begins looks as if the release of that wire version had begun it, and that process migrates none.
     *
     * @hidden Internal, not part of the API.
     */
    public void imitateVersion(int version) {
        new HostedLoop(Objects.requireNonNull(loop())).clusterVersion().imitate(version);
        imitatingLoop = loop();
    }

    /**
     * Whether its present process was told to {@linkplain #imitateVersion imitate} an earlier release.
     *
     * @hidden Internal, not part of the API.
     */
    public boolean isImitating() {
        return imitatingLoop != null && imitatingLoop.equals(loop());
    }

    private @Nullable NodeLoop loop() {
        Incarnation process = host.process();
        return process == null ? null : process.loop();
    }

    /** What its configuration file says: in force while its log names nobody. */
    Membership initialMembers() {
        return initialMembers;
    }

    void options(NodeOptions inForce) {
        options = inForce;
    }

    void hearMessages() {
        host.hearMessages();
    }

    /** Who hears messages in its process; null for nobody. */
    @Nullable
    Hearer hearer() {
        return host.hearer();
    }

    void initialMembers(Membership edited) {
        initialMembers = edited;
    }

    Host host() {
        return host;
    }

    Caller caller() {
        return host;
    }

    @Override
    public String toString() {
        return "node " + id;
    }
}
