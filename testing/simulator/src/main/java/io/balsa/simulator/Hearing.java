package io.balsa.simulator;

import io.balsa.simulator.machine.SimHistory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;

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

    private final Map<Message, Long> firstSentNs = new LinkedHashMap<>();
    private final Map<Integer, List<ComputedMessages>> runs = new LinkedHashMap<>();

    private boolean hasBegun;

    private record Recipient(SimHistory history, long session) {}

    private record Message(long session, long number) {}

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

    /** A run of a node's process begins. */
    void onStart(Node node) {
        List<ComputedMessages> ofNode = runs.computeIfAbsent(node.id(), _ -> new ArrayList<>());
        if (!ofNode.isEmpty()) {
            ofNode.getLast().replacedAtNs = simulation.nowNs();
        }
        ofNode.add(new ComputedMessages(node.id(), node.options().sessions().messages()));
    }

    /** The engine has taken a message from a state machine. Nobody hears it before the end of the command. */
    void onSend(Node sender, long session, DirectBuffer message, int offset, int length, long index) {
        if (hasBegun) {
            long number = Hearer.numberOf(message, Hearer.find(message, offset, session, session));
            Recipient recipient = new Recipient(simulation.network().histories().of(sender.id()), session);
            newest.merge(recipient, number, Math::max);
            firstSentNs.putIfAbsent(new Message(session, number), simulation.nowNs());
            if (runs.get(sender.id()) instanceof List<ComputedMessages> ofNode) {
                ofNode.getLast().add(session, number, length);
            }
            simulation.observers().onSend(sender, session, number, index);
        }
    }

    /** The runs of a node that can have reported that message as missed. The frame may arrive after a restart. */
    Stream<ComputedMessages> runsOf(int node, long session, long number) {
        long sentNs = firstSentNs.getOrDefault(new Message(session, number), Long.MIN_VALUE);
        return runs.getOrDefault(node, List.of()).stream().filter(run -> run.replacedAtNs >= sentNs);
    }

    /**
     * A listener takes no message for so long.
     *
     * @param of the node of its process, or negative for a remote client
     * @return false if there is none
     */
    public boolean stall(int of, long ns) {
        List<Hearer> found = hearers(node -> node.id() == of)
                .filter(hearer -> hearer.isRemote() == (of < 0))
                .toList();
        if (!found.isEmpty()) {
            found.get(Math.floorMod(of, found.size())).stallUntil(simulation.nowNs() + ns);
        }
        return !found.isEmpty();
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
