package io.balsa.internal.wire;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.balsa.codec.StoredEventDecoder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** Writes and reads the template {@code StoredEvent}: the position of an event in the feed, which a {@link FeedEvent} follows. */
public final class StoredEvent {
    /** Where the {@link FeedEvent} begins. */
    public static final int EVENT = StoredEventDecoder.BLOCK_LENGTH;

    private static final int NUMBER = StoredEventDecoder.numberEncodingOffset();

    private StoredEvent() {}

    static void write(MutableDirectBuffer into, int at, long index, int number) {
        into.putLong(at, index, LITTLE_ENDIAN);
        into.putInt(at + NUMBER, number, LITTLE_ENDIAN);
    }

    public static long index(DirectBuffer from, int at) {
        return from.getLong(at, LITTLE_ENDIAN);
    }

    public static int number(DirectBuffer from, int at) {
        return from.getInt(at + NUMBER, LITTLE_ENDIAN);
    }

    /** As {@link FeedEvent#after}. */
    public static int after(DirectBuffer from, int at, int end) {
        return FeedEvent.after(from, at + EVENT, end);
    }
}
