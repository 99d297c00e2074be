package io.balsa.simulator.hosts;

import static io.balsa.simulator.hosts.HostCluster.MS;
import static io.balsa.simulator.hosts.HostCluster.SECOND;

import io.balsa.config.BalsaConfig;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.simulator.NodeOptions;
import io.balsa.simulator.Operation;
import io.balsa.simulator.SimulationOptions;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Parameters;
import io.balsa.simulator.run.Result.Failure;
import io.balsa.simulator.run.Run;
import io.balsa.simulator.trace.Judgements;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The run of one seed: episodes of faults, each followed by healing and the liveness checks. */
public final class HostRun {
    private static final int EPISODES = 6;
    private static final int ROUND_TRIPS = 2;
    private static final int MAX_GROUPS = 36;
    private static final int RECORD_LENGTH = 8 * 1024;
    private static final long MAX_DRIFT_PPM = 5_000;
    /** Twenty election timeouts. */
    private static final long LEADER_LIMIT_NS = 10 * SECOND;

    private static final long SETTLE_LIMIT_NS = 15 * SECOND;
    /** A replica that stops while it fetches a snapshot keeps the sender awake for so long. */
    private static final long TRANSFER_LIMIT_NS = 30 * SECOND;

    /** Of a preferred host that lost a leadership. Each further time doubles it (Rule 75). */
    private static final long PENALTY_NS = 8 * SECOND;

    private static final int MOST_DOUBLINGS = 8;
    private static final long HINT_STREAM = 9296;

    private final Chance chance;
    private final int founders;
    private final boolean replaces;
    private final boolean moves;
    private final boolean bundles;
    private final HostCluster cluster;
    private final Callers callers;
    private final HostOperator operator;
    private final HostFaults faults;
    private final HostLiveness liveness;

    /**
     * How a run ended.
     *
     * @param failure null if all checks passed
     * @param traceHash equal for equal runs
     * @param counts how often each fault and feature occurred
     * @param judgements what the checkers have judged
     */
    public record Result(
            long seed,
            @Nullable Failure failure,
            long traceHash,
            long simulatedNs,
            Map<String, Long> counts,
            Judgements judgements) {}

    private HostRun(long seed, @Nullable Consumer<String> log) {
        chance = new Chance(Chance.mix(seed));
        founders = 3 + chance.below(3);
        replaces = founders < 5 && chance.happens(0.4);
        moves = founders < 5 && !replaces && chance.happens(0.6);
        // Not by chance, so that the other seeds keep their runs.
        bundles = Math.floorMod(seed, 11) / 2 == 2;
        cluster = newCluster(seed, log);
        // Only many snapshots at a time share a write.
        callers = new Callers(cluster, chance.branch(2), bundles ? 8 : 3);
        // A group of one or two would not survive the replacement of a dead host.
        List<Integer> sizes = replaces ? List.of(3, 3, 3, 4) : List.of(1, 2, 3, 3, 3, 3, 3, 5);
        int groups = 4 + chance.below(chance.happens(0.25) ? MAX_GROUPS - 3 : 9);
        operator = new HostOperator(cluster, chance.branch(3), groups, sizes);
        faults = new HostFaults(cluster, chance.branch(4));
        liveness = new HostLiveness(cluster, operator);
    }

