package io.balsa.simulator.hosts;

import static io.balsa.simulator.hosts.HostCluster.MS;

import io.balsa.api.Outcome;
import io.balsa.internal.runtime.LoopView;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.Operation;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.check.Checkers;
import io.balsa.simulator.check.ReplayTruth;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Parameters;
import io.balsa.simulator.run.JudgedClients;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.agrona.concurrent.UnsafeBuffer;

/** The clients and checkers of each group in a {@link HostRun}. Most calls go to a few groups, so that the others sleep. */
final class Callers {
    private final HostCluster cluster;
    private final Chance chance;
    private final int busyGroups;
    private final Map<Integer, JudgedClients> clients = new TreeMap<>();

    Callers(HostCluster cluster, Chance chance, int busyGroups) {
        this.busyGroups = busyGroups;
        this.cluster = cluster;
        this.chance = chance;
        cluster.onNewGroup = this::watch;
        Checkers.all(cluster.catalogue.simulation);
    }

    private void watch(SimGroup group) {
        group.simulation.useSessions();
        ReplayTruth.watch(group.simulation);
        clients.put(group.spec.id(), new JudgedClients(group.simulation));
        group.simulation.observe(new NodeObserver() {
            @Override
            public void onRestore(Node node, long index) {
                cluster.count("restored snapshot");
            }
        });
    }

    private JudgedClients of(SimGroup group) {
        return Objects.requireNonNull(clients.get(group.spec.id()));
    }

    /** Schedules calls over the given time from now. */
    void callFor(long ns) {
        for (int i = 0; i < busyGroups; i++) {
            Parameters load = Parameters.SIMPLEST
                    .with(Parameter.SESSIONS, 1)
                    .with(Parameter.STREAMS, chance.below(2))
                    .with(Parameter.CLIENTS, 1 + chance.below(3))
                    .with(Parameter.IN_FLIGHT, 1 + chance.below(8))
                    .with(Parameter.THINK_MS, (int) chance.between(100, 1_000))
                    .with(Parameter.READ_PERCENT, 30)
                    .with(Parameter.REMOTE_PERCENT, 30)
                    .with(Parameter.LENGTHS_PERCENT, 50);
            of(anyGroup()).load(load, new Chance(chance.nextLong()), Duration.ofNanos(ns));
        }
        for (long atNs = 0; atNs < ns; atNs += chance.between(0, 500 * MS)) {
            cluster.after(atNs, this::callOne);
        }
    }

    private SimGroup anyGroup() {
        return List.copyOf(cluster.groups.values()).get(chance.below(cluster.groups.size()));
    }

    private void callOne() {
        SimGroup group = anyGroup();
        List<SimHost> hosts = hostsOf(group);
        if (hosts.isEmpty()) {
            return;
        }
        SimHost host = hosts.get(chance.below(hosts.size()));
        if (chance.happens(0.3)) {
            read(host, group);
        } else {
            submit(host, group);
        }
    }

    /** Those on which its replica runs. */
    List<SimHost> hostsOf(SimGroup group) {
        return cluster.hosts.stream()
                .filter(host -> host.loop(group.spec.id()) != null)
                .toList();
    }

    Operation submit(SimHost host, SimGroup group) {
        return of(group).write(group.simulation.client(host.id));
    }

    Operation read(SimHost host, SimGroup group) {
        return of(group).read(group.simulation.client(host.id));
    }

    /** At the end of a run. */
    void checkHistories() {
        for (SimGroup group : cluster.groups.values()) {
            cluster.count(of(group).checkHistory() ? "linearizable history" : "undecided history");
            for (SimClient client : group.simulation.clients()) {
                client.operations().stream()
                        .filter(Operation::isApplied)
                        .forEach(call -> cluster.count((client.isRemote() ? "remote " : "")
                                + (call.kind() == Operation.Kind.COMMAND ? "command" : "read")));
            }
        }
    }

    /** On a replica that runs. */
    static CompletableFuture<Outcome> call(SimHost host, int groupId, int kind, UnsafeBuffer payload) {
        LoopView loop = Objects.requireNonNull(host.loop(groupId));
        host.openCalls++;
        return loop.pendingCalls()
                .forms()
                .call(kind, payload, 0, payload.capacity())
                .whenComplete((outcome, never) -> host.openCalls--);
    }
}
