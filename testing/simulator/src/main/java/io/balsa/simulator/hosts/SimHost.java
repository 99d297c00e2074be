package io.balsa.simulator.hosts;

import static io.balsa.simulator.hosts.HostCluster.MS;

import io.balsa.api.RaftListener;
import io.balsa.api.RemovedException;
import io.balsa.api.StateMachine;
import io.balsa.config.BalsaConfig;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.catalogue.GroupSpec;
import io.balsa.internal.host.server.Replica;
import io.balsa.internal.platform.BufferPool;
import io.balsa.internal.runtime.LoopView;
import io.balsa.internal.runtime.NodeLoop;
import io.balsa.journal.snapshot.BundleFormat;
import io.balsa.simulator.BrokenNodeException;
import io.balsa.simulator.HostedReplica;
import io.balsa.simulator.NodeOptions;
import io.balsa.simulator.Timing;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.machine.DiskFaults;
import io.balsa.simulator.machine.Event;
import io.balsa.simulator.machine.GroupDisk;
import io.balsa.simulator.machine.Hardware;
import io.balsa.simulator.machine.HostProcess;
import io.balsa.simulator.machine.PageCache;
import io.balsa.simulator.machine.Process;
import io.balsa.simulator.machine.SimSnapshots;
import io.balsa.simulator.trace.Judgements;
import io.balsa.spi.Journal;
import io.balsa.spi.JournalException;
import io.balsa.spi.Recovered;
import io.balsa.spi.SnapshotHead;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** The machine of one host. It keeps its disk and clock across processes, and schedules the rounds of the one that runs. */
final class SimHost implements HostProcess.Embedder, HostedReplica.Machine {
    private static final long LIVELY_TICK_NS = 2 * MS;
    private static final long IDLE_TICK_NS = 12 * MS;

    final int id;
    final DiskFaults diskFaults;
    /** Groups whose state machine was made to throw in the running process. */
    private final Set<Integer> poisonedGroups = new TreeSet<>();
    /** Groups whose replica was closed in the running process. */
    final Set<Integer> closedGroups = new TreeSet<>();
    /** Groups whose replica is blocked in the running process. */
    private final Set<Integer> blockedGroups = new TreeSet<>();
    /** Groups whose replica has ended in the running process, and still has its log. */
    private final Set<Integer> endedGroups = new TreeSet<>();
    /** Groups whose replica was erased in the running process, and has not returned. */
    private final Set<Integer> vacatedGroups = new TreeSet<>();
    /** Calls to the catalogue in the running process that have no outcome yet. */
    int openCalls;
    /** Rounds that leave a write unsynced, after the last of which the power fails; 0 for never. */
    int writesUntilPowerCut;
    /** How long the turn of a group takes while the host is overloaded; else 0. */
    long turnNs;
    /** Whether each replica that starts throws on its first command, as with a build that cannot run the groups. */
    boolean failsNewReplicas;
    /** Of its last process. */
    @Nullable
    Catalogue catalogue;

    private final HostCluster cluster;
    final BalsaConfig config;
    private final Chance chance;
    private final Hardware hardware;
    private final Round round = new Round();
    private final Judgements.Count rounds;
    /** Groups whose tombstone is durable here. */
    private final Set<Integer> deleted = new TreeSet<>();

    /** By group: the nodes that stand for its replicas, past ones included. */
    private final Map<Integer, HostedReplica> nodes = new TreeMap<>();

    private final Map<Integer, GroupDisk> disks = new TreeMap<>();

    private NodeOptions options;
    /** Shared by the replicas that end together; empty at other times. */
    private List<Map<Integer, Recovered>> rehearsal = List.of();

    private @Nullable HostProcess process;
    /** The blocked group whose replica has yet to start; 0 for none. */
    private int startingGroup;

    private long pausedUntilNs;
    private long busyUntilNs;
    private long failedWrites;

    private long closeByNs = Long.MAX_VALUE;

    SimHost(HostCluster cluster, BalsaConfig config, Chance chance) {
        this.cluster = cluster;
        this.config = config;
        rounds = cluster.countOf(Check.NO_CRASH);
        this.chance = chance;
        id = config.cluster().nodeId();
        options = cluster.options.node();
        hardware = new Hardware(cluster.time, chance, cluster.options.segmentBytes());
        diskFaults = hardware.faults;
        Timing timing = cluster.options.timing();
        hardware.pace.sync(timing.sync().minNs(), timing.sync().maxNs());
        hardware.pace.read(timing.read().minNs(), timing.read().maxNs());
        hardware.pace.snapshot(timing.read().minNs(), timing.read().maxNs());
    }