    private HostCluster newCluster(long seed, @Nullable Consumer<String> log) {
        String settings = HostSettings.ofGroups(chance)
                + HostSettings.ofHosts(chance)
                + (bundles ? "balsa.snapshots.min-log-bytes = 8KiB\n" : "")
                + (moves ? "balsa.host { move-rate = 5, max-moves = 3, move-delay = 500ms }\n" : "");
        BalsaConfig config = BalsaConfig.parse(
                settings
                        + "balsa.node.id = 1\n"
                        + "balsa.cluster { name = any, members = [{ id = 1, address = \"any:1\" }] }",
                "simulation");
        SimulationOptions usual = Parameters.SIMPLEST
                .with(Parameter.NODES, founders)
                .with(Parameter.SESSIONS, 1)
                .options();
        NodeOptions node = usual.node()
                .raft(config.raft())
                .limits(config.limits())
                .snapshots(config.snapshots())
                .maxRecordLength(RECORD_LENGTH);
        HostCluster made = new HostCluster(seed, usual.node(node).segmentBytes(2 * RECORD_LENGTH), settings, log);
        made.network.delay(MS / 10, chance.between(MS / 5, 5 * MS));
        for (SimHost host : made.hosts) {
            host.hardware().pace.sync(MS / 10, chance.between(MS, 20 * MS));
            host.hardware().pace.snapshot(MS / 10, chance.between(MS, 50 * MS));
            host.hardware().clock.drift(chance.between(-MAX_DRIFT_PPM, MAX_DRIFT_PPM));
            if (bundles) {
                host.hardware().snapshots.useBundles();
            }
        }
        drawHints(new Chance(seed).branch(HINT_STREAM), made);
        return made;
    }

    /** From a random stream of their own, so that a seed without hints keeps its run. */
    private static void drawHints(Chance hints, HostCluster cluster) {
        if (hints.happens(0.3)) {
            cluster.network.ports.report(hints.happens(0.5) ? 1 : 0.7, SECOND >> hints.below(10));
        }
    }

    /** @param log takes a line for each event; null for none */
    public static Result of(long seed, @Nullable Consumer<String> log) {
        HostRun run = new HostRun(seed, log);
        Failure failure = null;
        try {
            run.play();
        } catch (RuntimeException | AssertionError e) {
            failure = Run.failureOf(e);
        }
        return new Result(
                seed,
                failure,
                run.cluster.traceHash(),
                run.cluster.time.nowNs(),
                run.cluster.counts,
                run.cluster.judgements);
    }

    private void play() {
        cluster.hosts.forEach(SimHost::start);
        operator.createAll();
        settle();
        int changesHostsIn = replaces || moves ? chance.below(moves ? EPISODES / 2 : EPISODES) : -1;
        for (int episode = 0; episode < EPISODES; episode++) {
            if (episode == changesHostsIn && moves) {
                operator.scaleOut();
                if (chance.happens(0.3)) {
                    // While the first moves are still in progress.
                    cluster.pass(chance.between(SECOND / 2, 2 * SECOND));
                    operator.moveBack();
                }
            } else if (moves && episode > changesHostsIn) {
                operator.moveBack();
            } else if (episode == changesHostsIn) {
                faults.restartStopped();
                operator.beginReplacement();
            } else if (chance.happens(0.15)) {
                operator.toggleDrain();
            }
            if (chance.happens(0.15)) {
                readsOnReplacedLeaders();
            } else if (chance.happens(0.5)) {
                faultsUnderLoad();
            } else {
                lastingFault();
            }
            settle();
        }
        finish();
    }

    private void finish() {
        faults.restartStopped();
        List<Catalogue.Entry> listed = settle();
        if (chance.happens(0.5)) {
            overload();
        }
        for (int left = moves ? ROUND_TRIPS : 0; left > 0; left--) {
            movesAroundPausedHost();
            listed = settle();
        }
        if (moves) {
            movesToFailingHost();
            listed = settle();
        }
        callEveryReplica(listed);
        callers.checkHistories();
        cluster.hosts.stream().filter(SimHost::hasCompacted).forEach(host -> cluster.count("compacted journal"));
    }

    private void faultsUnderLoad() {
        long lengthNs = chance.between(2 * SECOND, 8 * SECOND);
        callers.callFor(lengthNs);
        for (int left = 1 + chance.below(8); left > 0; left--) {
            cluster.after(chance.between(0, lengthNs), faults::injectAny);
        }
        for (int left = chance.below(8); left > 0; left--) {
            cluster.after(chance.between(0, lengthNs), operator::changeGroups);
        }
        for (int left = bundles ? 3 : 0; left > 0; left--) {
            cluster.after(chance.between(0, lengthNs - SECOND), faults::harmBundle);
        }
        cluster.pass(lengthNs);
        if (chance.happens(0.3)) {
            faults.heal();
            lastingFault();
        }
    }

