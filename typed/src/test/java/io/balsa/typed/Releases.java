package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.StateMachine;
import io.balsa.simulator.Node;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A simulated cluster that goes through releases of a service whose commands and replies are numbers. */
final class Releases implements AutoCloseable {
    final Simulation simulation;
    private final SimClient client;
    private final Protocol<Long, String, Long> protocol;

    Releases(int nodes, Protocol<Long, String, Long> protocol, Supplier<StateMachine> first) {
        this.simulation = new Simulation(1, SimulationOptions.of(nodes).stateMachine(first));
        this.client = simulation.remoteClient();
        this.protocol = protocol;
        settle();
    }

    long submit(long command) {
        var call = client.propose(protocol.encodeCommand(command));
        return protocol.decode(simulation.await(call).requireOutcome()).result();
    }

    void settle() {
        simulation.leader();
        simulation.advance(Duration.ofSeconds(2));
    }

    void snapshot() {
        settle();
        simulation.nodes().stream().filter(Node::isUp).forEach(Node::takeSnapshot);
        settle();
    }

    void restart(int id, Supplier<StateMachine> release) {
        assertThat(refusal(id, release)).isNull();
        settle();
    }

    /** Restarts a node, and returns why it does not start; null if it does. */
    @Nullable
    Throwable refusal(int id, Supplier<StateMachine> release) {
        Node node = simulation.node(id);
        if (node.isUp()) {
            node.crash();
        }
        return node.start(node.options().stateMachine(release)) ? null : node.failure();
    }

    @Override
    public void close() {
        simulation.close();
    }
}
