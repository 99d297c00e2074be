package io.balsa.simulator;

import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.simulator.machine.EventQueue;
import io.balsa.simulator.machine.SimNetwork;
import io.balsa.simulator.trace.Judgements;

/**
 * Presents one group of simulated hosts as a {@link Simulation} whose nodes are its replicas. Checkers, clients and faults that are written for
 * nodes therefore work on it. A step of that simulation is a turn of one replica, or the calls that began or ended in another event.
 *
 * @hidden Internal, not part of the API.
 */
public final class HostedGroup {
    final int id;
    final Cluster cluster;

    private final Simulation simulation;

    /**
     * What all groups share.
     *
     * @hidden Internal, not part of the API.
     */
    public interface Cluster {
        EventQueue time();

        SimNetwork network();

        Judgements judgements();

        HostedReplica.Machine host(int id);

        /** Runs the next event. @return false if there is none */
        boolean step();

        /** A call began or ended, so the group needs {@link HostedGroup#endStep} after this event. */
        void onCall(HostedGroup group);
    }

    /** @param options its members are the founders */
    public HostedGroup(long seed, int id, SimulationOptions options, Cluster cluster) {
        this.id = id;
        this.cluster = cluster;
        simulation = new Simulation(seed, options, this);
    }

    public Simulation simulation() {
        return simulation;
    }

    /** Adds a node if the group had none on that host. */
    public HostedReplica replicaOn(int host) {
        Node node = simulation.has(host)
                ? simulation.node(host)
                : simulation.add(host, simulation.options().members());
        return (HostedReplica) node.host();
    }

    /** Reports to the observers what has happened since the last step. */
    public void endStep() {
        simulation.currentStep().count();
        simulation.endStep();
    }

    @Override
    public String toString() {
        return id == Catalogue.GROUP_ID ? "catalogue" : "group " + id;
    }
}