    /** All groups get calls while some hosts are overloaded, and nothing else is wrong. */
    private void overload() {
        Map<Integer, Long> before = liveness.terms();
        faults.overload();
        for (int second = 0; second < 4; second++) {
            for (SimGroup group : cluster.groups.values()) {
                List<SimHost> hosts = callers.hostsOf(group);
                if (!hosts.isEmpty()) {
                    callers.submit(hosts.get(chance.below(hosts.size())), group);
                }
            }
            cluster.pass(SECOND);
        }
        settle();
        before.keySet().forEach(group -> cluster.countOf(Check.STABLE_LEADER).judge());
        if (!liveness.terms().equals(before)) {
            cluster.fail(
                    Check.STABLE_LEADER, "overload changed the terms from " + before + " to " + liveness.terms(), null);
        }
    }

    /** Usually all groups sleep when it begins. */
    private void lastingFault() {
        for (int left = chance.happens(0.3) ? 2 : 1; left > 0; left--) {
            faults.injectLasting();
            cluster.pass(chance.between(SECOND / 2, 3 * SECOND));
        }
        cluster.await(Check.LIVE_LEADER, LEADER_LIMIT_NS, liveness::lackOfLeader);
        if (chance.happens(0.5)) {
            // Some replicas fall behind, and their groups sleep again before the fault ends.
            callers.callFor(SECOND);
            cluster.pass(chance.between(SECOND, 5 * SECOND));
            cluster.await(Check.LIVE_LEADER, LEADER_LIMIT_NS, liveness::lackOfLeader);
        }
    }

    /** Sleeping leaders are replaced without hearing of it, and are asked for a read when they go on. */
    private void readsOnReplacedLeaders() {
        SimHost frozen = faults.freezeAny();
        cluster.await(Check.LIVE_LEADER, LEADER_LIMIT_NS, liveness::lackOfLeader);
        for (SimGroup group : cluster.groups.values()) {
            for (SimHost host : callers.hostsOf(group)) {
                if (host != frozen) {
                    callers.submit(host, group);
                }
            }
        }
        cluster.pass(chance.between(SECOND / 10, SECOND));
        for (SimGroup group : cluster.groups.values()) {
            if (callers.hostsOf(group).contains(frozen)) {
                callers.read(frozen, group);
            }
        }
        frozen.pauseUntil(0);
        cluster.pass(SECOND);
    }

    /** Replicas move away and back while a host is paused, so that the old memberships of its deposed leaders match the catalogue again. */
    private void movesAroundPausedHost() {
        cluster.count("moves around a paused host");
        if (operator.drained() != 0) {
            operator.toggleDrain();
        } else {
            List<SimHost> any = new ArrayList<>(cluster.hosts);
            operator.moveAll(takeAny(any), takeAny(any));
        }
        cluster.pass(chance.between(10 * MS, 300 * MS));
        SimHost frozen = faults.freezeAny();
        List<SimHost> others = new ArrayList<>(cluster.hosts);
        others.remove(frozen);
        SimHost target = takeAny(others);
        SimHost source = takeAny(others);
        if (ledAndMovable(frozen, target, source) > ledAndMovable(frozen, source, target)) {
            moveThereAndBack(frozen, target, source);
        } else {
            moveThereAndBack(frozen, source, target);
        }
    }

    private long ledAndMovable(SimHost leader, SimHost source, SimHost target) {
        return cluster.groups.values().stream()
                .map(operator::hostsOf)
                .filter(hosts ->
                        hosts.getFirst() == leader.id && hosts.contains(source.id) && !hosts.contains(target.id))
                .count();
    }

