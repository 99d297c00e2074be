package io.balsa.simulator;

import io.balsa.simulator.machine.SimHistory;
import java.util.LinkedHashMap;
import java.util.Map;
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
    /** The number of the last message that any node has sent. */
    private final Map<Recipient, Long> newest = new LinkedHashMap<>();

    private @Nullable Runnable unreported;

    private boolean hasBegun;

    private record Recipient(SimHistory history, long session) {}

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
            Recipient recipient = new Recipient(simulation.network().histories().of(sender.id()), session);
            unreported = () -> {
                newest.merge(recipient, number, Math::max);
                simulation.observers().onSend(sender, session, number, index);
            };
        }
    }

    /** As soon as it is known whether the engine has taken that message. */
    void onSend(boolean isTaken) {
        if (isTaken && unreported != null) {
            unreported.run();
        }
        unreported = null;
    }

    /** Whether any node has sent a message. */
    public boolean hasMessages() {
        return !newest.isEmpty();
    }

    /** Whether every member and remote client has heard the newest message to its session since the last recovery, or that it missed some. */
    public boolean isEveryGapTold(Predicate<Node> isMember) {
        SimHistory followed = simulation.network().histories().followed();
        return hearers(isMember)
                .allMatch(hearer -> hearer.hasMissed()
                        || hearer.number()
                                == newest.getOrDefault(new Recipient(followed, hearer.session()), hearer.number()));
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
