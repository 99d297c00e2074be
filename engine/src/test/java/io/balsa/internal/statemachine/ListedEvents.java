package io.balsa.internal.statemachine;

import io.balsa.internal.wire.NewEvent;
import java.util.List;
import java.util.function.Function;

/** Stores the events of a state as lines of text. */
final class ListedEvents implements FeedEvents.Sink {
    private final List<String> lines;
    private final Function<NewEvent, String> describe;
    private int marked;

    ListedEvents(List<String> lines, Function<NewEvent, String> describe) {
        this.lines = lines;
        this.describe = describe;
    }

    @Override
    public void add(NewEvent event) {
        lines.add(describe.apply(event));
    }

    @Override
    public void mark() {
        marked = lines.size();
    }

    @Override
    public void rollBack(long index, int number) {
        lines.subList(marked, lines.size()).clear();
    }
}
