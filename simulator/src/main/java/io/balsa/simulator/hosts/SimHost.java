package io.balsa.simulator.hosts;

import static io.balsa.simulator.hosts.HostCluster.MS;

import io.balsa.api.RaftListener;
import io.balsa.api.RemovedException;
import io.balsa.api.RoleName;
import io.balsa.api.StateMachine;
import io.balsa.config.BalsaConfig;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.catalogue.GroupSpec;
import io.balsa.internal.host.server.Replica;
import io.balsa.internal.platform.BufferPool;
import io.balsa.internal.runtime.NodeLoop;
import io.balsa.journal.JournalConfig;
import io.balsa.simulator.hosts.HostFailure.Check;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.machine.DiskFaults;
import io.balsa.simulator.machine.DiskPace;
import io.balsa.simulator.machine.Event;
import io.balsa.simulator.machine.HostProcess;
import io.balsa.simulator.machine.PageCache;
import io.balsa.simulator.machine.Process;
import io.balsa.simulator.machine.SimSnapshots;
import io.balsa.simulator.machine.SimStore;
import io.balsa.simulator.machine.VirtualClock;
import io.balsa.spi.JournalException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The machine of one host. It keeps its disk and clock across processes, and schedules the rounds of the one that runs. */
final class SimHost implements HostProcess.Embedder {
    private static final int RECORD_LENGTH = 8 * 1024;
    private static final JournalConfig RECORDS =
            JournalConfig.of(Path.of("unused")).withSizes(JournalConfig.MAX_SEGMENT_SIZE, RECORD_LENGTH, RECORD_LENGTH);
    private static final long MAX_DRIFT_PPM = 5_000;
    private static final long LIVELY_TICK_NS = 2 * MS;
    private static final long IDLE_TICK_NS = 12 * MS;

    final int id;
    final DiskFaults diskFaults;
    /** Those of the running process, by group. */
    final Map<Integer, HashChain> stateMachines = new TreeMap<>();
    /** Groups whose replica was closed in the running process. */
    final Set<Integer> closedGroups = new TreeSet<>();
    /** Groups whose replica is blocked in the running process. */
    private final Set<Integer> blockedGroups = new TreeSet<>();
    /** Calls of the running process that have no outcome yet. */
    int openCalls;
    /** Rounds that leave a write unsynced, after the last of which the power fails; 0 for never. */
    int writesUntilPowerCut;

    private final HostCluster cluster;
    private final BalsaConfig config;
    private final Chance chance;
    private final Process.Machine machine;
    private final Round round = new Round();
    /** Groups whose tombstone is durable here. */
    private final Set<Integer> deleted = new TreeSet<>();

    /** The durable index of each replica when its process ended, until it has started again. */
    private final Map<Integer, Long> durableIndexes = new TreeMap<>();

    private @Nullable HostProcess process;
    /** The blocked group whose replica has yet to start; 0 for none. */
    private int startingGroup;

    private long pausedUntilNs;
    /** Disk operations that had failed when the process started. */
    private long diskFailuresBefore;

    private long closeByNs = Long.MAX_VALUE;

    SimHost(HostCluster cluster, BalsaConfig config, Chance chance) {
        this.cluster = cluster;
        this.config = config;
        this.chance = chance;
        id = config.cluster().nodeId();
        diskFaults = new DiskFaults(chance);
        DiskPace pace = new DiskPace(chance);
        pace.sync(MS / 10, chance.between(MS, 20 * MS));
        pace.read(MS / 10, 2 * MS);
        pace.snapshot(MS / 10, chance.between(MS, 50 * MS));
        VirtualClock clock = new VirtualClock(cluster.time, chance.nextLong() >>> 14);
        clock.drift(chance.between(-MAX_DRIFT_PPM, MAX_DRIFT_PPM));
        machine = new Process.Machine(
                cluster.time,
                cluster.network,
                new SimStore(chance, diskFaults, 2 * RECORD_LENGTH),
                new SimSnapshots(chance, diskFaults),
                pace,
                clock,
                // The shard has a pool of its own.
                new BufferPool(0));
    }

