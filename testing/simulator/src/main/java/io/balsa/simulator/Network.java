package io.balsa.simulator;

import io.balsa.simulator.machine.Histories;
import io.balsa.simulator.machine.Link;
import io.balsa.simulator.machine.Message;
import io.balsa.simulator.machine.SimNetwork;
import io.balsa.simulator.machine.SimPorts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Injects faults into the network, a link or a single message. Each direction between two nodes is a separate link. A held message waits
 * indefinitely, whatever happens to its sender and receiver.
 */
public final class Network {
    private final SimNetwork wires;
    private final Collection<Integer> ids;
    private final MessageReader reader = new MessageReader();

    Network(SimNetwork wires, Collection<Integer> ids) {
        this.wires = wires;
        this.ids = ids;
    }

    // Links.

    /** The link from one node to another, on which faults can be set. */
    public Link link(int from, int to) {
        return wires.link(from, to);
    }

    /** Does something to every link between two nodes. */
    public void everyLink(Consumer<Link> action) {
        for (int from : ids) {
            for (int to : ids) {
                if (from != to) {
                    action.accept(link(from, to));
                }
            }
        }
    }

    /** Cuts one direction: what is sent or arrives there is lost, unnoticed. */
    public void cut(int from, int to) {
        link(from, to).cut(true);
    }

    /** Ends the cut of one direction. */
    public void heal(int from, int to) {
        link(from, to).cut(false);
    }

    /** Cuts every link from and to a node. */
    public void isolate(int id) {
        partition(List.of(id));
    }

    /** Cuts every link between these nodes and the others, both ways. */
    public void partition(Collection<Integer> island) {
        everyLink(link -> {
            if (island.contains(link.from()) != island.contains(link.to())) {
                link.cut(true);
            }
        });
    }

    /** Undoes everything that was done to any link; messages that are held stay held. */
    public void heal() {
        wires.links().forEach(Link::heal);
    }

    /** @hidden Internal, not part of the API. */
    public Histories histories() {
        return wires.histories;
    }

    /** @hidden Internal, not part of the API. */
    public void rewriteWith(Consumer<Message> change) {
        wires.rewriteWith(change);
    }

    /** @hidden Internal, not part of the API. */
    public SimPorts ports() {
        return wires.ports;
    }

    // Messages.

    /** Every message in flight or held, in the order of sending. */
    public List<InFlight> pending() {
        return pending(message -> true);
    }

    /** The messages in flight or held that match a predicate, in the order of sending. */
    public List<InFlight> pending(Predicate<InFlight> test) {
        return wires.pending().stream().map(reader::read).filter(test).toList();
    }

    /** Decodes a message that an observer received. */
    public InFlight read(Message message) {
        return reader.read(message);
    }

    /**
     * Holds every message that matches a predicate, in flight or sent later, until the rule is closed. Held messages stay held until they
     * are released.
     */
    public HoldRule hold(Predicate<InFlight> test) {
        Predicate<Message> rule = message -> test.test(reader.read(message));
        wires.hold(rule);
        wires.pending().stream().filter(rule).forEach(wires::keep);
        return new HoldRule(() -> wires.forget(rule));
    }

    /** A rule of {@link #hold(Predicate)}. */
    public static final class HoldRule implements AutoCloseable {
        private final Runnable end;

        private HoldRule(Runnable end) {
            this.end = end;
        }

        /** Stops holding further messages. */
        @Override
        public void close() {
            end.run();
        }
    }

    /** Holds one message in flight. */
    public void hold(long id) {
        wires.keep(find(id));
    }

    /** Releases a held message, which then has the usual delay. */
    public void release(long id) {
        wires.release(find(id));
    }

    /** Delivers a message now, even over a cut link. */
    public void deliver(long id) {
        wires.deliver(find(id));
    }

    /** Drops a message. */
    public void drop(long id) {
        wires.drop(find(id));
    }

    /** Sends a message once more. @return id of the copy */
    public long duplicate(long id) {
        return wires.duplicate(find(id)).id();
    }

    /** As {@link #release(long)}, for all held messages that pass a test. @return how many */
    public int release(Predicate<InFlight> test) {
        return each(test.and(InFlight::isHeld), wires::release);
    }

    /** As {@link #deliver(long)}, for all messages that pass a test, in the order in which they were sent. @return how many */
    public int deliver(Predicate<InFlight> test) {
        return each(test, wires::deliver);
    }

    /** As {@link #drop(long)}, for all messages that pass a test. @return how many */
    public int drop(Predicate<InFlight> test) {
        return each(test, wires::drop);
    }

    /** As {@link #duplicate(long)}, for all messages that pass a test. @return how many */
    public int duplicate(Predicate<InFlight> test) {
        return each(test, wires::duplicate);
    }

    private int each(Predicate<InFlight> test, Consumer<Message> action) {
        List<Message> chosen = new ArrayList<>();
        for (Message message : wires.pending()) {
            if (test.test(reader.read(message))) {
                chosen.add(message);
            }
        }
        chosen.forEach(action);
        return chosen.size();
    }

    private Message find(long id) {
        for (Message message : wires.pending()) {
            if (message.id() == id) {
                return message;
            }
        }
        throw new IllegalArgumentException("message " + id + " is not under way");
    }
}
