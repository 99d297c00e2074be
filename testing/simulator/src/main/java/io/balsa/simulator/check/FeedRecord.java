package io.balsa.simulator.check;

import io.balsa.api.Identity;
import io.balsa.simulator.SimEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a feed of one history must deliver: the commands and events that its state machines got, in their order. Also what is certain about its cursor.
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

    // The request for events is at or before this index, and was granted before this time.
    long eventsRequestedAt = Long.MAX_VALUE;
    long eventsRequestedAtNs = Long.MAX_VALUE;

    record Seen(
            long term,
            long timeMs,
            long session,
            long sequence,
            int payload,
            @Nullable Identity caller) {}

    /**
     * Before the command at an index, and after so many of its events.
     *
     * @hidden Internal, not part of the API.
     */
    public record Position(long index, int events) {
        public Position after(SimEvent event) {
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

    /** Whether a reader has asked for events before that index. */
    public boolean hasEventsAt(long index) {
        return index > eventsRequestedAt;
    }

    // Each of these says what is wrong with a step of a reader in this history, or returns null.

    @Nullable
    String faultOfCommand(Position from, long index, Seen delivered, boolean withEvents) {
        Seen seen = applied.get(index);
        if (index < from.index()) {
            return "delivers index " + index + " again, at position " + from.index();
        }
        if (!delivered.equals(seen)) {
            return "delivers " + delivered + " at index " + index + ", applied was "
                    + (seen == null ? "nothing" : seen);
        }
        return skipped(from, index, withEvents ? index + 1 : 0);
    }

    @Nullable
    String faultOfEvent(Position from, SimEvent event) {
        SimEvent next = next(from);
        return event.equals(next)
                ? skipped(from, event.index(), 0)
                : "delivers " + event + " at " + from + ", where the next event is " + next;
    }

    /** The reader was given no command before one index, and no event before another. */
    @Nullable
    String skipped(Position from, long commandsBefore, long eventsBefore) {
        Long command = applied.ceilingKey(from.index());
        if (command != null && command < commandsBefore) {
            return "skips the command at index " + command + ", from " + from.index() + " to " + commandsBefore;
        }
        SimEvent event = next(from);
        return event == null || event.index() >= eventsBefore
                ? null
                : "skips " + event + ", from " + from + " to " + eventsBefore;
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
