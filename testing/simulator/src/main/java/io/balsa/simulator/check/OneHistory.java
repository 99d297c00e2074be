package io.balsa.simulator.check;

import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.Step;
import io.balsa.simulator.StepObserver;
import io.balsa.simulator.trace.Judgements;
import java.util.Map;
import java.util.TreeMap;

/**
 * Invariant 33: logs of different origins are never taken for one, and empty nodes found no cluster beside one that runs. It watches
 * simulations with several clusters of one name, where the other checkers, which assume one log, do not apply. The origins are what the
 * operator did, not what the nodes believe.
 *
 * @hidden Internal, not part of the API.
 */
public final class OneHistory implements StepObserver, NodeObserver {
    /** For reports and mutants. */
    public static final String NAME = "OneHistory";

    private final Simulation simulation;
    private final Judgements.Count count;
    private final Map<Integer, String> origins = new TreeMap<>();
    private boolean isFoundingForbidden;

    /** Begins to watch. */
    public OneHistory(Simulation simulation) {
        this.simulation = simulation;
        this.count = simulation.judgements.of(NAME);
        simulation.observe((StepObserver) this);
        simulation.observe((NodeObserver) this);
    }

    /** The node's directory holds a committed log of that origin, until it is wiped. */
    public void origin(Node node, String origin) {
        origins.put(node.id(), origin);
    }

    /** A member that every file names has a cluster, and answers before any limit on the wait for it. */
    public void forbidFounding() {
        isFoundingForbidden = true;
    }

    @Override
    public void onWipe(Node node) {
        origins.remove(node.id());
    }

    @Override
    public void afterStep(Simulation watched, Step step) {
        Node node = step.turned();
        if (node == null || !node.isUp()) {
            return;
        }
        boolean hasFounded =
                node.isLeader() && !origins.containsKey(node.id()) && node.firstIndex() == 1 && node.lastIndex() == 1;
        if (isFoundingForbidden && !origins.containsKey(node.id())) {
            count.judge();
        }
        require(!hasFounded || !isFoundingForbidden, node, "founds a second cluster");
        String own = origins.get(node.id());
        String leaders = origins.get(node.leaderId());
        if (own != null && leaders != null) {
            if (node.leaderId() != node.id()) {
                count.judge();
            }
            require(own.equals(leaders), node, "has the log of " + own + ", and follows a leader of " + leaders);
        }
    }

    /** Every node that runs and follows this leader has its state. Call it after a quiet time. */
    public void requireStateOf(Node leader) {
        for (Node node : simulation.nodes()) {
            boolean follows = node.isUp() && node.leaderId() == leader.id() && node.term() == leader.term();
            if (follows && node.id() != leader.id()) {
                count.judge();
            }
            require(
                    !follows || node.stateHash() == leader.stateHash(),
                    node,
                    "follows " + leader + ", and serves another state");
        }
    }

    /** A node that has founded a second cluster has stopped, because members of the first have run for a while. */
    public void requireStopped(Node founder) {
        count.judge();
        require(!founder.isUp(), founder, "serves a second cluster beside the one that lists it");
    }

    /** A restored cluster begins with the state that its backup was taken of, and without its sessions (Rule 67). */
    public void requireRestored(Node leader, long stateHash, int openSessions) {
        count.judge();
        require(openSessions == 0, leader, "has kept a session of the old cluster");
        require(leader.stateHash() == stateHash, leader, "has another state than its backup");
    }

    private void require(boolean holds, Node node, String what) {
        if (!holds) {
            throw new Violation(NAME, node + " " + what, simulation.where());
        }
    }
}
