package io.balsa.internal.feed;

import io.balsa.internal.wire.StoredEvent;
import java.util.Arrays;
import java.util.Objects;
import org.agrona.collections.IntArrayList;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** {@link StoredEvent}s back to back, in the order of the feed. One thread at a time. */
final class EventBlock {
    /** A search reads about so many bytes of events. */
    private static final int MARK_DISTANCE = 1024;

    private static final int LONGEST_ARRAY = Integer.MAX_VALUE - 8;

    private final UnsafeBuffer bytes;
    /** Offsets of events, ascending. */
    private final IntArrayList marks = new IntArrayList();

    private int length;
    private int lastMark;

    EventBlock(byte[] memory) {
        bytes = new UnsafeBuffer(memory);
    }

    /** @return null unless the array has only whole events, in order and within those indexes */
    static @Nullable EventBlock of(byte[] events, long firstIndex, long lastIndex) {
        EventBlock block = new EventBlock(events);
        for (long index = firstIndex; block.length < events.length; ) {
            int end = StoredEvent.after(block.bytes, block.length, events.length);
            if (end < 0 || block.indexAt(block.length) < index || block.indexAt(block.length) > lastIndex) {
                return null;
            }
            index = block.indexAt(block.reserve(end - block.length));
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

    /** Adds room for one event. @return its offset */
    int reserve(int count) {
        int at = length;
        length = Math.addExact(at, count);
        if (length > bytes.capacity()) {
            bytes.wrap(Arrays.copyOf(array(), Math.clamp(2L * bytes.capacity(), length, LONGEST_ARRAY)));
        }
        if (at - lastMark >= MARK_DISTANCE) {
            marks.addInt(at);
            lastMark = at;
        }
        return at;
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

    /** The offset of the first event at that index or after it; {@link #length} if there is none. */
    int find(long index) {
        int low = 0;
        int high = marks.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (indexAt(marks.getInt(middle)) < index) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        int at = low == 0 ? 0 : marks.getInt(low - 1);
        while (at < length && indexAt(at) < index) {
            at = after(at);
        }
        return at;
    }
}
