package io.balsa.simulator.hosts;

import io.balsa.internal.host.catalogue.GroupSpec;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import io.balsa.simulator.machine.Chance;

/** Hosts with one group beside their catalogue, for tests of a user's state machine. */
public final class SingleGroup {
    private SingleGroup() {}

    /** Starts a host for each member. The group's replicas start once time has passed. */
    public static Simulation start(long seed, SimulationOptions options) {
        if (options.node().snapshots() == null) {
            throw new IllegalArgumentException("hosts need snapshots; leave out .snapshots(null)");
        }
        String settings =
                HostSettings.ofHosts(new Chance(Chance.mix(seed))) + "balsa.divergence.check-interval = 100ms";
        HostCluster cluster = new HostCluster(seed, options, settings, null);
        SimGroup group = cluster.group(new GroupSpec(1, "service", "service", cluster.catalogue.spec.founders()));
        cluster.hosts.forEach(SimHost::start);
        SimHost leader = cluster.hosts.get(cluster.catalogue.simulation.leader().id() - 1);
        var unused = HostOperator.catalogue(leader)
                .create(group.spec.name(), group.spec.type(), 1, 0, group.spec.founders());
        return group.simulation;
    }
}
