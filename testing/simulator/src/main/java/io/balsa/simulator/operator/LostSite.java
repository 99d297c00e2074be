package io.balsa.simulator.operator;

import io.balsa.simulator.Node;
import io.balsa.simulator.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Machines that are away until they return or all is healed, whatever else the plan repairs. */
public final class LostSite {
    private static final Duration FOR_GOOD = Duration.ofDays(1);

    private final Simulation simulation;
    private final Set<Integer> stopped = new TreeSet<>();
    private final Set<Integer> cutOff = new TreeSet<>();

    /** What happens to the machines. */
    public enum How {
        POWER_CUT,
        CRASH,
        /** They are suspended, and come back with all that they knew. */
        FREEZE,
        /** They run on and serve their clients, but reach no other node. */
        CUT
    }

    public LostSite(Simulation simulation) {
        this.simulation = simulation;
    }

    public boolean lose(List<Node> nodes, How how) {
        for (Node node : nodes) {
            (how == How.CUT ? cutOff : stopped).add(node.id());
            switch (how) {
                case POWER_CUT -> node.powerCut();
                case CRASH -> node.crash();
                case FREEZE -> node.pause(FOR_GOOD);
                case CUT -> {}
            }
        }
        keepCut();
        return !nodes.isEmpty();
    }

    /** Whether that machine cannot be started. */
    public boolean isStopped(int id) {
        return stopped.contains(id);
    }

    /** Whether the site that is cut off is this node's, or there is none. The operator stays there until a recovery. */
    public boolean isAtSiteOfOperator(int id) {
        return cutOff.isEmpty()
                || cutOff.contains(id)
                || simulation.network().histories().hasForked();
    }

    /** After links were repaired, or a machine was added. */
    public void keepCut() {
        if (!cutOff.isEmpty()) {
            simulation.network().partition(cutOff);
        }
    }

    /** @return the machines that are back. Those that were stopped have yet to be started */
    public List<Integer> end() {
        simulation.network().everyLink(link -> {
            if (cutOff.contains(link.from()) != cutOff.contains(link.to())) {
                link.cut(false);
            }
        });
        stopped.forEach(id -> simulation.node(id).resume());
        List<Integer> back = Stream.concat(stopped.stream(), cutOff.stream()).toList();
        stopped.clear();
        cutOff.clear();
        return back;
    }
}
