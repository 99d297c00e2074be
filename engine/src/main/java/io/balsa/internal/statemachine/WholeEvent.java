package io.balsa.internal.statemachine;

import io.balsa.api.CommandFeed;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A published event whose buffer holds nothing else, as a replay and the test kit show it. Equal to another with the same bytes. */
public record WholeEvent(String topic, long index, long clusterTimeMs, DirectBuffer buffer)
        implements CommandFeed.Event {
    public static WholeEvent copyOf(String topic, long index, long timeMs, DirectBuffer bytes, int offset, int length) {
        byte[] copy = new byte[length];
        bytes.getBytes(offset, copy);
        return new WholeEvent(topic, index, timeMs, new UnsafeBuffer(copy));
    }

    public static WholeEvent copyOf(CommandFeed.Event of) {
        return copyOf(of.topic(), of.index(), of.clusterTimeMs(), of.buffer(), of.offset(), of.length());
    }

    @Override
    public int offset() {
        return 0;
    }

    @Override
    public int length() {
        return buffer.capacity();
    }

    @Override
    public String toString() {
        return "an event of " + length() + " bytes in the topic " + topic + " at index " + index;
    }
}
