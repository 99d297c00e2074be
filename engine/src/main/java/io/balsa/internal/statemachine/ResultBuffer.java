package io.balsa.internal.statemachine;

import io.balsa.api.ResultWriter;
import java.nio.ByteOrder;
import java.util.Objects;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The result of one command or query at a time; grows to the longest there was. Loop thread. */
public final class ResultBuffer implements ResultWriter {
    private static final int INITIAL_LENGTH = 256;

    /** Longest that an array can be everywhere. */
    private static final int MOST = Integer.MAX_VALUE - 8;

    private final int maxLength;
    private final UnsafeBuffer bytes;
    private int limit;
    private int length;

    public ResultBuffer(int maxLength) {
        this.maxLength = maxLength;
        this.limit = maxLength;
        this.bytes = new UnsafeBuffer(new byte[Math.min(INITIAL_LENGTH, maxLength)]);
    }

    /** Begins the next result. */
    public ResultBuffer reset() {
        length = 0;
        limit = maxLength;
        return this;
    }

    /**
     * Until the next {@link #reset}: for a result that was within the limit when its command was applied. A header before it, or a limit that was
     * lowered later, must not stop a replica.
     */
    ResultBuffer withoutLimit() {
        limit = MOST;
        return this;
    }

    public DirectBuffer bytes() {
        return bytes;
    }

    @Override
    public ResultWriter putLong(long value) {
        bytes.putLong(reserve(Long.BYTES), value, ByteOrder.LITTLE_ENDIAN);
        return this;
    }

    @Override
    public ResultWriter putByte(byte value) {
        bytes.putByte(reserve(1), value);
        return this;
    }

    @Override
    public ResultWriter putBytes(DirectBuffer source, int offset, int count) {
        Objects.checkFromIndexSize(offset, count, source.capacity());
        bytes.putBytes(reserve(count), source, offset, count);
        return this;
    }

    @Override
    public ResultWriter putBytes(byte[] source, int offset, int count) {
        Objects.checkFromIndexSize(offset, count, source.length);
        bytes.putBytes(reserve(count), source, offset, count);
        return this;
    }

    @Override
    public int length() {
        return length;
    }

    private int reserve(int count) {
        int from = length;
        if (count > limit - from) {
            throw new ResultTooLongException(maxLength);
        }
        length = from + count;
        if (length > bytes.capacity()) {
            grow(from);
        }
        return from;
    }

    private void grow(int used) {
        // The next power of two may be beyond what an int holds.
        int roomy = Math.min(limit, BitUtil.findNextPositivePowerOfTwo(length));
        byte[] larger = new byte[Math.max(length, roomy)];
        bytes.getBytes(0, larger, 0, used);
        bytes.wrap(larger);
    }

    /** A result is longer than the limit. */
    public static final class ResultTooLongException extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        ResultTooLongException(int maxLength) {
            super("the result is longer than balsa.limits.max-result-length = " + maxLength);
        }
    }
}
