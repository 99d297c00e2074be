package io.balsa.internal.wire;

import io.balsa.internal.wire.FeedEvent.Kind;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** An event of the feed on its way from the state machine to its store. A flyweight; loop thread. */
public final class NewEvent {
    private static final DirectBuffer NOTHING = new UnsafeBuffer();

    public long index;
    /** Among all events of its index, from 1. */
    public int number;

    public long timeMs;
    public Kind kind = Kind.TIMER;
    public long subject;

    /** The owner or the topic. */
    public byte[] head = FeedEvent.NO_OWNER;

    /** All of it is the content of a published event. */
    public DirectBuffer body = NOTHING;

    public NewEvent at(long eventIndex, int eventNumber, long clusterTimeMs) {
        number = eventNumber;
        index = eventIndex;
        timeMs = clusterTimeMs;
        return this;
    }

    public NewEvent input(Kind inputKind, long inputSubject, byte[] owner) {
        kind = inputKind;
        subject = inputSubject;
        head = owner;
        body = NOTHING;
        return this;
    }

    public NewEvent published(byte[] topic, DirectBuffer content) {
        input(Kind.PUBLISHED, topic.length, topic).body = content;
        return this;
    }

    /** As a {@link StoredEvent}. */
    public int length() {
        return Math.addExact(StoredEvent.EVENT + FeedEvent.LENGTH + head.length, body.capacity());
    }

    public void write(MutableDirectBuffer into, int at) {
        StoredEvent.write(into, at, index, number);
        FeedEvent.write(into, at + StoredEvent.EVENT, kind, subject, timeMs);
        FeedEvent.writeContent(into, at + StoredEvent.EVENT, head, body);
    }
}
