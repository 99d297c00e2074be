package io.balsa.typed.internal.binary;

import io.balsa.api.ResultWriter;
import io.balsa.typed.internal.schema.Limits;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Receives the bytes of one value. */
abstract sealed class Output {
    final Purpose purpose;
    private int depth;

    private Output(Purpose purpose) {
        this.purpose = purpose;
    }

    abstract void putByte(int value);

    abstract void putInt(int value);

    abstract void putRaw(byte[] bytes);

    /** Refuses what could not be read back, including a collection that contains itself. */
    final void enter() {
        Limits.STORED.checkDepth(++depth);
    }

    final void leave() {
        depth--;
    }

    final void putLong(long value) {
        putInt((int) value);
        putInt((int) (value >>> Integer.SIZE));
    }

    final void putInteger(long value) {
        putHead(value < 0 ? Tags.NEGATIVE : Tags.POSITIVE, value < 0 ? ~value : value);
    }

    final void putBytes(int kind, byte[] bytes) {
        putHead(kind, bytes.length);
        putRaw(bytes);
    }

    final void putHead(int kind, long number) {
        if (number < Tags.INLINE) {
            putByte(kind | (int) number);
            return;
        }
        int count = Long.BYTES - Long.numberOfLeadingZeros(number) / Byte.SIZE;
        putByte(kind | (Tags.INLINE + count - 1));
        for (int i = 0; i < count; i++) {
            putByte((int) (number >>> (Byte.SIZE * i)));
        }
    }

    /** The bytes that a value would have at this place. */
    final byte[] encodeAside(Coder coder, @Nullable Object value) {
        Buffered aside = new Buffered(purpose, null);
        ((Output) aside).depth = depth;
        coder.writeNullable(value, aside);
        return aside.toArray();
    }

    /** Writes directly into the engine's block of results. */
    static final class ToResult extends Output {
        private final ResultWriter result;

        ToResult(ResultWriter result) {
            super(Purpose.REPLY);
            this.result = result;
        }

        @Override
        void putByte(int value) {
            result.putByte((byte) value);
        }

        @Override
        void putInt(int value) {
            result.putInt(value);
        }

        @Override
        void putRaw(byte[] bytes) {
            result.putBytes(bytes);
        }
    }

    /** Writes into an array, which is drained to a stream when it is full, or grows if there is none. */
    static final class Buffered extends Output {
        private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
        private static final int INITIAL_LENGTH = 64;
        private static final int WINDOW_LENGTH = 8192;

        private final @Nullable OutputStream stream;
        private byte[] array;
        private int length;

        Buffered(Purpose purpose, @Nullable OutputStream stream) {
            super(purpose);
            this.stream = stream;
            this.array = new byte[stream == null ? INITIAL_LENGTH : WINDOW_LENGTH];
        }

        @Override
        void putByte(int value) {
            reserve(1);
            array[length++] = (byte) value;
        }

        @Override
        void putInt(int value) {
            reserve(Integer.BYTES);
            INT.set(array, length, value);
            length += Integer.BYTES;
        }

        @Override
        void putRaw(byte[] bytes) {
            for (int done = 0; done < bytes.length; ) {
                reserve(bytes.length - done);
                int count = Math.min(bytes.length - done, array.length - length);
                System.arraycopy(bytes, done, array, length, count);
                length += count;
                done += count;
            }
        }

        private void reserve(int count) {
            if (array.length - length >= count) {
                return;
            }
            if (stream == null) {
                array = Arrays.copyOf(array, Math.max(Math.addExact(length, count), 2 * array.length));
            } else {
                drain();
            }
        }

        void drain() {
            try {
                Objects.requireNonNull(stream).write(array, 0, length);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            length = 0;
        }

        byte[] toArray() {
            return Arrays.copyOf(array, length);
        }
    }
}
