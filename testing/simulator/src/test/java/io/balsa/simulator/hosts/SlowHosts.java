package io.balsa.simulator.hosts;

import io.balsa.internal.host.catalogue.GroupSpec;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import io.balsa.simulator.machine.Chance;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One group of hosts for {@link ConstantConditions}, which prefers the first host. */
final class SlowHosts {
    private final HostCluster cluster;
    private final SimGroup group;

    SlowHosts(long seed, SimulationOptions options, @Nullable Consumer<String> log) {
        // A snapshot would spare the replay.
        String settings = HostSettings.ofHosts(new Chance(seed))
                + "balsa.host { retained-bytes = 64MiB, snapshot-bytes = 64MiB }";
        cluster = new HostCluster(seed, options, settings, log);
        group = cluster.group(new GroupSpec(1, "g1", "registers", cluster.catalogue.spec.founders()));
    }

    Simulation simulation() {
        return group.simulation;
    }

    void start() {
        cluster.hosts.forEach(SimHost::start);
        Simulation catalogue = cluster.catalogue.simulation;
        var created = HostOperator.catalogue(host(catalogue.leader().id()))
                .create(group.spec.name(), group.spec.type(), 1, 0, group.spec.founders());
        catalogue.until("the group is created", created::isDone);
        created.join();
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
