package io.balsa.simulator.hosts;

import static io.balsa.simulator.hosts.HostCluster.MS;
import static io.balsa.simulator.hosts.HostCluster.SECOND;

import io.balsa.api.RoleName;
import io.balsa.internal.runtime.LoopView;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.machine.DiskFaults;
import io.balsa.simulator.machine.Link;
import io.balsa.simulator.machine.PageCache;
import io.balsa.simulator.machine.SimSnapshots;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/** Injects faults into hosts, links and replicas, and ends them. */
final class HostFaults {
    private static final long FOREVER_NS = 1_000_000 * SECOND;

    private final HostCluster cluster;
    private final Chance chance;
    /** Counts the healings, so that what was scheduled before one does not happen after it. */
    private int epoch;

    enum Fault {
        CRASH,
        POWER_CUT,
        /** Back within an election timeout. */
        QUICK_RESTART,
        /** The same, but one of its leaders does not come back, as if its snapshot took long to restore. */
        SLOW_REPLICA,
        CLOSE,
        PAUSE,
        HUNG_DISK,
        ISOLATION,
        /** The host is heard, but hears nothing. */
        DEAF,
        /** The host hears, but is not heard. */
        UNHEARD,
        /** One direction between two hosts. */
        CUT_LINK,
        TWO_SIDES,
        /** A state machine throws on one replica. */
        POISON,
        /** A leader's replica is closed, and its last frames are lost. */
        CLOSED_REPLICA,
        /** A leader's state machine blocks. */
        BLOCKED_LEADER,
        /** That of any replica does. */
        BLOCKED_REPLICA,
        // No leader is demanded while one of the following lasts.
        LOSSY_LINKS,
        MUTED_GROUP,
        /** Turns take so long that a group may wait an election timeout for its next. */
        OVERLOAD,
        /** One of the next writes or syncs fails, which stops the host. */
        FAILED_DISK,
        /** The power fails in one of the next rounds that write. */
        POWER_CUT_IN_SYNC,
        TOTAL_POWER_CUT;

        String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    HostFaults(HostCluster cluster, Chance chance) {
        this.cluster = cluster;
        this.chance = chance;
    }

    /** Injects any fault, and may end it or all of them soon. */
    void injectAny() {
        SimHost host = inject(Fault.values()[chance.below(Fault.values().length)]);
        if (chance.happens(0.7)) {
            later(chance.between(10 * MS, 3 * SECOND), chance.happens(0.5) ? this::heal : () -> recover(host));
        }
    }

    /** Injects a fault under which it is clear which groups have a working majority. It lasts until {@link #heal}. */
    void injectLasting() {
        inject(Fault.values()[chance.below(Fault.LOSSY_LINKS.ordinal())]);
    }

    /** Overloads some hosts until {@link #heal}. */
    void overload() {
        for (int left = 1 + chance.below(cluster.hosts.size()); left > 0; left--) {
            inject(Fault.OVERLOAD);
        }
    }

    /** Damages the newest generation of a host's bundle, which a scrub or a start then finds, or lets a write of snapshots fail before a restart. */
    void harmBundle() {
        SimHost host = anyHost();
        SimSnapshots bundle = host.bundle();
        if (bundle == null || !host.isFit() || bundle.list().size() < 2 || bundle.harmedCount() > 0) {
            return;
        }
        if (chance.happens(0.3)) {
            cluster.note("failed snapshot: " + host);
            cluster.count("failed snapshot");
            host.diskFaults.fail(DiskFaults.Operation.SNAPSHOT, chance.below(8));
            cluster.after(chance.between(100 * MS, SECOND), () -> restart(host));
            return;
        }
        cluster.note("damaged bundle: " + host);
        cluster.count("damaged bundle");
        bundle.damageNewest();
        if (chance.happens(0.3)) {
            host.scrub();
        } else {
            restart(host);
        }
    }

    private void restart(SimHost host) {
        if (cluster.hosts.contains(host)) {
            cutPower(host);
            host.start();
        }
    }

    /** Pauses a host and cuts it off, so that its leaders do not learn that they were replaced. */
    SimHost freezeAny() {
        SimHost host = anyHost();
        cluster.note("paused and isolated: " + host);
        cluster.count("paused and isolated");
        host.pauseUntil(FOREVER_NS);
        cluster.hosts.forEach(other -> cutBoth(host, other));
        return host;
    }

    /** Resumes a frozen host. Some of its links return at once and the others later, so it may hear of the catalogue before its groups. */
    void thaw(SimHost host) {
        cluster.note("resumed: " + host);
        host.pauseUntil(0);
        for (SimHost other : cluster.hosts) {
            if (other.id != host.id) {
                later(chance.happens(0.5) ? 0 : chance.between(100 * MS, SECOND), () -> {
                    cluster.network.link(host.id, other.id).cut(false);
                    cluster.network.link(other.id, host.id).cut(false);
                });
            }
        }
    }

    /** Until {@link #heal}, the links to a host are slow, or only its catalogue hears anything. */
    void hinder(SimHost host) {
        if (chance.happens(0.7)) {
            cluster.note("deaf groups: " + host);
            cluster.deafToGroups.add(host.id);
            return;
        }
        cluster.note("slow links: " + host);
        long mostNs = chance.between(50 * MS, SECOND);
        for (SimHost other : cluster.hosts) {
            if (other.id != host.id) {
                cluster.network.link(other.id, host.id).slow(1, mostNs);
            }
        }
    }

