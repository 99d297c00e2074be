package io.balsa.internal.wire;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The results of commands with consecutive indexes, as they are retained for retries and sent. Each of several results has its length before
 * it; a single result stands alone. A flyweight; loop thread.
 */
public final class ResultBlock {
    /** Bytes before each of several results. */
    public static final int PREFIX_LENGTH = Integer.BYTES;

    private static final DirectBuffer NOTHING = new UnsafeBuffer(0, 0);

    private DirectBuffer buffer = NOTHING;
    private int offset;
    private int length;
    private int count;
    private long index;
    private long term;
    private boolean isContinuation;

    /** Where the first of these commands is in the log, and whether earlier blocks answered a part of the same batch. */
    public ResultBlock at(long index, long term, boolean isContinuation) {
        this.index = index;
        this.term = term;
        this.isContinuation = isContinuation;
        return this;
    }

    /** One result, without a length before it. */
    public ResultBlock single(DirectBuffer result, int offset, int length) {
        return set(result, offset, length, 1);
    }

    /** So many results, each with its length before it. */
    public ResultBlock prefixed(DirectBuffer results, int offset, int length, int count) {
        return count == 1
                ? single(results, offset + PREFIX_LENGTH, length - PREFIX_LENGTH)
                : set(results, offset, length, count);
    }

    /** Lets go of the buffer, so that the garbage collector can have it. */
    public void clear() {
        set(NOTHING, 0, 0, 0);
    }

    private ResultBlock set(DirectBuffer results, int offset, int length, int count) {
        if (buffer != results) {
            buffer = results;
        }
        this.offset = offset;
        this.length = length;
        this.count = count;
        return this;
    }

    /** How many results with a length before each these bytes are; 0 when the lengths do not add up. */
    public static int count(DirectBuffer results, int offset, int length) {
        int end = offset + length;
        int at = offset;
        int count = 0;
        for (; end - at >= PREFIX_LENGTH; count++) {
            int resultLength = results.getInt(at, LITTLE_ENDIAN);
            at += PREFIX_LENGTH;
            if (resultLength < 0 || resultLength > end - at) {
                return 0;
            }
            at += resultLength;
        }
        return at == end ? count : 0;
    }

    /** Becomes the first results of another block: at least one, at most {@code maxCount}, and more only within {@code maxBytes}. */
    public ResultBlock firstOf(ResultBlock whole, int maxCount, int maxBytes) {
        at(whole.index, whole.term, whole.isContinuation);
        if (whole.count == 1 || (whole.count <= maxCount && whole.length <= maxBytes)) {
            return set(whole.buffer, whole.offset, whole.length, whole.count);
        }
        int end = whole.after(whole.offset);
        int taken = 1;
        for (; taken < Math.min(maxCount, whole.count) && whole.after(end) - whole.offset <= maxBytes; taken++) {
            end = whole.after(end);
        }
        return prefixed(whole.buffer, whole.offset, end - whole.offset, taken);
    }

    /** Drops so many results from the beginning, which may be all. */
    public ResultBlock skip(int results) {
        if (results == count) {
            count = 0;
        } else if (results > 0) {
            int from = offset;
            for (int i = 0; i < results; i++) {
                from = after(from);
            }
            prefixed(buffer, from, offset + length - from, count - results);
            at(index + results, term, true);
        }
        return this;
    }

    private int after(int prefixOffset) {
        return prefixOffset + PREFIX_LENGTH + buffer.getInt(prefixOffset, LITTLE_ENDIAN);
    }

    public DirectBuffer buffer() {
        return buffer;
    }

    public int offset() {
        return offset;
    }

    /** Of the block, with the lengths in it. */
    public int length() {
        return length;
    }

    public int count() {
        return count;
    }

    public long index() {
        return index;
    }

    public long term() {
        return term;
    }

    public boolean isContinuation() {
        return isContinuation;
    }
}
