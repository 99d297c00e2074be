package io.balsa.simulator;

import java.util.List;

/**
 * What a reader of the feed asks for.
 *
 * @param topics that it has chosen
 * @hidden Internal, not part of the API.
 */
public record FeedSelection(Poll poll, List<String> topics) {
    public static final FeedSelection COMMANDS = new FeedSelection(Poll.COMMANDS, List.of());

    /**
     * The method with which it polls.
     *
     * @hidden Internal, not part of the API.
     */
    public enum Poll {
        COMMANDS,
        WITH_EVENTS,
        TOPICS
    }

    public boolean hasCommands() {
        return poll != Poll.TOPICS;
    }

    public boolean hasEvents() {
        return poll != Poll.COMMANDS;
    }

    public boolean has(SimEvent event) {
        return event.topic() == null ? poll == Poll.WITH_EVENTS : hasEvents() && topics.contains(event.topic());
    }
}
