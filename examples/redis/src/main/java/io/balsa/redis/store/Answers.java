package io.balsa.redis.store;

import io.balsa.api.ResultWriter;
import java.nio.ByteOrder;
import org.agrona.ExpandableArrayBuffer;

/** Gathers the answers to several requests as {@link Result#MANY}. One that does not fit is left out, and the others are told. */
final class Answers extends AnswerBytes {
    private static final int LONGEST_KEPT = 1 << 20;
    /** What a short answer takes: a number, or a word. */
    private static final int SHORT = Integer.BYTES + 1 + Long.BYTES;

    private final int limit;
    private int start;
    private int left;

    /** @param limit bytes of all answers together */
    Answers(int limit) {
        this.limit = limit;
    }

    /** So many answers come. */
    void begin(int count) {
        if (bytes.capacity() > LONGEST_KEPT) {
            bytes = new ExpandableArrayBuffer();
        }
        bytes.putByte(0, Result.MANY);
        left = count;
        start = 1;
        length = start + Integer.BYTES;
    }

    /** An answer is whole. The short ones among those that follow must find room. */
    void next() {
        left--;
        if (length > limit - (long) left * SHORT) {
            bytes.putByte(start + Integer.BYTES, Result.ANSWER_TOO_LARGE);
            length = start + Integer.BYTES + 1;
        }
        bytes.putInt(start, length - start - Integer.BYTES, ByteOrder.LITTLE_ENDIAN);
        start = length;
        length += Integer.BYTES;
    }

    void writeTo(ResultWriter result) {
        if (start > limit) {
            result.putByte(Result.ANSWER_TOO_LARGE);
        } else {
            result.putBytes(bytes, 0, start);
        }
    }

    /** Of the answer that is being written. */
    @Override
    public int length() {
        return length - start - Integer.BYTES;
    }
}
