package io.balsa.simulator.hosts;

import io.balsa.internal.host.catalogue.GroupSpec;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.nemesis.Plan;
import io.balsa.simulator.run.SlowMembers;
import io.balsa.simulator.trace.Judgements;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Plays {@link SlowMembers} on one group of hosts. */
final class SlowHosts {
    private SlowHosts() {}

    /** @return the trace hash */
    static long play(Plan plan, @Nullable Consumer<String> log, Judgements judgements) {
        // A snapshot would spare the replay.
        String settings = HostSettings.ofHosts(new Chance(plan.seed()))
                + "balsa.host { retained-bytes = 64MiB, snapshot-bytes = 64MiB }";
        HostCluster cluster = new HostCluster(plan.seed(), SlowMembers.options(plan), settings, log);
        SimGroup group = cluster.group(new GroupSpec(1, "g1", "registers", cluster.catalogue.spec.founders()));
        SlowMembers slowness = new SlowMembers(
                plan,
                group.simulation,
                node -> Objects.requireNonNull(cluster.host(node.id())).close());
        cluster.hosts.forEach(SimHost::start);
        RecoveryOnHosts.create(cluster, group.spec);
        slowness.play();
        judgements.add(cluster.judgements);
        return cluster.traceHash();
    }
}
