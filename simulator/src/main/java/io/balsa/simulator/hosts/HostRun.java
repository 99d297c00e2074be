package io.balsa.simulator.hosts;

import static io.balsa.simulator.hosts.HostCluster.SECOND;

import io.balsa.api.Outcome;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.simulator.hosts.HostFailure.Check;
import io.balsa.simulator.machine.Chance;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The run of one seed: episodes of faults, each followed by healing and the liveness checks. */
public final class HostRun {
    private static final int EPISODES = 6;
    private static final int MAX_GROUPS = 36;
    /** Twenty election timeouts. */
    private static final long LEADER_LIMIT_NS = 10 * SECOND;

    private static final long SETTLE_LIMIT_NS = 15 * SECOND;
    /** A replica that stops while it fetches a snapshot keeps the sender awake for so long. */
    private static final long TRANSFER_LIMIT_NS = 30 * SECOND;

    private final Chance chance;
    private final int founders;
    private final boolean replaces;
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
     */
    public record Result(
            long seed, @Nullable HostFailure failure, long traceHash, long simulatedNs, Map<String, Long> counts) {}

    private HostRun(long seed, Consumer<String> log) {
        chance = new Chance(Chance.mix(seed));
        founders = 3 + chance.below(3);
        replaces = founders < 5 && chance.happens(0.4);
        cluster = new HostCluster(chance.branch(1), founders, log);
        callers = new Callers(cluster, chance.branch(2));
        // A group of one or two would not survive the replacement of a dead host.
        List<Integer> sizes = replaces ? List.of(3, 3, 3, 4) : List.of(1, 2, 3, 3, 3, 3, 3, 5);
        int groups = 4 + chance.below(chance.happens(0.25) ? MAX_GROUPS - 3 : 9);
        operator = new HostOperator(cluster, chance.branch(3), groups, sizes);
        faults = new HostFaults(cluster, chance.branch(4));
        liveness = new HostLiveness(cluster, operator);
    }

    /** @param log takes a line for each event */
    public static Result of(long seed, Consumer<String> log) {
        HostRun run = new HostRun(seed, log);
        HostFailure failure = null;
        try {
            run.play();
        } catch (HostFailure e) {
            failure = e;
        }
        return new Result(seed, failure, run.cluster.traceHash(), run.cluster.time.nowNs(), run.cluster.counts);
    }

    private void play() {
        for (int i = 0; i < founders; i++) {
            cluster.addHost();
        }
        operator.createAll();
        settle();
        int replacesIn = replaces ? chance.below(EPISODES) : -1;
        for (int episode = 0; episode < EPISODES; episode++) {
            if (episode == replacesIn) {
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
        faults.restartStopped();
        callEveryReplica(settle());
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
        cluster.pass(lengthNs);
        if (chance.happens(0.3)) {
            faults.heal();
            lastingFault();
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
        for (GroupHistory group : cluster.groups.values()) {
            for (SimHost host : callers.hostsOf(group)) {
                if (host != frozen) {
                    CompletableFuture<Outcome> unused = callers.submit(host, group, 0);
                }
            }
        }
        cluster.pass(chance.between(SECOND / 10, SECOND));
        for (GroupHistory group : cluster.groups.values()) {
            if (callers.hostsOf(group).contains(frozen)) {
                CompletableFuture<Outcome> unused = callers.read(frozen, group);
            }
        }
        frozen.pauseUntil(0);
        cluster.pass(SECOND);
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
        if (operator.replaced() != 0 || chance.happens(0.3)) {
            faults.restartStopped();
        }
        cluster.await(Check.LIVE_LEADER, LEADER_LIMIT_NS, liveness::lackOfLeader);
        cluster.await(Check.SETTLES, SETTLE_LIMIT_NS, liveness::openCalls);
        List<Catalogue.Entry> listed = operator.list();
        long extraNs = cluster.hosts.stream().anyMatch(SimHost::hasDoomedReplica) ? TRANSFER_LIMIT_NS : 0;
        cluster.await(Check.SETTLES, SETTLE_LIMIT_NS + extraNs, () -> liveness.unrest(listed));
        operator.endReplacement();
        cluster.note("settled");
        return listed;
    }

    private void callEveryReplica(List<Catalogue.Entry> listed) {
        List<CompletableFuture<Outcome>> calls = new ArrayList<>();
        for (Catalogue.Entry entry : listed) {
            GroupHistory group =
                    Objects.requireNonNull(cluster.groups.get(entry.spec().id()));
            for (SimHost host : callers.hostsOf(group)) {
                calls.add(callers.submit(host, group, 0));
                calls.add(callers.read(host, group));
            }
        }
        cluster.await(Check.SETTLES, SETTLE_LIMIT_NS, liveness::openCalls);
        for (CompletableFuture<Outcome> call : calls) {
            if (!call.join().isApplied()) {
                cluster.fail(Check.SETTLES, "a call to a healthy group ended with " + call.join(), null);
            }
        }
        cluster.await(Check.SETTLES, SETTLE_LIMIT_NS, () -> liveness.unrest(listed));
        cluster.pass(0);
    }
}
