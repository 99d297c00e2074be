package io.balsa.simulator;

import java.util.List;
import java.util.function.Predicate;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2LongHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks the delivery of messages itself, with a state machine that numbers them, from {@link #begin} on. For the messages of any other state
 * machine see {@link SimClient#messages}.
 *
 * @hidden Internal, not part of the API.
 */
public final class Hearing {
    private final Simulation simulation;
    /** By session: the number of the last message that any node sent. */
    private final Long2LongHashMap newest = new Long2LongHashMap(0);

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

    /** Sessions use their ids and numbers again. */
    void onRecovery() {
        newest.clear();
    }

    void onSend(Node sender, long session, DirectBuffer message, int offset) {
        if (hasBegun && !sender.isApart()) {
            newest.put(
                    session,
                    Math.max(
                            newest.get(session),
                            Hearer.numberOf(message, Hearer.find(message, offset, session, session))));
        }
    }

    /** Whether any node has sent a message. */
    public boolean hasMessages() {
        return !newest.isEmpty();
    }

    /** Whether every member and every remote client heard the newest message to its session, or that it missed some. */
    public boolean isEveryGapTold(Predicate<Node> isMember) {
        List<SimClient> clients = simulation.clients();
        return simulation.nodes().stream().filter(isMember).map(Node::hearer).allMatch(this::knowsNewest)
                && clients.stream()
                        .filter(SimClient::isRemote)
                        .map(SimClient::hearer)
                        .allMatch(this::knowsNewest);
    }

    private boolean knowsNewest(@Nullable Hearer hearer) {
        return hearer == null || hearer.hasMissed() || hearer.number() >= newest.get(hearer.session());
    }
}
