package io.balsa.simulator.hosts;

import io.balsa.internal.host.catalogue.GroupSpec;
import io.balsa.simulator.HostedGroup;
import io.balsa.simulator.Node;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.StepObserver;
import org.agrona.collections.Int2IntHashMap;
import org.jspecify.annotations.Nullable;

/** A group of the simulated hosts, and the simulation as which checkers and clients see it. */
final class SimGroup {
    final GroupSpec spec;
    final HostedGroup hosted;
    final Simulation simulation;

    private final Int2IntHashMap leaderships = new Int2IntHashMap(0);
    private long ledTerm;

    SimGroup(GroupSpec spec, HostedGroup hosted) {
        this.spec = spec;
        this.hosted = hosted;
        this.simulation = hosted.simulation();
        simulation.observe((StepObserver) (_, step) -> countLeadership(step.turned()));
    }

    private void countLeadership(@Nullable Node turned) {
        if (turned != null && turned.isLeader() && turned.term() > ledTerm) {
            ledTerm = turned.term();
            leaderships.put(turned.id(), leadershipsOf(turned.id()) + 1);
        }
    }

    /** How often that host was elected, and so at most how often it has earned a penalty. */
    int leadershipsOf(int host) {
        return leaderships.get(host);
    }

    @Override
    public String toString() {
        return hosted.toString();
    }
}
