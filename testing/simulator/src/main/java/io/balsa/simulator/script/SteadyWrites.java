package io.balsa.simulator.script;

import io.balsa.simulator.Node;
import io.balsa.simulator.Registers;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Clients that write one after the other, in the process of one node after the other, so that there is something to see. */
final class SteadyWrites {
    private static final int REGISTERS = 3;

    private final Simulation simulation;
    private final Duration every;
    private final Map<Integer, SimClient> clients = new TreeMap<>();
    private long value;
    private boolean isOver;

    private SteadyWrites(Simulation simulation, Duration every) {
        this.simulation = simulation;
        this.every = every;
    }

    static SteadyWrites begin(Simulation simulation, Duration every) {
        SteadyWrites writes = new SteadyWrites(simulation, every);
        simulation.in(every, writes::write);
        return writes;
    }

    void end() {
        isOver = true;
    }

    private void write() {
        if (isOver) {
            return;
        }
        value++;
        List<Node> up = simulation.nodes().stream().filter(Node::isUp).toList();
        if (!up.isEmpty()) {
            Node node = up.get((int) (value % up.size()));
            clients.computeIfAbsent(node.id(), simulation::client)
                    .propose(Registers.write(1 + value % REGISTERS, value));
        }
        simulation.in(every, this::write);
    }
}
