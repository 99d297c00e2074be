package io.balsa.internal.statemachine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.api.Identity;
import io.balsa.api.StateMachine.SessionEnd;
import io.balsa.api.TimeReset;
import io.balsa.internal.platform.BufferPool;
import io.balsa.internal.wire.CallerCodec;
import io.balsa.internal.wire.FeedEvent;
import io.balsa.internal.wire.FeedEvent.Kind;
import io.balsa.internal.wire.NewEvent;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Passes the timer firings, session events, time resets and published events of a state machine to the node's store, because the log does not
 * show them (Rule 43). The state itself only remembers where the last one was. Loop thread.
 */
public final class FeedEvents {
    /** Bytes that {@link #write} takes. */
    static final int LENGTH = Long.BYTES + Integer.BYTES;

    private static final DirectBuffer NONE = BufferPool.emptyBuffer();
    private static final int CACHED_TOPICS = 256;

    /** Null outside a node. */
    private @Nullable Sink sink;

    /** Null until the first event. */
    private @Nullable NewEvent event;

    /** 0 until {@link #onRestored}, unless a snapshot said it. */
    private long quietFrom;

    /** Of the last event since the start or the restore; 0 for none. */
    private long lastTimeMs;

    private long countedIndex;
    private int number;
    private boolean isRequested;

    /** The events in a snapshot of 0.3.0 to 0.9.0, each after its index, until {@link #recordTo} has passed them on. */
    private DirectBuffer inSnapshot = NONE;

    /** By their hash codes, so that publishing allocates nothing. Null until the first is published. */
    private @Nullable Topic @Nullable [] topics;

    // As of the mark.
    private long markedQuietFrom;
    private long markedTimeMs;
    private int markedNumber;

    private record Topic(String name, byte[] bytes) {}

    /** Takes events in their order. */
    public interface Sink {
        /** @param event valid only during the call */
        void add(NewEvent event);

        /** The following events may be taken back. */
        void mark();

        /** Takes back the events since {@link #mark}, which are those of that index with a higher number. */
        void rollBack(long index, int number);
    }

    /** No event has occurred at this index or after it, up to the index of this state, apart from those that {@link #recordTo} passes on. */
    public long quietFrom() {
        return quietFrom;
    }

    long lastIndex() {
        return lastTimeMs == 0 ? 0 : quietFrom - 1;
    }

    long lastTimeMs() {
        return lastTimeMs;
    }

    /** Whether an entry has said that a reader wants events with its commands. Members of 0.9.0 keep them only from then on. */
    public boolean isRequested() {
        return isRequested;
    }

    void onRequested() {
        isRequested = true;
    }

    /** The state machine has the state after that index. */
    void onRestored(long index) {
        quietFrom = quietFrom == 0 ? index + 1 : quietFrom;
    }

    /** The sink gets every event from {@link #quietFrom} on. */
    public void recordTo(Sink store) {
        sink = store;
        DirectBuffer events = inSnapshot;
        inSnapshot = NONE;
        for (int at = Long.BYTES; at < events.capacity(); at = after(events, at) + Long.BYTES) {
            add(
                    events.getLong(at - Long.BYTES, ByteOrder.LITTLE_ENDIAN),
                    FeedEvent.kind(events, at),
                    FeedEvent.subject(events, at),
                    FeedEvent.timeMs(events, at),
                    FeedEvent.owner(events, at));
        }
    }

    private static int after(DirectBuffer events, int at) {
        return FeedEvent.after(events, at, events.capacity());
    }

    void onTimer(long timer, long index, long timeMs) {
        add(index, Kind.TIMER, timer, timeMs, FeedEvent.NO_OWNER);
    }

    void onTimeReset(TimeReset reset) {
        Kind kind = reset.keepDeadlines() ? Kind.RESET_KEEPING_DEADLINES : Kind.RESET;
        add(reset.index(), kind, reset.fromMs(), reset.toMs(), FeedEvent.NO_OWNER);
    }

    void onSessionOpened(long session, @Nullable Identity owner, long index, long timeMs) {
        add(index, Kind.OPENED, session, timeMs, owner == null ? FeedEvent.NO_OWNER : CallerCodec.encode(owner));
    }

    void onSessionEnded(long session, SessionEnd reason, long index, long timeMs) {
        add(index, Kind.of(reason), session, timeMs, FeedEvent.NO_OWNER);
    }

    private void add(long index, Kind kind, long subject, long timeMs, byte[] owner) {
        onEvent(index, timeMs);
        if (sink != null) {
            sink.add(event().at(index, number, timeMs).input(kind, subject, owner));
        }
    }

    void onPublished(String topic, DirectBuffer content, long index, long timeMs) {
        onEvent(index, timeMs);
        if (sink != null) {
            sink.add(event().at(index, number, timeMs).published(bytesOf(topic), content));
        }
    }

    /** Before the first effect of a transaction at that index. */
    void mark(long index) {
        markedQuietFrom = quietFrom;
        markedTimeMs = lastTimeMs;
        number = index == countedIndex ? number : 0;
        countedIndex = index;
        markedNumber = number;
        if (sink != null) {
            sink.mark();
        }
    }

    /** Takes back the events since {@link #mark}. */
    void rollBack() {
        if (sink != null && number > markedNumber) {
            sink.rollBack(countedIndex, markedNumber);
        }
        quietFrom = markedQuietFrom;
        lastTimeMs = markedTimeMs;
        number = markedNumber;
    }

    private void onEvent(long index, long timeMs) {
        quietFrom = index + 1;
        lastTimeMs = timeMs;
        count(index);
    }

    /** Gives the next event of that index its number. */
    void count(long index) {
        number = index == countedIndex ? number + 1 : 1;
        countedIndex = index;
    }

    private NewEvent event() {
        event = event == null ? new NewEvent() : event;
        return event;
    }

    private byte[] bytesOf(String name) {
        topics = topics == null ? new Topic[CACHED_TOPICS] : topics;
        int slot = name.hashCode() & (CACHED_TOPICS - 1);
        Topic topic = topics[slot];
        if (topic == null || !topic.name.equals(name)) {
            topic = new Topic(name, name.getBytes(UTF_8));
            topics[slot] = topic;
        }
        return topic.bytes;
    }

    /** For a snapshot: an index, and the count of the events from there on, which is 0 because the node's store has them all. */
    void write(ByteBuffer into) {
        into.putLong(inSnapshot.capacity() == 0 ? quietFrom : 0).putInt(0);
    }

    /** @throws IllegalArgumentException if the bytes are damaged */
    void read(ByteBuffer from) {
        UnsafeBuffer bytes = new UnsafeBuffer(from.array());
        quietFrom = from.getLong();
        int count = from.getInt();
        int start = from.position();
        for (int left = count; left > 0; left--) {
            from.position(FeedEvent.after(bytes, from.position() + Long.BYTES, from.limit()));
        }
        inSnapshot = count <= 0 ? NONE : new UnsafeBuffer(bytes, start, from.position() - start);
    }
}
