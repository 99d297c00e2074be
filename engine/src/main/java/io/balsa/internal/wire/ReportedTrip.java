package io.balsa.internal.wire;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.balsa.codec.RequestsDecoder;
import org.agrona.MutableDirectBuffer;

/**
 * The block of a {@code Requests} frame: how long its sender waits for a refusal, in microseconds (Rule 89). It needs no wire version, because
 * earlier releases send an empty block and skip a longer one.
 */
public final class ReportedTrip {
    public static final int LENGTH = Integer.BYTES;

    private static final long NS_PER_US = 1_000;

    private ReportedTrip() {}

    public static void put(MutableDirectBuffer frame, long ns) {
        frame.putInt(Envelope.LENGTH, Math.clamp(ns / NS_PER_US, 0, Integer.MAX_VALUE), LITTLE_ENDIAN);
    }

    /** Before the requests are read. 0 if the frame had no room for it. */
    public static long ns(RequestsDecoder frame) {
        return frame.limit() - frame.offset() < LENGTH
                ? 0
                : NS_PER_US * Math.max(0, frame.buffer().getInt(frame.offset(), LITTLE_ENDIAN));
    }
}
