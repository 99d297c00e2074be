package io.balsa.internal.statemachine;

import io.balsa.api.ResultWriter;
import io.balsa.internal.platform.BufferPool;
import io.balsa.internal.wire.Guards;
import java.nio.ByteOrder;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** One result, or several with a length before each; grows to the longest there was. Loop thread. */
public final class ResultBuffer implements ResultWriter {
    private static final int INITIAL_LENGTH = 256;

    /** Longest that an array can be everywhere. */
    private static final int MOST = Integer.MAX_VALUE - 8;

    private final int maxLength;
    private final BufferPool pool;
    private final UnsafeBuffer bytes = BufferPool.emptyBuffer();
    private int limit;
    /** Of the result that is being written. */
    private int start;

    private int end;
    /** Whether the last result may differ between replicas. */
    private boolean isExcluded;

    private boolean hasCause;

    public ResultBuffer(int maxLength) {
        this(maxLength, BufferPool.NONE);
    }

    public ResultBuffer(int maxLength, BufferPool pool) {
        this.maxLength = maxLength;
        this.limit = maxLength;
        this.pool = pool;
    }

    /** Begins the next result. */
    public ResultBuffer reset() {
        start = 0;
        end = 0;
        isExcluded = false;
        hasCause = false;
        limit = maxLength;
        return this;
    }

    /** Forgets the results, and returns their memory to the pool. */
    public void releaseBuffers() {
        reset();
        pool.release(bytes);
    }

    /** Begins one more result, behind room for its length. */
    ResultBuffer beginPrefixed() {
        if (bytes.capacity() - end < Integer.BYTES) {
            grow(end + Integer.BYTES);
        }
        end += Integer.BYTES;
        start = end;
        return this;
    }

    /** Ends the result that {@link #beginPrefixed} began. */
    void endPrefixed() {
        bytes.putInt(start - Integer.BYTES, end - start, ByteOrder.LITTLE_ENDIAN);
        if (Guards.comparedLength(bytes, start, length()) < length() && !isExcluded) {
            hasCause = true;
            isExcluded = true;
        }
    }

    /** Whether the last result is excluded only because it is a rejection with a cause. */
    boolean endsWithCause() {
        return hasCause;
    }

    /** Bytes of all results since {@link #reset}. */
    public int end() {
        return end;
    }

    @Override
    public void excludeFromComparison() {
        isExcluded = true;
    }

    /** Whether the last result is not compared. Then no other may follow it before {@link #reset}. */
    public boolean endsExcluded() {
        return isExcluded;
    }

    boolean endsWithRejection() {
        return Guards.isRejection(bytes, start, length());
    }

    /** As {@link #end}, without an excluded result and its length. */
    int comparedEnd() {
        return isExcluded ? start - Integer.BYTES : end;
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
    public ResultWriter putInt(int value) {
        bytes.putInt(reserve(Integer.BYTES), value, ByteOrder.LITTLE_ENDIAN);
        return this;
    }

    @Override
    public ResultWriter putShort(short value) {
        bytes.putShort(reserve(Short.BYTES), value, ByteOrder.LITTLE_ENDIAN);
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
        return end - start;
    }

    private int reserve(int count) {
        int from = end;
        if (count > limit - length() || count > MOST - from) {
            throw new ResultTooLongException(maxLength);
        }
        if (from + count > bytes.capacity()) {
            grow(from + count);
        }
        end = from + count;
        return from;
    }

    private void grow(int needed) {
        pool.grow(bytes, Math.max(needed, INITIAL_LENGTH), end);
    }

    /** A result is longer than the limit. */
    public static final class ResultTooLongException extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        ResultTooLongException(int maxLength) {
            super("the result is longer than balsa.limits.max-result-length = " + maxLength);
        }
    }
}
