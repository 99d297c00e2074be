package io.balsa.simulator.hosts;

import static io.balsa.simulator.hosts.HostCluster.MS;

import io.balsa.api.Outcome;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.runtime.NodeLoop;
import io.balsa.simulator.machine.Chance;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.agrona.concurrent.UnsafeBuffer;

/** Commands and reads, on any host that has a replica. Most go to a few groups, so that the others sleep. */
final class Callers {
    private static final int BUSY_GROUPS = 3;
    private static final int MAX_PADDING = 600;
    private static final int MAX_BURST = 12;

    private final HostCluster cluster;
    private final Chance chance;
    private long lastId;

    Callers(HostCluster cluster, Chance chance) {
        this.cluster = cluster;
        this.chance = chance;
    }

    /** Schedules calls over the given time from now. */
    void callFor(long ns) {
        int firstBusy = chance.below(Integer.MAX_VALUE - BUSY_GROUPS);
        long gapNs = chance.between(20 * MS, 300 * MS);
        for (long atNs = 0; atNs < ns; atNs += chance.between(0, gapNs)) {
            int group = chance.happens(0.8) ? firstBusy + chance.below(BUSY_GROUPS) : chance.below(Integer.MAX_VALUE);
            cluster.after(atNs, () -> callOne(group));
        }
    }

    private void callOne(int choice) {
        List<GroupHistory> groups = List.copyOf(cluster.groups.values());
        if (groups.isEmpty()) {
            return;
        }
        GroupHistory group = groups.get(choice % groups.size());
        List<SimHost> hosts = hostsOf(group);
        if (hosts.isEmpty()) {
            return;
        }
        SimHost host = hosts.get(chance.below(hosts.size()));
        if (chance.happens(0.3)) {
            CompletableFuture<Outcome> unused = read(host, group);
            return;
        }
        for (int left = chance.happens(0.2) ? 1 + chance.below(MAX_BURST) : 1; left > 0; left--) {
            CompletableFuture<Outcome> unused =
                    submit(host, group, chance.happens(0.05) ? chance.between(1, 4_000) : 0);
        }
    }

    /** Those on which its replica runs. */
    List<SimHost> hostsOf(GroupHistory group) {
        return cluster.hosts.stream()
                .filter(host -> host.loop(group.spec.id()) != null)
                .toList();
    }

    CompletableFuture<Outcome> submit(SimHost host, GroupHistory group, long timerMs) {
        long id = ++lastId;
        group.onSubmitted(id);
        UnsafeBuffer command = HashChain.command(id, timerMs, chance.below(MAX_PADDING));
        return call(host, group.spec.id(), CallForms.SUBMIT, command)
                .whenComplete((outcome, never) -> group.onOutcome(id, outcome));
    }

    CompletableFuture<Outcome> read(SimHost host, GroupHistory group) {
        int lengthBefore = group.length();
        return call(host, group.spec.id(), CallForms.QUERY, new UnsafeBuffer(new byte[0]))
                .whenComplete((outcome, never) -> group.onRead(lengthBefore, outcome));
    }

    /** On a replica that runs. */
    static CompletableFuture<Outcome> call(SimHost host, int groupId, int kind, UnsafeBuffer payload) {
        NodeLoop loop = Objects.requireNonNull(host.loop(groupId));
        host.openCalls++;
        return loop.pendingCalls()
                .forms()
                .call(kind, payload, 0, payload.capacity())
                .whenComplete((outcome, never) -> host.openCalls--);
    }
}
