package io.balsa.simulator;

import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Checks the delivery of messages itself, with a state machine that numbers them, from {@link #begin} on. For the messages of any other state
 * machine see {@link SimClient#messages}.
 *
 * @hidden Internal, not part of the API.
 */
public final class Hearing {
    private final Simulation simulation;
    private @Nullable Runnable unreported;
    private boolean hasMessages;

    private boolean hasBegun;

    Hearing(Simulation simulation) {
        this.simulation = simulation;
    }

    /**
     * From now on every process hears what the state machine sends to its session. The messages must be what {@link Hearer#write} writes. Before
     * the first step.
     */
    public void begin() {
        hasBegun = true;
        simulation.nodes().forEach(Node::hearMessages);
        simulation.clients().stream().filter(SimClient::isRemote).forEach(SimClient::hearMessages);
    }

    boolean hasBegun() {
        return hasBegun;
    }

    /** A state machine is about to send a message. A process in the same node hears it before that call returns. */
    void beforeSend(Node sender, long session, DirectBuffer message, int offset, long index) {
        if (hasBegun) {
            long number = Hearer.numberOf(message, Hearer.find(message, offset, session, session));
            unreported = () -> simulation.observers().onSend(sender, session, number, index);
        }
    }

    /** As soon as it is known whether the engine has taken that message. */
    void onSend(boolean isTaken) {
        if (isTaken && unreported != null) {
            hasMessages = true;
            unreported.run();
        }
        unreported = null;
    }

    /** Whether any node has sent a message. */
    public boolean hasMessages() {
        return hasMessages;
    }

    /** Those of the members and of the remote clients. */
    public Stream<Hearer> hearers(Predicate<Node> isMember) {
        return Stream.concat(
                        simulation.nodes().stream().filter(isMember).map(Node::hearer),
                        simulation.clients().stream()
                                .filter(SimClient::isRemote)
                                .map(SimClient::hearer))
                .filter(Objects::nonNull);
    }
}
