package io.balsa.simulator;

import io.balsa.api.CommandFeed.Event;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/** The events of each input of a state machine under test, as the first node to apply it published them. */
final class PublishedEvents {
    /** Only those that published any. */
    private final TreeMap<Input, List<Event>> byInput = new TreeMap<>();

    private Input newest = Input.NONE;

    /** A command, a timer or a session event. An index can have several, which are numbered from 0. */
    record Input(long index, int number) implements Comparable<Input> {
        static final Input NONE = new Input(0, 0);

        private static final Comparator<Input> ORDER =
                Comparator.comparingLong(Input::index).thenComparingInt(Input::number);

        Input next(long atIndex) {
            return new Input(atIndex, atIndex == index ? number + 1 : 0);
        }

        @Override
        public int compareTo(Input other) {
            return ORDER.compare(this, other);
        }
    }

    /** Whether no node published anything else for that input. */
    boolean agree(Input input, List<Event> events) {
        if (input.compareTo(newest) <= 0) {
            return events.equals(byInput.getOrDefault(input, List.of()));
        }
        newest = input;
        if (!events.isEmpty()) {
            byInput.put(input, List.copyOf(events));
        }
        return true;
    }

    /** All events of the indexes below this one are known. */
    long newestIndex() {
        return newest.index;
    }

    List<Event> all() {
        return byInput.values().stream().flatMap(List::stream).toList();
    }
}