    private void moveThereAndBack(SimHost frozen, SimHost source, SimHost target) {
        callers.callFor(SECOND);
        operator.moveAll(source, target);
        cluster.pass(chance.between(2 * SECOND, 4 * SECOND));
        operator.moveAll(target, source);
        cluster.pass(chance.between(0, 50 * MS));
        faults.hinder(source);
        faults.hinder(frozen);
        faults.thaw(frozen);
        cluster.pass(3 * SECOND);
    }

    private void movesToFailingHost() {
        cluster.count("moves to a failing host");
        List<SimHost> any = new ArrayList<>(cluster.hosts);
        SimHost target = takeAny(any);
        cluster.note("new replicas fail: " + target);
        target.failsNewReplicas = true;
        callers.callFor(SECOND);
        operator.moveAll(takeAny(any), target);
        cluster.pass(chance.between(SECOND, 3 * SECOND));
    }

    private SimHost takeAny(List<SimHost> hosts) {
        return hosts.remove(chance.below(hosts.size()));
    }

    private List<Catalogue.Entry> settle() {
        faults.heal();
        cluster.await(
                Check.SETTLES,
                SETTLE_LIMIT_NS,
                () -> cluster.hosts.stream().anyMatch(SimHost::isClosing) ? "a host is still closing" : null);
        // A disk operation that failed just now stops its host only when the shard hears of it.
        cluster.pass(SECOND / 10);
        cluster.hosts.forEach(SimHost::start);
        if (moves || operator.replaced() != 0 || chance.happens(0.3)) {
            faults.restartStopped();
        }
        cluster.await(Check.LIVE_LEADER, LEADER_LIMIT_NS, liveness::lackOfLeader);
        cluster.await(Check.SETTLES, SETTLE_LIMIT_NS, liveness::openCalls);
        if (moves) {
            operator.list();
            operator.awaitMoves();
        }
        List<Catalogue.Entry> listed = operator.list();
        long extraNs = cluster.hosts.stream().anyMatch(SimHost::hasDoomedReplica) ? TRANSFER_LIMIT_NS : 0;
        cluster.await(Check.SETTLES, SETTLE_LIMIT_NS + extraNs, () -> liveness.unrest(listed, false));
        cluster.await(Check.SETTLES, SETTLE_LIMIT_NS + longestPenaltyNs(listed), () -> liveness.unrest(listed, true));
        operator.endReplacement();
        cluster.note("settled");
        return listed;
    }

    /** Of the preferred hosts that do not lead their groups. */
    private long longestPenaltyNs(List<Catalogue.Entry> listed) {
        int losses = 0;
        for (Catalogue.Entry entry : listed) {
            SimGroup group =
                    Objects.requireNonNull(cluster.groups.get(entry.spec().id()));
            int preferred = entry.hosts().getFirst();
            boolean leads =
                    group.simulation.nodes().stream().anyMatch(node -> node.id() == preferred && node.isLeader());
            losses = Math.max(losses, leads ? 0 : group.leadershipsOf(preferred));
        }
        return losses == 0 ? 0 : PENALTY_NS << Math.min(losses - 1, MOST_DOUBLINGS);
    }

    private void callEveryReplica(List<Catalogue.Entry> listed) {
        List<Operation> calls = new ArrayList<>();
        for (Catalogue.Entry entry : listed) {
            SimGroup group =
                    Objects.requireNonNull(cluster.groups.get(entry.spec().id()));
            for (SimHost host : callers.hostsOf(group)) {
                calls.add(callers.submit(host, group));
                calls.add(callers.read(host, group));
            }
        }
        cluster.await(Check.SETTLES, SETTLE_LIMIT_NS, liveness::openCalls);
        for (Operation call : calls) {
            if (!call.isApplied()) {
                cluster.fail(Check.SETTLES, "a call to a healthy group ended with " + call.outcome(), null);
            }
        }
        cluster.await(Check.SETTLES, SETTLE_LIMIT_NS, () -> liveness.unrest(listed, true));
        cluster.pass(0);
    }
}
