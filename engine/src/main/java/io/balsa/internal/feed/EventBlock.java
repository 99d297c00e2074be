package io.balsa.internal.feed;

import io.balsa.internal.wire.StoredEvent;
import io.balsa.spi.EventStore.Place;
import java.util.Objects;
import org.agrona.collections.IntArrayList;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** {@link StoredEvent}s back to back, in the order of the feed. One thread at a time. */
final class EventBlock {
    /** A search reads about so many bytes of events. */
    private static final int MARK_DISTANCE = 1024;

    private final UnsafeBuffer bytes;
    /** Offsets of events, ascending. */
    private final IntArrayList marks = new IntArrayList();

    private int length;
    private int lastMark;

    EventBlock(byte[] memory) {
        bytes = new UnsafeBuffer(memory);
    }

    /** @return null unless the array has only whole events, in order and between those places */
    static @Nullable EventBlock of(byte[] events, Place from, Place to) {
        EventBlock block = new EventBlock(events);
        long index = from.index();
        for (int number = from.events(); block.length < events.length; ) {
            int at = block.length;
            int end = StoredEvent.after(block.bytes, at, events.length);
            if (end < 0 || block.precedes(at, index, number) || !block.precedes(at, to.index(), to.events())) {
                return null;
            }
            block.reserve(end - at);
            index = block.indexAt(at);
            number = StoredEvent.number(block.bytes, at);
        }
        return block;
    }

    UnsafeBuffer bytes() {
        return bytes;
    }

    byte[] array() {
        return Objects.requireNonNull(bytes.byteArray());
    }

    int length() {
        return length;
    }

    int capacity() {
        return bytes.capacity();
    }

    /** Takes the room for one event, which must fit. @return its offset */
    int reserve(int count) {
        int at = length;
        length += count;
        if (at - lastMark >= MARK_DISTANCE) {
            marks.addInt(at);
            lastMark = at;
        }
        return at;
    }

    /** Copies the events of another block from that offset on. */
    void append(EventBlock other, int offset) {
        bytes.putBytes(length, other.bytes, offset, other.length - offset);
        for (int at = offset; at < other.length; ) {
            int end = other.after(at);
            reserve(end - at);
            at = end;
        }
    }

    /** Keeps the events before that offset. */
    void truncate(int offset) {
        length = offset;
        while (!marks.isEmpty() && marks.getInt(marks.size() - 1) >= offset) {
            marks.removeAt(marks.size() - 1);
        }
        lastMark = marks.isEmpty() ? 0 : marks.getInt(marks.size() - 1);
    }

    void clear() {
        length = 0;
        lastMark = 0;
        marks.clear();
    }

    long indexAt(int offset) {
        return StoredEvent.index(bytes, offset);
    }

    int after(int offset) {
        return StoredEvent.after(bytes, offset, length);
    }

    /** Whether the event at that offset lies before a {@link Place}. */
    private boolean precedes(int offset, long index, int events) {
        return indexAt(offset) == index ? StoredEvent.number(bytes, offset) <= events : indexAt(offset) < index;
    }

    /** The offset of the first event after a {@link Place}; {@link #length} if there is none. */
    int find(long index, int events) {
        int low = 0;
        int high = marks.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (precedes(marks.getInt(middle), index, events)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        int at = low == 0 ? 0 : marks.getInt(low - 1);
        while (at < length && precedes(at, index, events)) {
            at = after(at);
        }
        return at;
    }
}