    @Override
    public Hardware hardware() {
        return hardware;
    }

    HostedReplica adopt(SimGroup group) {
        return nodes.computeIfAbsent(group.spec.id(), unused -> group.hosted.replicaOn(id));
    }

    @Override
    public HostedReplica catalogue() {
        return node(Catalogue.GROUP_ID);
    }

    private HostedReplica node(int groupId) {
        return Objects.requireNonNull(nodes.get(groupId));
    }

    @Override
    public boolean isUp() {
        return process != null;
    }

    boolean isClosing() {
        return closeByNs != Long.MAX_VALUE;
    }

    /** Whether it runs, and so does its disk. */
    boolean isFit() {
        long nowNs = cluster.time.nowNs();
        return isUp() && !isClosing() && pausedUntilNs <= nowNs && !hardware.pace.isStalledAt(nowNs);
    }

    /** Null if the host is down or has none. */
    @Nullable
    Replica replica(int groupId) {
        return process == null ? null : process.shard().find(groupId);
    }

    /** Null unless the replica runs. */
    @Nullable
    LoopView loop(int groupId) {
        Replica replica = replica(groupId);
        return replica == null || replica.hasEnded() ? null : replica.loop();
    }

    /** Whether its replica of a group has stopped by an injected fault, or will. */
    boolean isDoomed(int groupId) {
        return closedGroups.contains(groupId) || poisonedGroups.contains(groupId);
    }

    void poison(int groupId) {
        poisonedGroups.add(groupId);
        node(groupId).poison();
    }

    boolean hasDoomedReplica() {
        return cluster.groups.keySet().stream().anyMatch(this::isDoomed);
    }

    boolean hasCompacted() {
        return hardware.store.segments().getFirst() > 2;
    }

    /** With a disk that works. Does nothing if it is up. */
    void start() {
        if (process == null) {
            diskFaults.heal();
            start(options);
        }
    }

    @Override
    public void start(NodeOptions next) {
        options = cluster.adjustment.apply(next);
        cluster.note(this + " starts");
        poisonedGroups.clear();
        // Only the last frames of a closed replica are lost, not those of its successor.
        closedGroups.forEach(groupId -> cluster.unmute(id, groupId));
        closedGroups.clear();
        openCalls = 0;
        pausedUntilNs = 0;
        nodes.values().forEach(HostedReplica::onHostStarting);
        hardware.beforeStart(options.durability());
        BalsaConfig inForce = config.withSection(options.raft())
                .withSection(options.limits())
                .withSection(options.sessions())
                .withSection(Objects.requireNonNull(options.snapshots()));
        try {
            // The shard has a pool of its own.
            Process.Machine machine = hardware.connectedTo(cluster.network, new BufferPool(0));
            process = new HostProcess(machine, inForce, options.journal(), this, new Chance(chance.nextLong()));
            hardware.afterStart(options.durability());
            // Without threads, a host cannot wait for a tombstone, so it may leave the snapshots to its next start.
            deleted.forEach(this::requireUnbundled);
        } catch (JournalException e) {
            onEnded(e);
        }
        audit();
        wake();
    }

    @Override
    public void crash(@Nullable PageCache fate) {
        kill(null);
        if (fate != null) {
            hardware.losePower(fate);
        }
    }

    private void kill(@Nullable RuntimeException cause) {
        audit();
        if (process != null) {
            process.kill();
            onEnded(cause);
        }
    }

    @Override
    public void stop() {
        if (process != null) {
            process.stop();
            onEnded(null);
            cluster.note(this + " has closed");
        }
    }

    @Override
    public void wipe() {
        kill(null);
        hardware.wipe();
        deleted.clear();
        nodes.values().forEach(HostedReplica::onWiped);
    }

    @Override
    public void scrub() {
        Objects.requireNonNull(process).scrub();
    }

    @Override
    public void giveTurn(int groupId) {
        if (process != null) {
            var unused = process.shard().handle(groupId);
        }
    }

