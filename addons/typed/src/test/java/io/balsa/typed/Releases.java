package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.StateMachine;
import io.balsa.simulator.Node;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A simulated cluster that goes through releases of a service whose commands and replies are numbers. */
final class Releases implements AutoCloseable {
    final Simulation simulation;
    private final SimClient client;
    private final Protocol<Long, String, Long> protocol;

    Releases(int nodes, Protocol<Long, String, Long> protocol, Supplier<StateMachine> first) {
        this(SimulationOptions.of(nodes).stateMachine(first), protocol);
    }

    Releases(SimulationOptions options, Protocol<Long, String, Long> protocol) {
        this.simulation = new Simulation(1, options);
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

    /** Node 3 is cut off meanwhile, and then needs a snapshot of that release. */
    void upgradeWithoutThird(Supplier<StateMachine> release) {
        simulation.network().partition(List.of(3));
        simulation.advance(Duration.ofSeconds(10));
        submit(1);
        assertThat(refusal(1, release)).isNull();
        assertThat(refusal(2, release)).isNull();
        simulation.advance(Duration.ofSeconds(70));
        for (int round = 0; round < 4; round++) {
            submit(1);
            simulation.node(1).takeSnapshot();
            simulation.node(2).takeSnapshot();
            simulation.advance(Duration.ofSeconds(2));
        }
        for (int id : List.of(1, 2)) {
            assertThat(simulation.node(id).firstIndex())
                    .isGreaterThan(simulation.node(3).lastIndex() + 1);
        }
        simulation.network().heal();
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