    boolean isUp() {
        return process != null;
    }

    boolean isClosing() {
        return closeByNs != Long.MAX_VALUE;
    }

    /** Whether it runs, and so does its disk. */
    boolean isFit() {
        long nowNs = cluster.time.nowNs();
        return isUp()
                && !isClosing()
                && pausedUntilNs <= nowNs
                && !machine.pace().isStalledAt(nowNs);
    }

    /** Null if the host is down or has none. */
    @Nullable
    Replica replica(int groupId) {
        return process == null ? null : process.shard().find(groupId);
    }

    /** Null unless the replica runs. */
    @Nullable
    NodeLoop loop(int groupId) {
        Replica replica = replica(groupId);
        return replica == null || replica.hasEnded() ? null : replica.loop();
    }

    /** Whether its replica of a group has stopped by an injected fault, or will. */
    boolean isDoomed(int groupId) {
        HashChain stateMachine = stateMachines.get(groupId);
        return closedGroups.contains(groupId) || (stateMachine != null && stateMachine.isPoisoned());
    }

    boolean hasDoomedReplica() {
        return cluster.groups.keySet().stream().anyMatch(this::isDoomed);
    }

    boolean hasCompacted() {
        return machine.store().segments().getFirst() > 2;
    }

    void start() {
        if (process != null) {
            return;
        }
        cluster.note(this + " starts");
        stateMachines.clear();
        // Only the last frames of a closed replica are lost, not those of its successor.
        closedGroups.forEach(groupId -> cluster.unmute(id, groupId));
        closedGroups.clear();
        openCalls = 0;
        pausedUntilNs = 0;
        diskFaults.heal();
        diskFailuresBefore = diskFaults.injected();
        try {
            process = new HostProcess(machine, config, RECORDS, this, new Chance(chance.nextLong()));
        } catch (RuntimeException e) {
            cluster.fail(Check.NO_CRASH, this + " cannot start: " + e, e);
        }
        audit();
        wake();
    }

    /** @param fate of what was not synced; null if only the process dies */
    void crash(@Nullable PageCache fate) {
        audit();
        if (process != null) {
            noteDurableIndexes(process);
            process.kill();
        }
        onEnded();
        if (fate != null) {
            machine.store().losePower(fate);
            machine.snapshots().losePower(fate);
        }
    }

    private void noteDurableIndexes(HostProcess ending) {
        for (Replica replica : ending.shard().replicas()) {
            NodeLoop loop = replica.loop();
            if (loop != null) {
                durableIndexes.put(replica.spec().id(), loop.raft().durableIndex());
            }
        }
    }

    /** @return whether the group needs no further look. One that has heard a leader may have been truncated by it */
    private boolean checkDurable(int groupId, long durableIndex) {
        NodeLoop loop = loop(groupId);
        if (loop != null && loop.raft().leaderId() == 0 && loop.raft().lastIndex() < durableIndex) {
            cluster.fail(
                    Check.DURABLE,
                    this + " had synced index " + durableIndex + " of group " + groupId + ", and recovered only "
                            + loop.raft().lastIndex(),
                    null);
        }
        return loop != null || replica(groupId) == null;
    }

    /** Hands its leaderships over, and then ends. */
    void close() {
        if (process != null && !isClosing()) {
            closeByNs = cluster.time.nowNs() + config.limits().closeTimeoutNs();
            process.shard().onStopping();
            wake();
        }
    }

    private void onEnded() {
        process = null;
        blockedGroups.clear();
        closeByNs = Long.MAX_VALUE;
        cluster.time.cancel(round);
        machine.store().loseProcess();
        machine.snapshots().loseProcess();
    }

    /** The process stands still until then. */
    void pauseUntil(long timeNs) {
        pausedUntilNs = timeNs;
        wake();
    }

