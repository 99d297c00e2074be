package io.balsa.redis.store;

import io.balsa.api.ResultWriter;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/** Keeps one answer of a store. */
class AnswerBytes implements ResultWriter {
    private static final int INITIAL_LENGTH = 64;

    ExpandableArrayBuffer bytes = new ExpandableArrayBuffer(INITIAL_LENGTH);
    int length;

    void clear() {
        length = 0;
    }

    byte[] toByteArray() {
        byte[] copy = new byte[length];
        bytes.getBytes(0, copy);
        return copy;
    }

    @Override
    public ResultWriter putLong(long value) {
        bytes.putLong(length, value, ByteOrder.LITTLE_ENDIAN);
        length += Long.BYTES;
        return this;
    }

    @Override
    public ResultWriter putByte(byte value) {
        bytes.putByte(length++, value);
        return this;
    }

    @Override
    public ResultWriter putBytes(DirectBuffer source, int offset, int count) {
        bytes.putBytes(length, source, offset, count);
        length += count;
        return this;
    }

    @Override
    public ResultWriter putBytes(byte[] source, int offset, int count) {
        bytes.putBytes(length, source, offset, count);
        length += count;
        return this;
    }

    @Override
    public int length() {
        return length;
    }
}
