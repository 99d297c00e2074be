package io.balsa.simulator.check;

import io.balsa.api.Identity;
import io.balsa.simulator.FeedSelection;
import io.balsa.simulator.SimEvent;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a feed of one history must deliver: the commands and events that its state machines got or published, in their order. Also what is certain about its cursor.
 *
 * @hidden Internal, not part of the API.
 */
public final class FeedRecord {
    final TreeMap<Long, Seen> applied = new TreeMap<>();
    final TreeMap<Long, List<SimEvent>> events = new TreeMap<>();

    /** A node that has applied this index knows the cursor. */
    long cursorKnownAt = Long.MAX_VALUE;

    /** By the time of each commit of the cursor: the highest index that was confirmed until then. */
    final TreeMap<Long, Long> confirmed = new TreeMap<>(Map.of(Long.MIN_VALUE, 1L));

    record Seen(
            long term,
            long timeMs,
            long session,
            long sequence,
            int payload,
            @Nullable Identity caller) {}

    /** Whether the state machine has rejected each command. Missing where the cluster's version does not mark that yet. */
    final Map<Long, Boolean> rejected = new TreeMap<>();

    /**
     * Before the command at an index, and after so many of its events, whether a reader asks for them or not.
     *
     * @hidden Internal, not part of the API.
     */
    public record Position(long index, int events) {
        Position after(SimEvent event) {
            return new Position(event.index(), event.index() == index ? events + 1 : 1);
        }

        /** The last entry of which a reader at this position has seen anything. */
        long lastRead() {
            return events == 0 ? index - 1 : index;
        }
    }

    FeedRecord() {}

    void onEvent(Position after, SimEvent event) {
        List<SimEvent> known = events.computeIfAbsent(event.index(), _ -> new ArrayList<>());
        if (known.size() < after.events()) {
            known.add(event);
        }
    }

    /** 0 for none. */
    public long lastCommand() {
        return applied.isEmpty() ? 0 : applied.lastKey();
    }

    /** 0 for none. */
    public long lastEvent() {
        return events.isEmpty() ? 0 : events.lastKey();
    }

    /** Those between two indexes, both included. */
    public BitSet indexesWithEvents(long first, long last) {
        BitSet indexes = new BitSet();
        events.subMap(first, Math.max(first, last + 1)).keySet().forEach(index -> indexes.set(Math.toIntExact(index)));
        return indexes;
    }

    // Each of these says what is wrong with a step of a reader in this history, or returns null.

    @Nullable
    String faultOfCommand(Position from, long index, Seen delivered, boolean isRejected, FeedSelection selection) {
        Seen seen = applied.get(index);
        if (index < from.index()) {
            return "delivers index " + index + " again, at position " + from.index();
        }
        if (!delivered.equals(seen)) {
            return "delivers " + delivered + " at index " + index + ", applied was "
                    + (seen == null ? "nothing" : seen);
        }
        if (isRejected != rejected.getOrDefault(index, isRejected)) {
            return "delivers the command at index " + index + (isRejected ? " as rejected" : " as applied")
                    + ", which it was not";
        }
        return skipped(from, index, index + 1, selection);
    }

    @Nullable
    String faultOfEvent(Position from, SimEvent event, FeedSelection selection) {
        SimEvent next = eventBefore(afterNext(from, selection));
        return event.equals(next)
                ? skipped(from, event.index(), 0, selection)
                : "delivers " + event + " at " + from + ", where the next event is " + next;
    }

    /** The reader was given no command before one index, and no event before another. */
    @Nullable
    String skipped(Position from, long commandsBefore, long eventsBefore, FeedSelection selection) {
        Long command = applied.ceilingKey(from.index());
        if (selection.hasCommands() && command != null && command < commandsBefore) {
            return "skips the command at index " + command + ", from " + from.index() + " to " + commandsBefore;
        }
        Position after = afterNext(from, eventsBefore, selection);
        return after == null ? null : "skips " + eventBefore(after) + ", from " + from + " to " + eventsBefore;
    }

    /** The position behind the next event of that selection; null if there is none. */
    @Nullable
    Position afterNext(Position from, FeedSelection selection) {
        return afterNext(from, Long.MAX_VALUE, selection);
    }

    private @Nullable Position afterNext(Position from, long beforeIndex, FeedSelection selection) {
        for (Map.Entry<Long, List<SimEvent>> ofIndex :
                events.subMap(from.index(), Math.max(from.index(), beforeIndex)).entrySet()) {
            long index = ofIndex.getKey();
            for (int at = index == from.index() ? from.events() : 0;
                    at < ofIndex.getValue().size();
                    at++) {
                if (selection.has(ofIndex.getValue().get(at))) {
                    return new Position(index, at + 1);
                }
            }
        }
        return null;
    }

    private @Nullable SimEvent eventBefore(@Nullable Position after) {
        return after == null
                ? null
                : events.getOrDefault(after.index(), List.of()).get(after.events() - 1);
    }
}
