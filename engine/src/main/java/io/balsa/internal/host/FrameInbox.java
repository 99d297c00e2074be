package io.balsa.internal.host;

import io.balsa.internal.platform.BufferPool;
import java.util.Objects;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Received frames that wait for the turn of their group. Its buffers are borrowed only while there are any. */
public final class FrameInbox {
    private static final int KIND_OFFSET = 4;
    private static final int LINK_OFFSET = 8;
    private static final int HEADER_LENGTH = 16;
    private static final int LEAST_BYTES = 1024;

    private final BufferPool pool;
    private final int maxBytes;
    // Two buffers, because frames are added while a handler that is suspended reads an earlier one.
    private @Nullable UnsafeBuffer filling;
    private int filled;
    private @Nullable UnsafeBuffer reading;
    private int readAt;
    private int readEnd;

    /** Hands a frame to a handler of that type. The buffer is valid during the call. */
    @FunctionalInterface
    public interface Delivery<H> {
        void deliver(H handler, FrameInbox inbox, DirectBuffer buffer, int offset, int length);
    }

    public FrameInbox(BufferPool pool, int maxBytes) {
        this.pool = pool;
        this.maxBytes = maxBytes;
    }

    /** @return false when the inbox is full: the frame is lost, as on a network. An empty one always fits */
    public boolean offer(int kind, long link, DirectBuffer frame, int offset, int length) {
        int end = filled + BitUtil.align(HEADER_LENGTH + length, Long.BYTES);
        if (filled > 0 && length > 0 && end > maxBytes) {
            return false;
        }
        UnsafeBuffer buffer = filling;
        if (buffer == null || buffer.capacity() < end) {
            UnsafeBuffer larger = pool.take(Math.max(end, LEAST_BYTES));
            if (buffer != null) {
                larger.putBytes(0, buffer, 0, filled);
                pool.give(buffer);
            }
            buffer = larger;
            filling = larger;
        }
        buffer.putInt(filled, length);
        buffer.putInt(filled + KIND_OFFSET, kind);
        buffer.putLong(filled + LINK_OFFSET, link);
        buffer.putBytes(filled + HEADER_LENGTH, frame, offset, length);
        filled = end;
        return true;
    }

    public boolean isHalfFull() {
        return filled > maxBytes / 2;
    }

    public boolean isEmpty() {
        return filling == null && reading == null;
    }

    /** @return how many frames were delivered */
    public <H> int poll(H handler, int limit, Delivery<H> delivery) {
        int count = 0;
        for (; count < limit && !isEmpty(); count++) {
            if (reading == null) {
                reading = filling;
                readAt = 0;
                readEnd = filled;
                filling = null;
                filled = 0;
            }
            UnsafeBuffer buffer = Objects.requireNonNull(reading);
            int length = buffer.getInt(readAt);
            delivery.deliver(handler, this, buffer, readAt + HEADER_LENGTH, length);
            readAt += BitUtil.align(HEADER_LENGTH + length, Long.BYTES);
            if (readAt == readEnd) {
                reading = null;
                pool.give(buffer);
            }
        }
        return count;
    }

    /** Of the frame that is being delivered. */
    public int kind() {
        return Objects.requireNonNull(reading).getInt(readAt + KIND_OFFSET);
    }

    /** Of the frame that is being delivered. */
    public long link() {
        return Objects.requireNonNull(reading).getLong(readAt + LINK_OFFSET);
    }

    /** Drops the frames that are not being read. Their buffer is left to the garbage collector, because the pool's thread may have ended. */
    public void discard() {
        filling = null;
        filled = 0;
    }
}
