package io.balsa.simulator.hosts;

import io.balsa.internal.host.catalogue.GroupSpec;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.nemesis.Plan;
import io.balsa.simulator.run.ConstantConditions;
import io.balsa.simulator.run.SlowMembers;
import io.balsa.simulator.trace.Judgements;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Plays {@link SlowMembers} and {@link ConstantConditions} on one group of hosts, which prefers the first host. */
final class SlowHosts {
    private static final int DRAIN = (1 << 17) + 177;

    private final HostCluster cluster;
    private final SimGroup group;

    SlowHosts(long seed, SimulationOptions options, @Nullable Consumer<String> log) {
        // A snapshot would spare the replay.
        String settings = HostSettings.ofHosts(new Chance(seed))
                + "balsa.host { retained-bytes = 64MiB, snapshot-bytes = 64MiB }";
        cluster = new HostCluster(seed, options, settings, log);
        group = cluster.group(new GroupSpec(1, "g1", "registers", cluster.catalogue.spec.founders()));
    }

    /** @return the trace hash */
    static long play(Plan plan, @Nullable Consumer<String> log, Judgements judgements) {
        SlowHosts hosts = new SlowHosts(plan.seed(), SlowMembers.options(plan), log);
        SlowMembers slowness = new SlowMembers(
                plan, hosts.simulation(), node -> hosts.host(node.id()).close());
        hosts.start();
        slowness.play();
        judgements.add(hosts.cluster.judgements);
        return hosts.cluster.traceHash();
    }

    /** A host is drained in a third of the plans. @return the trace hash */
    static long playConstantConditions(Plan plan, @Nullable Consumer<String> log, Judgements judgements) {
        SlowHosts hosts = new SlowHosts(plan.seed(), ConstantConditions.options(plan), log);
        ConstantConditions conditions = new ConstantConditions(hosts.simulation());
        hosts.start();
        Chance chance = new Chance(plan.seed()).branch(DRAIN);
        if (chance.below(3) == 0) {
            hosts.drain(1 + chance.below(hosts.cluster.hosts.size()));
        }
        conditions.play(plan);
        judgements.add(hosts.cluster.judgements);
        return hosts.cluster.traceHash();
    }

    Simulation simulation() {
        return group.simulation;
    }

    void start() {
        cluster.hosts.forEach(SimHost::start);
        RecoveryOnHosts.create(cluster, group.spec);
    }

    void drain(int id) {
        cluster.note("host " + id + " is drained");
        Simulation catalogue = cluster.catalogue.simulation;
        var drained = HostOperator.catalogue(host(catalogue.leader().id())).drain(id, true);
        catalogue.until("the drain is recorded", drained::isDone);
        drained.join();
    }

    private SimHost host(int id) {
        return Objects.requireNonNull(cluster.host(id));
    }
}
