package io.balsa.internal.runtime;

import java.util.ArrayDeque;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The receiving end of a link that delivers in order, and only so many bytes in a turn. */
final class SlowLink {
    private final ArrayDeque<byte[]> frames = new ArrayDeque<>();
    private int arrived;

    /** Takes a frame, or the beginning of one. */
    interface Receiver {
        void take(DirectBuffer frame, int offset, int length);
    }

    void add(DirectBuffer frame, int offset, int length) {
        byte[] copy = new byte[length];
        frame.getBytes(offset, copy);
        frames.add(copy);
    }

    void turn(int bytes, Receiver whole, Receiver part) {
        arrived += bytes;
        while (!frames.isEmpty() && frames.getFirst().length <= arrived) {
            byte[] frame = frames.removeFirst();
            arrived -= frame.length;
            whole.take(new UnsafeBuffer(frame), 0, frame.length);
        }
        if (frames.isEmpty()) {
            arrived = 0;
        } else if (bytes > 0 && arrived > 0) {
            part.take(new UnsafeBuffer(Arrays.copyOf(frames.getFirst(), arrived)), 0, arrived);
        }
    }
}
