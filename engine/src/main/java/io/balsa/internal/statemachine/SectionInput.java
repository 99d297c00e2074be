package io.balsa.internal.statemachine;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Reads what a {@link SectionOutput} wrote, without holding it all. Each method throws a {@link BufferUnderflowException} at the end, and an
 * {@link UncheckedIOException} if the stream fails.
 */
final class SectionInput {
    /** Run after each retained result. It may drop those that were read so far, because the writer may have had a larger heap. */
    Runnable onResult = () -> {};

    private final InputStream stream;
    private final ByteBuffer number = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);

    /** @param stream whose {@code available} is all that is left */
    SectionInput(InputStream stream) {
        this.stream = stream;
    }

    long getLong() {
        return next(Long.BYTES).getLong(0);
    }

    int getInt() {
        return next(Integer.BYTES).getInt(0);
    }

    char getChar() {
        return next(Character.BYTES).getChar(0);
    }

    byte get() {
        return next(1).get(0);
    }

    private ByteBuffer next(int length) {
        get(number.array(), 0, length);
        return number;
    }

    void get(byte[] into) {
        get(into, 0, into.length);
    }

    void get(byte[] into, int offset, int length) {
        try {
            if (stream.readNBytes(into, offset, length) < length) {
                throw new BufferUnderflowException();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** At most {@link Integer#MAX_VALUE}. */
    int remaining() {
        try {
            return stream.available();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean hasRemaining() {
        return remaining() > 0;
    }
}
