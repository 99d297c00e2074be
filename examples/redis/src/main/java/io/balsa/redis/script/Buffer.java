package io.balsa.redis.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;

/** A string that a library function builds. It is charged before it grows. */
final class Buffer extends HeapObject {
    private final Budget budget;
    private byte[] bytes = new byte[32];
    private int length;

    Buffer(Budget budget) {
        this.budget = budget;
    }

    int length() {
        return length;
    }

    Buffer add(int oneByte) {
        ensure(1);
        bytes[length++] = (byte) oneByte;
        return this;
    }

    Buffer add(String text) {
        return add(text.getBytes(ISO_8859_1));
    }

    Buffer add(byte[] source) {
        return add(source, 0, source.length);
    }

    Buffer add(byte[] source, int offset, int count) {
        ensure(count);
        System.arraycopy(source, offset, bytes, length, count);
        length += count;
        return this;
    }

    /** Ends its use. The string takes the buffer's charge over. */
    Bytes finish() {
        budget.charge(Bytes.OVERHEAD);
        Bytes result = new Bytes(length == bytes.length ? bytes : Arrays.copyOf(bytes, length));
        bytes = Bytes.EMPTY.array;
        length = 0;
        return result;
    }

    private void ensure(int more) {
        budget.charge(more);
        long needed = (long) length + more;
        if (needed > bytes.length) {
            int grown = (int) Math.min(Budget.LONGEST_STRING, bytes.length * 3L / 2);
            bytes = Arrays.copyOf(bytes, Math.max(Budget.stringLength(needed), grown));
        }
    }

    @Override
    long size() {
        return length;
    }
}