    @Override
    public List<Recovered> rehearseRecovery(int groupId, int starts) {
        if (rehearsal.size() != starts) {
            rehearsal = HostProcess.rehearse(hardware.store, config, options.journal(), starts);
        }
        return rehearsal.stream()
                .map(groups -> groups.getOrDefault(groupId, Recovered.empty(0)))
                .toList();
    }

    @Override
    public long pausedUntilNs() {
        return pausedUntilNs;
    }

    /** Hands its leaderships over, and then ends. */
    @Override
    public void close() {
        if (process != null && !isClosing()) {
            closeByNs = cluster.time.nowNs() + config.limits().closeTimeoutNs();
            process.shard().onStopping();
            wake();
        }
    }

    private void onEnded(@Nullable RuntimeException cause) {
        process = null;
        endedGroups.clear();
        vacatedGroups.clear();
        blockedGroups.clear();
        closeByNs = Long.MAX_VALUE;
        cluster.time.cancel(round);
        nodes.values().forEach(node -> node.onEnded(cause));
        rehearsal = List.of();
        hardware.loseProcess();
    }

    /** The process stands still until then. */
    @Override
    public void pauseUntil(long timeNs) {
        pausedUntilNs = timeNs;
        wake();
    }

    void stallDiskUntil(long timeNs) {
        hardware.pace.stallUntil(timeNs);
    }

    /** A replica that has not started yet is blocked as soon as it has. */
    void block(int groupId) {
        if (isUp()) {
            blockedGroups.add(groupId);
            startingGroup = suspend(groupId, true) ? startingGroup : groupId;
        }
    }

    void unblockReplicas() {
        blockedGroups.forEach(groupId -> suspend(groupId, false));
        blockedGroups.clear();
    }

    /** @return whether the replica runs */
    private boolean suspend(int groupId, boolean suspends) {
        Replica replica = replica(groupId);
        if (replica == null || loop(groupId) == null) {
            return false;
        }
        replica.suspend(suspends);
        return true;
    }

    /** Whether it is fit, and has a replica of the group that is not blocked. */
    boolean runs(int groupId) {
        return isFit() && replica(groupId) != null && !blockedGroups.contains(groupId);
    }

    /** Checks that no deleted group is back. */
    void audit() {
        HostProcess running = process;
        if (running == null) {
            return;
        }
        findErasures(running);
        for (Replica replica : running.shard().replicas()) {
            int groupId = replica.spec().id();
            if (bundle() != null && loop(groupId) instanceof NodeLoop loop) {
                auditBundle(groupId, loop.raft().firstIndex());
            }
            if (deleted.contains(groupId)) {
                cluster.fail(Check.CATALOGUE, this + " runs group " + groupId + ", which it had deleted", null);
            }
        }
        if (!running.journal().isSyncing()) {
            cluster.groups.keySet().stream()
                    .filter(running.journal()::isDeleted)
                    .forEach(deleted::add);
        }
    }

    /** The generations of the one bundle that so few groups need; null until it is used. */
    @Nullable
    SimSnapshots bundle() {
        return hardware.snapshots.findGroup(BundleFormat.idOf(1));
    }

    private GroupDisk disk(int groupId) {
        return disks.computeIfAbsent(groupId, _ -> new GroupDisk(hardware.snapshots, groupId));
    }

    private void auditBundle(int groupId, long firstIndex) {
        for (List<SnapshotHead> kept : disk(groupId).byGeneration()) {
            cluster.countOf(Check.BUNDLES).judge();
            if (firstIndex - 1 > (kept.isEmpty() ? 0 : kept.getFirst().index())) {
                String what = this + " has the log of group " + groupId + " from " + firstIndex;
                cluster.fail(Check.BUNDLES, what + ", which one generation of its bundle does not reach", null);
            }
        }
    }

    private void requireUnbundled(int groupId) {
        if (bundle() != null) {
            cluster.countOf(Check.BUNDLES).judge();
            if (disk(groupId).isBundled()) {
                cluster.fail(Check.BUNDLES, this + " keeps a snapshot of its erased replica of group " + groupId, null);
            }
        }
    }

    @Override
    public StateMachine stateMachine(GroupSpec group) {
        return node(group.id()).newStateMachine();
    }

    @Override
    public RaftListener listener(int groupId) {
        return node(groupId).listener();
    }

