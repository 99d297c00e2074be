package io.balsa.simulator.check;

import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.ReplayRehearsal;
import io.balsa.simulator.Simulation;

/**
 * Invariant 47: a replay of a replica's disk gives a new state machine the inputs that the replica got, and leads to the same results, messages
 * and states. Only the replay of a damaged disk may fail or end early.
 *
 * @hidden Internal, not part of the API.
 */
public final class ReplayTruth implements NodeObserver {
    public static final String NAME = "ReplayTruth";

    /** A replay reads a whole disk: too much for each crash, and more so on hosts, where all groups end together. */
    private static final int ENDS_BETWEEN_REPLAYS = 2;

    private static final int ENDS_BETWEEN_REPLAYS_ON_HOSTS = 5;

    private final Simulation simulation;
    private int ends;
    private int replays;

    private ReplayTruth(Simulation simulation) {
        this.simulation = simulation;
    }

    /** Replays the disks of nodes that end from now on. */
    public static ReplayTruth watch(Simulation simulation) {
        ReplayTruth truth = new ReplayTruth(simulation);
        simulation.observe(truth);
        return truth;
    }

    @Override
    public void onEnd(Node node) {
        if (++ends % (node.isHosted() ? ENDS_BETWEEN_REPLAYS_ON_HOSTS : ENDS_BETWEEN_REPLAYS) == 0) {
            check(node);
        }
    }

    /** Replays the disks of the nodes that are up. */
    public void checkAll() {
        simulation.nodes().stream().filter(Node::isUp).forEach(this::check);
    }

    private void check(Node node) {
        String problem = new ReplayRehearsal(node, ++replays % 2 == 0, simulation.judgements.of(NAME)).run();
        if (problem != null) {
            throw new Violation(NAME, "the replay of node " + node.id() + " " + problem, simulation.where());
        }
    }
}
