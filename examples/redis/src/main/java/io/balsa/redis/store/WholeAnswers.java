package io.balsa.redis.store;

import io.balsa.api.ResultWriter;
import java.nio.ByteOrder;
import java.util.BitSet;
import org.agrona.ExpandableArrayBuffer;

/**
 * Gathers the answers to several requests as {@link Result#MANY}, all or none. Whether they fit decides what the store holds, so all replicas
 * have to agree on it: an answer whose length differs between them counts as a short one, and becomes one where there is no room.
 */
final class WholeAnswers extends AnswerBytes {
    private static final int LONGEST_KEPT = 1 << 20;
    /** What the length and the tag of an answer take. */
    private static final int LEAST = Integer.BYTES + 1;

    private final BitSet differing = new BitSet();
    private int limit;
    private int count;
    private int start;
    /** Bytes, as every replica counts them. */
    private long agreed;

    /** @param limit bytes of all answers together */
    void begin(int limit) {
        if (bytes.capacity() > LONGEST_KEPT) {
            bytes = new ExpandableArrayBuffer();
        }
        this.limit = limit;
        bytes.putByte(0, Result.MANY);
        differing.clear();
        count = 0;
        agreed = 1;
        start = 1;
        length = start + Integer.BYTES;
    }

    /** An answer is whole. @param differs whether its length may be another one on another replica */
    void next(boolean differs) {
        if (differs && length > limit) {
            bytes.putByte(start + Integer.BYTES, Result.ANSWER_TOO_LARGE);
            length = start + LEAST;
        }
        differing.set(count++, differs);
        if (differs) {
            agreed += LEAST;
        } else {
            // One that is too long for itself is too long for all.
            boolean isTold = bytes.getByte(start + Integer.BYTES) != Result.ANSWER_TOO_LARGE;
            agreed += isTold ? length - start : limit;
        }
        bytes.putInt(start, length(), ByteOrder.LITTLE_ENDIAN);
        start = length;
        length += Integer.BYTES;
    }

    boolean fit() {
        return agreed <= limit;
    }

    /** @param longest bytes that this node can answer with */
    void writeTo(ResultWriter result, int longest) {
        if (start <= Math.min(limit, longest)) {
            result.putBytes(bytes, 0, start);
        } else if (agreed <= longest) {
            writeShortened(result);
        } else {
            result.putByte(Result.ANSWER_TOO_LARGE);
        }
    }

    private void writeShortened(ResultWriter result) {
        result.putByte(Result.MANY);
        int at = 1;
        for (int i = 0; i < count; i++) {
            int size = Integer.BYTES + bytes.getInt(at, ByteOrder.LITTLE_ENDIAN);
            if (differing.get(i)) {
                result.putByte((byte) 1).putByte((byte) 0).putByte((byte) 0).putByte((byte) 0);
                result.putByte(Result.ANSWER_TOO_LARGE);
            } else {
                result.putBytes(bytes, at, size);
            }
            at += size;
        }
    }

    /** Of the answer that is being written. */
    @Override
    public int length() {
        return length - start - Integer.BYTES;
    }
}
