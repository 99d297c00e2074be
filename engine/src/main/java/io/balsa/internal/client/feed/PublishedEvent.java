package io.balsa.internal.client.feed;

import io.balsa.api.CommandFeed;
import org.agrona.DirectBuffer;

/**
 * Shows a published event in a feed's page. It is no flyweight, so one that a handler has kept fails instead of showing a later event.
 * The reader's thread.
 */
final class PublishedEvent implements CommandFeed.Event {
    /** False once its handler has returned. */
    boolean isShown = true;

    private final String topic;
    private final long index;
    private final long clusterTimeMs;
    private final DirectBuffer payload;

    PublishedEvent(String topic, long index, long clusterTimeMs, DirectBuffer payload) {
        this.topic = topic;
        this.index = index;
        this.clusterTimeMs = clusterTimeMs;
        this.payload = payload;
    }

    @Override
    public String topic() {
        FeedCommands.requireShown(isShown);
        return topic;
    }

    @Override
    public long index() {
        FeedCommands.requireShown(isShown);
        return index;
    }

    @Override
    public long clusterTimeMs() {
        FeedCommands.requireShown(isShown);
        return clusterTimeMs;
    }

    @Override
    public DirectBuffer buffer() {
        FeedCommands.requireShown(isShown);
        return payload;
    }

    @Override
    public int offset() {
        return 0;
    }

    @Override
    public int length() {
        FeedCommands.requireShown(isShown);
        return payload.capacity();
    }

    @Override
    public String toString() {
        return "event " + (isShown ? "of " + length() + " bytes " : "") + "at index " + index + " in topic " + topic;
    }
}
