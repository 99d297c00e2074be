package io.balsa.visualizer.recording;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * The events of a film, in their order. A page shows only so many. A run that goes on for ever then ends there; of one that ends by itself
 * the last ones are kept, because a failure is at the end.
 */
final class Reel {
    private final int mostEvents;
    private boolean keepsEnd;
    private Part older = new Part("", new ArrayList<>());
    private Part newer = new Part("", new ArrayList<>());
    private int count;

    /** @param beginning an event that says all that was so before these */
    private record Part(String beginning, List<String> events) {}

    Reel(int mostEvents) {
        this.mostEvents = mostEvents;
    }

    /** From now on the first events go when there are too many. */
    void keepEnd() {
        keepsEnd = true;
    }

    /** All that there were, also those that are gone. */
    int count() {
        return count;
    }

    /** @throws FilmTooLongException when the film has to end here */
    void requireRoom() {
        if (!keepsEnd && count == mostEvents) {
            throw new FilmTooLongException(mostEvents);
        }
    }

    /** @param state an event that says all that is so after this one */
    void add(String event, Supplier<String> state) {
        newer.events().add(event);
        count++;
        if (keepsEnd && newer.events().size() == mostEvents / 2) {
            older = newer;
            newer = new Part(state.get(), new ArrayList<>());
        }
    }

    /** Which event the first of {@link #events} is, or stands for. */
    int first() {
        return Math.max(0, count - older.events().size() - newer.events().size() - 1);
    }

    List<String> events() {
        List<String> events = new ArrayList<>();
        if (!older.beginning().isEmpty()) {
            events.add(older.beginning());
        }
        events.addAll(older.events());
        events.addAll(newer.events());
        return events;
    }
}
