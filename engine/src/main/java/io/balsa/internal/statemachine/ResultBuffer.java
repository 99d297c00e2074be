package io.balsa.internal.statemachine;

import io.balsa.api.ResultWriter;
import io.balsa.internal.platform.BufferPool;
import io.balsa.internal.wire.Guards;
import java.nio.ByteOrder;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One result, or several with a length before each; grows to the longest there was. The result of a query throws at the limit. That of a command
 * never does: once it is too long to be sent or retained, only its head, its length and its checksum are kept. Loop thread.
 */
public final class ResultBuffer implements ResultWriter {
    private static final int INITIAL_LENGTH = 256;

    /** Longest that an array can be everywhere. */
    private static final int MOST = Integer.MAX_VALUE - 8;

    /** Bytes that stay of a result that is cut: enough to recognize a rejection. */
    private static final int HEAD_LENGTH = 64;

    private static final int CHUNK_LENGTH = 64 * 1024;
    private static final int LONGEST_KEPT = 32 * 1024;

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

    /** Whether the results are those of commands. */
    private boolean isPrefixed;
    /** Of the last result, after its head. */
    private long cutBytes;
    /** Of the last result, up to where it was last cut; null unless it was. */
    private @Nullable CRC32C cutChecksum;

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
        isPrefixed = false;
        cutBytes = 0;
        cutChecksum = null;
        limit = maxLength;
        return this;
    }

    /** Forgets the results, and returns their memory to the pool. */
    public void releaseBuffers() {
        reset();
        pool.release(bytes);
    }

    /** Between turns: returns long memory to the pool of a host, where each of many groups would otherwise keep its own. */
    public void trim() {
        if (bytes.capacity() > LONGEST_KEPT && pool.isElastic()) {
            releaseBuffers();
        }
    }

    /** As {@link #reset}, for the results of commands. */
    void resetForCommands() {
        reset();
        isPrefixed = true;
        limit = Math.max(maxLength, ResultLimit.RETAINED_BYTES);
    }

    /** Begins one more result, behind room for its length. None may follow one that {@link #endsTooLong}. */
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
        if (isCut()) {
            cut();
        }
        bytes.putInt(start - Integer.BYTES, length(), ByteOrder.LITTLE_ENDIAN);
        if (Guards.comparedLength(bytes, start, storedLength()) < storedLength() && !isExcluded) {
            hasCause = true;
            isExcluded = true;
        }
    }

    int maxLength() {
        return maxLength;
    }

    /** Whether the last result is longer than the limit. */
    boolean endsTooLong() {
        return fullLength() > maxLength;
    }

    /** Whether only a part of the last result is in the buffer. */
    public boolean isCut() {
        return cutChecksum != null;
    }

    /** The CRC32C of the whole last result, which {@link #isCut} and has ended. */
    int cutChecksum() {
        return (int) Objects.requireNonNull(cutChecksum).getValue();
    }

    /** Of the last result. */
    public long fullLength() {
        return storedLength() + cutBytes;
    }

    int storedLength() {
        return end - start;
    }

    /** Puts other bytes in place of the last result, which has ended. */
    void replaceLast(byte[] substitute) {
        discardWritten();
        putBytes(substitute);
        bytes.putInt(start - Integer.BYTES, substitute.length, ByteOrder.LITTLE_ENDIAN);
    }

    @Override
    public boolean discardWritten() {
        truncate(0);
        cutBytes = 0;
        cutChecksum = null;
        return true;
    }

    /** Keeps so many bytes of the last result. */
    ResultBuffer truncate(int length) {
        end = start + length;
        return this;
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
        return Guards.isRejection(bytes, start, storedLength());
    }

    /** As {@link #end}, without an excluded result and its length. */
    int comparedEnd() {
        return isExcluded ? start - Integer.BYTES : end;
    }

    /**
     * Until the next {@link #reset}: for the engine's own answers, which may hold a retained result of any length.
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
        if (isPrefixed && count > limit - storedLength()) {
            putInChunks(source, offset, count);
        } else {
            bytes.putBytes(reserve(count), source, offset, count);
        }
        return this;
    }

    @Override
    public ResultWriter putBytes(byte[] source, int offset, int count) {
        Objects.checkFromIndexSize(offset, count, source.length);
        if (isPrefixed && count > limit - storedLength()) {
            putInChunks(new UnsafeBuffer(source), offset, count);
        } else {
            bytes.putBytes(reserve(count), source, offset, count);
        }
        return this;
    }

    private void putInChunks(DirectBuffer source, int offset, int count) {
        for (int done = 0; done < count; ) {
            int length = Math.min(count - done, CHUNK_LENGTH);
            bytes.putBytes(reserve(length), source, offset + done, length);
            done += length;
            if (storedLength() > HEAD_LENGTH) {
                cut();
            }
        }
    }

    /** Moves all but the head of the last result into its checksum. */
    private void cut() {
        int from = cutChecksum == null ? start : start + HEAD_LENGTH;
        cutChecksum = cutChecksum == null ? new CRC32C() : cutChecksum;
        cutChecksum.update(Objects.requireNonNull(bytes.byteArray()), from, end - from);
        cutBytes += storedLength() - HEAD_LENGTH;
        truncate(HEAD_LENGTH);
    }

    @Override
    public int length() {
        return (int) Math.min(fullLength(), Integer.MAX_VALUE);
    }

    private int reserve(int count) {
        if (count > limit - storedLength() || count > MOST - end) {
            if (!isPrefixed) {
                throw new ResultTooLongException(maxLength);
            }
            cut();
        }
        int from = end;
        if (from + count > bytes.capacity()) {
            grow(from + count);
        }
        end = from + count;
        return from;
    }

    private void grow(int needed) {
        pool.grow(bytes, Math.max(needed, INITIAL_LENGTH), end);
    }

    /** The result of a query is longer than the limit. */
    public static final class ResultTooLongException extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        ResultTooLongException(int maxLength) {
            super("the result is longer than balsa.limits.max-result-length = " + maxLength);
        }
    }
}