    void stallDiskUntil(long timeNs) {
        machine.pace().stallUntil(timeNs);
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

    /** Checks that no deleted group is back, and that no replica has failed by itself. */
    void audit() {
        HostProcess running = process;
        if (running == null) {
            return;
        }
        for (Replica replica : running.shard().replicas()) {
            Throwable cause = replica.failure();
            int groupId = replica.spec().id();
            if (deleted.contains(groupId)) {
                cluster.fail(Check.CATALOGUE, this + " runs group " + groupId + ", which it had deleted", null);
            } else if (cause != null && !(cause instanceof RemovedException) && !HashChain.isInjected(cause)) {
                cluster.fail(Check.NO_CRASH, "group " + groupId + " failed on " + this + ": " + cause, cause);
            }
        }
        if (!running.journal().isSyncing()) {
            cluster.groups.keySet().stream()
                    .filter(running.journal()::isDeleted)
                    .forEach(deleted::add);
        }
    }

    @Override
    public StateMachine stateMachine(GroupSpec group) {
        GroupHistory history = cluster.groups.computeIfAbsent(group.id(), unused -> new GroupHistory(cluster, group));
        if (!history.spec.equals(group)) {
            cluster.fail(Check.CATALOGUE, this + " starts " + group + ", and another host " + history.spec, null);
        }
        HashChain made = new HashChain(history, id);
        stateMachines.put(group.id(), made);
        return made;
    }

    @Override
    public RaftListener listener(int groupId) {
        return new RaftListener() {
            @Override
            public void onRole(RoleName role, long term) {
                if (role == RoleName.LEADER) {
                    String group = groupId == Catalogue.GROUP_ID ? "the catalogue" : "group " + groupId;
                    cluster.onLeader(id, group + " in term " + term);
                }
            }
        };
    }

    @Override
    public void wake() {
        roundWithin(MS / 20);
    }

    private void roundWithin(long ns) {
        long atNs = Math.max(cluster.time.nowNs() + ns, pausedUntilNs);
        if (process != null && (!round.isQueued() || round.timeNs() > atNs)) {
            cluster.time.schedule(round, atNs);
        }
    }

    private void turn(HostProcess running) {
        int work = running.turn();
        if (startingGroup != 0 && suspend(startingGroup, blockedGroups.contains(startingGroup))) {
            startingGroup = 0;
        }
        durableIndexes.entrySet().removeIf(entry -> checkDurable(entry.getKey(), entry.getValue()));
        if (writesUntilPowerCut > 0 && work > 0 && running.journal().isSyncing() && --writesUntilPowerCut == 0) {
            cluster.note(this + " loses power");
            crash(PageCache.values()[chance.below(PageCache.values().length)]);
        } else if (isClosing() && (running.shard().isQuiet() || cluster.time.nowNs() >= closeByNs)) {
            running.stop();
            onEnded();
            cluster.note(this + " has closed");
        } else if (work > 0) {
            roundWithin(chance.between(MS / 20, MS / 2));
        } else {
            roundWithin(running.shard().isLively() ? LIVELY_TICK_NS : IDLE_TICK_NS);
        }
    }

    private void onFailed(RuntimeException cause) {
        if (cause instanceof JournalException && diskFaults.injected() > diskFailuresBefore) {
            cluster.note(this + " stops, because its disk has failed");
            crash(null);
        } else {
            cluster.fail(Check.NO_CRASH, this + " failed: " + cause, cause);
        }
    }

    @Override
    public String toString() {
        return "host " + id;
    }

    private final class Round extends Event {
        @Override
        public void happen() {
            if (pausedUntilNs > cluster.time.nowNs()) {
                wake();
            } else if (process != null) {
                try {
                    turn(process);
                } catch (RemovedException e) {
                    crash(null);
                } catch (RuntimeException e) {
                    onFailed(e);
                }
            }
        }

        @Override
        public String name() {
            return "round";
        }
    }
}
