package io.balsa.simulator.check;

import io.balsa.api.Command;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.SimEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The part of {@link FeedTruth} for readers that ask for events: they get those that the state machines got, in the same order with the commands.
 *
 * @hidden Internal, not part of the API.
 */
public final class EventTruth implements NodeObserver {
    private final FeedTruth truth;
    private final TreeMap<Long, List<SimEvent>> events = new TreeMap<>();
    /** By node. One that restarts or restores gets events again. */
    private final Map<Integer, Position> nodes = new TreeMap<>();

    /**
     * Before the command at an index, and after so many of its events.
     *
     * @hidden Internal, not part of the API.
     */
    public record Position(long index, int events) {
        public Position after(SimEvent event) {
            return new Position(event.index(), event.index() == index ? events + 1 : 1);
        }
    }

    public EventTruth(FeedTruth truth) {
        this.truth = truth;
    }

    @Override
    public void onEvent(Node node, SimEvent event) {
        Position before = nodes.getOrDefault(node.id(), new Position(0, 0));
        truth.require(event.index() >= before.index(), "cannot place " + event + ", which came after its command");
        Position after = before.after(event);
        nodes.put(node.id(), after);
        List<SimEvent> known = events.computeIfAbsent(event.index(), index -> new ArrayList<>());
        if (known.size() < after.events()) {
            known.add(event);
        }
    }

    @Override
    public void onApply(Node node, Command command) {
        nodes.put(node.id(), new Position(command.index() + 1, 0));
    }

    @Override
    public void onRestore(Node node, long index) {
        nodes.remove(node.id());
    }

    @Override
    public void onEnd(Node node) {
        nodes.remove(node.id());
    }

    @Override
    public void onRecovery(long sharedIndex) {
        events.tailMap(sharedIndex, false).clear();
    }

    /** 0 for none. */
    public long lastIndex() {
        return events.isEmpty() ? 0 : events.lastKey();
    }

    /** A reader that had come so far is given an event. */
    public void onDelivered(Position from, SimEvent event) {
        truth.count.judge();
        SimEvent next = next(from);
        truth.require(event.equals(next), "delivers " + event + " at " + from + ", where the next event is " + next);
        truth.onPassed(from.index(), event.index());
    }

    /** A reader's position moves to an index without an event. */
    public void onPassed(Position from, long to) {
        SimEvent next = next(from);
        truth.require(next == null || next.index() >= to, "skips " + next + ", from " + from + " to " + to);
    }

    private @Nullable SimEvent next(Position from) {
        List<SimEvent> here = events.getOrDefault(from.index(), List.of());
        if (from.events() < here.size()) {
            return here.get(from.events());
        }
        Map.Entry<Long, List<SimEvent>> later = events.higherEntry(from.index());
        return later == null ? null : later.getValue().getFirst();
    }
}
