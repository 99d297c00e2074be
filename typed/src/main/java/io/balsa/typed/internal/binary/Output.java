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
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** Receives the bytes of one value. */
abstract sealed class Output {
    final Purpose purpose;
    private int depth;

    private Output(Purpose purpose) {
        this.purpose = purpose;
    }

    /** Appends the lowest 1 to 8 bytes of a number. */
    abstract void putLowBytes(long bits, int count);

    abstract void putRaw(byte[] bytes);

    /** Refuses what could not be read back, including a collection that contains itself. */
    final void enter() {
        Limits.STORED.checkDepth(++depth);
    }

    final void leave() {
        depth--;
    }

    final void putByte(int value) {
        putLowBytes(value, 1);
    }

    final void putInt(int value) {
        putLowBytes(value, Integer.BYTES);
    }

    final void putLong(long value) {
        putLowBytes(value, Long.BYTES);
    }

    final void putInteger(long value) {
        putHead(value < 0 ? Tags.NEGATIVE : Tags.POSITIVE, value < 0 ? ~value : value);
    }

    final void putBytes(int kind, byte[] bytes) {
        putHead(kind, bytes.length);
        putRaw(bytes);
    }

    final void putHead(int kind, long number) {
        int count = number < Tags.INLINE ? 0 : Long.BYTES - Long.numberOfLeadingZeros(number) / Byte.SIZE;
        int tag = kind | (count == 0 ? (int) number : Tags.INLINE + count - 1);
        if (count < Long.BYTES) {
            putLowBytes(tag | number << Byte.SIZE, 1 + count);
        } else {
            putByte(tag);
            putLong(number);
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
        void putLowBytes(long bits, int count) {
            int done = 0;
            for (; count - done >= Integer.BYTES; done += Integer.BYTES) {
                result.putInt((int) (bits >>> (Byte.SIZE * done)));
            }
            for (; done < count; done++) {
                result.putByte((byte) (bits >>> (Byte.SIZE * done)));
            }
        }

        @Override
        void putRaw(byte[] bytes) {
            result.putBytes(bytes);
        }
    }

    /** Writes into an array, which is drained to a stream when it is full, or grows if there is none. */
    static final class Buffered extends Output {
        private static final VarHandle LONG =
                MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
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
        void putLowBytes(long bits, int count) {
            reserve(Long.BYTES);
            LONG.set(array, length, bits);
            length += count;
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

        /** Discards what was written. */
        void clear() {
            length = 0;
            ((Output) this).depth = 0;
        }

        void exposeTo(DirectBuffer view) {
            view.wrap(array, 0, length);
        }

        byte[] toArray() {
            return Arrays.copyOf(array, length);
        }
    }
}