    private SimHost inject(Fault fault) {
        SimHost host = anyHost();
        cluster.note(fault.word() + ": " + host);
        cluster.count(fault.word());
        switch (fault) {
            case CRASH -> host.crash(null);
            case POWER_CUT -> cutPower(host);
            case QUICK_RESTART -> {
                cutPower(host);
                later(chance.between(MS, 300 * MS), host::start);
            }
            case OVERLOAD -> host.turnNs = chance.between(5 * MS, 120 * MS);
            case CLOSE -> host.close();
            case PAUSE -> host.pauseUntil(FOREVER_NS);
            case HUNG_DISK -> host.stallDiskUntil(FOREVER_NS);
            case ISOLATION -> cluster.hosts.forEach(other -> cutBoth(host, other));
            case DEAF -> cluster.hosts.forEach(other -> cut(other, host));
            case UNHEARD -> cluster.hosts.forEach(other -> cut(host, other));
            case CUT_LINK -> cut(host, anyHost());
            case TWO_SIDES -> split(host, anyHost());
            case POISON, SLOW_REPLICA, CLOSED_REPLICA, BLOCKED_LEADER, BLOCKED_REPLICA, MUTED_GROUP ->
                injectIntoGroup(fault, host);
            case FAILED_DISK ->
                host.diskFaults.fail(
                        chance.happens(0.5) ? DiskFaults.Operation.WRITE : DiskFaults.Operation.SYNC, chance.below(8));
            case LOSSY_LINKS -> cluster.network.links().forEach(this::spoil);
            case POWER_CUT_IN_SYNC -> host.writesUntilPowerCut = 1 + chance.below(12);
            case TOTAL_POWER_CUT -> cluster.hosts.forEach(this::cutPower);
        }
        return host;
    }

    private SimHost anyHost() {
        return cluster.hosts.get(chance.below(cluster.hosts.size()));
    }

    private void cutPower(SimHost host) {
        host.crash(PageCache.values()[chance.below(PageCache.values().length)]);
    }

    private void cut(SimHost from, SimHost to) {
        if (from.id != to.id) {
            cluster.note("  the link from " + from + " to " + to + " is cut");
            cluster.network.link(from.id, to.id).cut(true);
        }
    }

    private void cutBoth(SimHost one, SimHost other) {
        cut(one, other);
        cut(other, one);
    }

    private void split(SimHost one, SimHost companion) {
        for (SimHost other : cluster.hosts) {
            if (other.id != one.id && other.id != companion.id) {
                cutBoth(one, other);
                cutBoth(companion, other);
            }
        }
    }

    private void spoil(Link link) {
        link.loss(chance.between(0, 60) / 100.0);
        link.duplication(chance.between(0, 30) / 100.0);
        link.reordering(chance.between(0, 100) / 100.0);
        link.refusal(chance.between(0, 10) / 100.0);
        link.slow(chance.between(0, 20) / 100.0, chance.between(MS, SECOND));
    }

    private void injectIntoGroup(Fault fault, SimHost host) {
        boolean takesFollower = fault == Fault.POISON || fault == Fault.BLOCKED_REPLICA;
        List<Integer> groups = cluster.groups.keySet().stream()
                .filter(id -> {
                    LoopView loop = host.loop(id);
                    return loop != null && (takesFollower || loop.raft().role() == RoleName.LEADER);
                })
                .toList();
        if (groups.isEmpty()) {
            return;
        }
        int groupId = groups.get(chance.below(groups.size()));
        cluster.note("  in group " + groupId);

        switch (fault) {
            case POISON -> host.poison(groupId);
            case BLOCKED_LEADER, BLOCKED_REPLICA -> host.block(groupId);
            case SLOW_REPLICA -> {
                host.crash(null);
                host.start();
                host.block(groupId);
            }
            case CLOSED_REPLICA -> {
                cluster.mute(host.id, groupId);
                Objects.requireNonNull(host.replica(groupId)).stop();
                host.closedGroups.add(groupId);
                host.wake();
            }
            default -> cluster.mute(host.id, groupId);
        }
    }

    private void later(long ns, Runnable action) {
        int scheduledIn = epoch;
        cluster.after(ns, () -> {
            if (epoch == scheduledIn) {
                action.run();
            }
        });
    }

    private void recover(SimHost host) {
        host.pauseUntil(0);
        host.stallDiskUntil(0);
        host.diskFaults.heal();
        host.writesUntilPowerCut = 0;
        host.turnNs = 0;
        host.failsNewReplicas = false;
        host.unblockReplicas();
        host.start();
    }

    /** Ends all faults, but a replica that has stopped stays so, and a host that is closing goes on with that. */
    void heal() {
        epoch++;
        cluster.note("healing");
        cluster.network.links().forEach(Link::heal);
        cluster.mute(0, 0);
        cluster.deafToGroups.clear();
        cluster.hosts.forEach(this::recover);
    }

    /** Restarts the hosts on which a replica has stopped, or will. */
    void restartStopped() {
        for (SimHost host : cluster.hosts) {
            if (host.hasDoomedReplica()) {
                host.crash(null);
                host.start();
            }
        }
    }
}
