package io.balsa.simulator.hosts;

import io.balsa.internal.host.catalogue.GroupSpec;
import io.balsa.simulator.HostedGroup;
import io.balsa.simulator.Simulation;

/** A group of the simulated hosts, and the simulation as which checkers and clients see it. */
final class SimGroup {
    final GroupSpec spec;
    final HostedGroup hosted;
    final Simulation simulation;

    SimGroup(GroupSpec spec, HostedGroup hosted) {
        this.spec = spec;
        this.hosted = hosted;
        this.simulation = hosted.simulation();
    }

    @Override
    public String toString() {
        return hosted.toString();
    }
}
