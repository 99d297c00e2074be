package io.balsa.internal.client.feed;

import io.balsa.api.CommandFeed;
import io.balsa.internal.platform.BoundedBuffer;
import io.balsa.internal.wire.FeedEvent;
import io.balsa.internal.wire.Topics;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Shows a published event in a feed's page. A flyweight; the reader's thread. */
final class PublishedEvent implements CommandFeed.Event {
    private final UnsafeBuffer payload = BoundedBuffer.make();
    private String topic = "";
    private long index;
    private long clusterTimeMs;

    /** @param at the offset of a {@link FeedEvent} of one of those topics */
    PublishedEvent wrap(DirectBuffer page, int at, long eventIndex, Topics topics) {
        topic = Objects.requireNonNull(FeedEvent.topic(page, at, topics));
        index = eventIndex;
        clusterTimeMs = FeedEvent.timeMs(page, at);
        FeedEvent.wrapPublished(page, at, payload);
        return this;
    }

    @Override
    public String topic() {
        return topic;
    }

    @Override
    public long index() {
        return index;
    }

    @Override
    public long clusterTimeMs() {
        return clusterTimeMs;
    }

    @Override
    public DirectBuffer buffer() {
        return payload;
    }

    @Override
    public int offset() {
        return 0;
    }

    @Override
    public int length() {
        return payload.capacity();
    }

    @Override
    public String toString() {
        return "event of " + length() + " bytes at index " + index + " in topic " + topic;
    }
}
