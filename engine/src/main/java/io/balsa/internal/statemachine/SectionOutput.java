package io.balsa.internal.statemachine;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * A section of a snapshot, between the loop that captures it and the thread that writes it. Small fields are copied. Whatever is long is only
 * referred to, so that a snapshot needs no second copy of it in the heap. Numbers are little-endian.
 */
final class SectionOutput {
    private static final int FIRST_CHUNK = 256;
    private static final int LONGEST_CHUNK = 64 * 1024;

    /** Writes bytes that no longer change. A thread that may wait. */
    interface Part {
        void writeTo(OutputStream out) throws IOException;
    }

    private final List<Part> parts = new ArrayList<>();
    private ByteBuffer chunk = ByteBuffer.allocate(0);

    /** Where the bytes of the chunk begin that belong to no part yet. */
    private int start;

    SectionOutput putLong(long value) {
        withRoom(Long.BYTES).putLong(value);
        return this;
    }

    SectionOutput putInt(int value) {
        withRoom(Integer.BYTES).putInt(value);
        return this;
    }

    SectionOutput put(byte value) {
        withRoom(1).put(value);
        return this;
    }

    /** The array must not change afterwards. */
    SectionOutput put(byte[] bytes) {
        if (bytes.length > FIRST_CHUNK) {
            return put(out -> out.write(bytes));
        }
        withRoom(bytes.length).put(bytes);
        return this;
    }

    SectionOutput put(Part part) {
        endPart();
        parts.add(part);
        return this;
    }

    private ByteBuffer withRoom(int length) {
        if (chunk.remaining() < length) {
            endPart();
            chunk = ByteBuffer.allocate(Math.clamp(2L * chunk.capacity(), FIRST_CHUNK, LONGEST_CHUNK))
                    .order(ByteOrder.LITTLE_ENDIAN);
            start = 0;
        }
        return chunk;
    }

    private void endPart() {
        byte[] bytes = chunk.array();
        int from = start;
        int length = chunk.position() - start;
        if (length > 0) {
            parts.add(out -> out.write(bytes, from, length));
            start += length;
        }
    }

    boolean isEmpty() {
        return parts.isEmpty() && chunk.position() == 0;
    }

    void writeTo(OutputStream out) throws IOException {
        for (Part part : parts) {
            part.writeTo(out);
        }
        out.write(chunk.array(), start, chunk.position() - start);
    }
}