    @Override
    public Journal observe(GroupSpec group, Journal journal) {
        if (journal.recovered().floor() != null && journal.recovered().lastIndex() == 0) {
            cluster.count("returned replica");
        }
        if (vacatedGroups.remove(group.id())) {
            requireUnbundled(group.id());
        }
        return adopt(cluster.group(group)).onOpened(journal, options);
    }

    @Override
    public StateMachine observe(Catalogue catalogue) {
        this.catalogue = catalogue;
        return node(Catalogue.GROUP_ID).observe(catalogue);
    }

    @Override
    public void beforeStep(Replica replica) {
        cluster.stepping = node(replica.spec().id());
    }

    @Override
    public void onStarted(Replica replica, NodeLoop loop) {
        node(replica.spec().id()).onStarted(loop);
        if (failsNewReplicas && replica.spec().id() != Catalogue.GROUP_ID) {
            poison(replica.spec().id());
        }
    }

    @Override
    public void onTaken(DirectBuffer frame, int offset, int length) {
        if (cluster.stepping != null) {
            cluster.stepping.onTaken(frame, offset, length);
        }
    }

    @Override
    public void afterStep(Replica replica) {
        cluster.stepping = null;
        // An erased replica may still be in the run queue.
        if (replica.equals(replica(replica.spec().id()))) {
            node(replica.spec().id()).afterStep(replica.hasEnded(), replica.failure());
            if (replica.hasEnded()) {
                endedGroups.add(replica.spec().id());
            }
            rehearsal = List.of();
        }
    }

    /** Reads the journal, so that no erasure depends on the host's report. That of a running replica counts as a lost log. */
    private void findErasures(HostProcess running) {
        endedGroups.removeIf(groupId -> {
            boolean isDeleted = running.journal().isDeleted(groupId);
            boolean isErased = isDeleted || running.journal().isVacant(groupId);
            if (isErased) {
                node(groupId).onErased(isDeleted);
                vacatedGroups.add(groupId);
            }
            return isErased;
        });
    }

    @Override
    public boolean isRoundOver() {
        busyUntilNs = cluster.time.nowNs() + turnNs;
        return turnNs > 0;
    }

    @Override
    public void wake() {
        roundWithin(MS / 20);
    }

    private void roundWithin(long ns) {
        long atNs = Math.max(cluster.time.nowNs() + ns, Math.max(pausedUntilNs, busyUntilNs));
        if (process != null && (!round.isQueued() || round.timeNs() > atNs)) {
            cluster.time.schedule(round, atNs);
        }
    }

    private void turn(HostProcess running) {
        if (failedWrites != diskFaults.failedWrites()) {
            failedWrites = diskFaults.failedWrites();
            cluster.onWriteFailed();
        }
        int work = running.turn();
        findErasures(running);
        if (startingGroup != 0 && suspend(startingGroup, blockedGroups.contains(startingGroup))) {
            startingGroup = 0;
        }
        if (writesUntilPowerCut > 0 && work > 0 && running.journal().isSyncing() && --writesUntilPowerCut == 0) {
            cluster.note(this + " loses power");
            crash(PageCache.values()[chance.below(PageCache.values().length)]);
        } else if (isClosing() && (running.shard().isQuiet() || cluster.time.nowNs() >= closeByNs)) {
            stop();
        } else if (work > 0) {
            roundWithin(chance.between(MS / 20, MS / 2));
        } else {
            roundWithin(
                    running.shard().isLively()
                            ? Math.min(LIVELY_TICK_NS, running.shard().dueInNs())
                            : Math.min(IDLE_TICK_NS, options.raft().heartbeatIntervalNs() / 2));
        }
    }

    @Override
    public String toString() {
        return "host " + id;
    }

    private final class Round extends Event {
        @Override
        public void happen() {
            if (Math.max(pausedUntilNs, busyUntilNs) > cluster.time.nowNs()) {
                wake();
            } else if (process != null) {
                try {
                    turn(process);
                    rounds.judge();
                } catch (JournalException | RemovedException e) {
                    rounds.exempt();
                    kill(e);
                } catch (BrokenNodeException e) {
                    throw e;
                } catch (RuntimeException e) {
                    cluster.fail(Check.NO_CRASH, SimHost.this + " failed: " + e, e);
                }
            }
        }

        @Override
        public String name() {
            return "round";
        }
    }
}
