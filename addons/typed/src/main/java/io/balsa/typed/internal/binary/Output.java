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

    /** Appends a string if it is short and all ASCII, and there is a faster way than through an array. */
    boolean tryPutAscii(String text) {
        return false;
    }

    /** Precedes any call of a collection, map or big number, whose class may be the application's. */
    void beforeCalling(Object value) {}

    /** Refuses what could not be read back, including a collection that contains itself. */
    final void enter() {
        Limits.STORED.checkDepth(++depth);
    }

    /** Before another value, because a failure leaves its depth behind. */
    final void resetDepth() {
        depth = 0;
    }

    final int depth() {
        return depth;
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
        Buffered aside = aside();
        coder.writeNullable(value, aside);
        return aside.toArray();
    }

    /** Receives values as if they were at this place. */
    final Buffered aside() {
        Buffered aside = new Buffered(purpose, null);
        ((Output) aside).depth = depth;
        return aside;
    }

    /** Writes directly into the engine's block of results. */
    static final class ToResult extends Output {
        final ResultWriter result;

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

    /** Expected whenever lengths vary, so it has no stack trace. */
    private static final class NoRoomException extends RuntimeException {
        private static final long serialVersionUID = 1;

        NoRoomException() {
            super(null, null, false, false);
        }
    }

    /** Writes into an array, which is drained to a stream when it is full, or grows if there is none and it is not borrowed. */
    static final class Buffered extends Output {
        private static final VarHandle LONG =
                MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
        private static final int INITIAL_LENGTH = 64;
        private static final int WINDOW_LENGTH = 8192;
        /** For longer strings, the JDK's vectorized conversion makes up for its array. */
        private static final int MAX_ASCII_LENGTH = 64;

        /** Whether a large table may be written as its pages, which are not canonical. */
        boolean allowsPages;

        private final @Nullable OutputStream stream;
        private byte[] array;
        private int length;
        private int limit;
        private boolean isBorrowed;

        Buffered(Purpose purpose, @Nullable OutputStream stream) {
            super(purpose);
            this.stream = stream;
            this.array = new byte[stream == null ? INITIAL_LENGTH : WINDOW_LENGTH];
            this.limit = array.length;
        }

        /** Writes into a part of a borrowed array, and throws {@link NoRoomException} within 8 bytes of its limit. */
        Buffered(Purpose purpose, byte[] target, int offset, int limit) {
            super(purpose);
            this.stream = null;
            this.array = target;
            this.length = offset;
            this.limit = limit;
            this.isBorrowed = true;
        }

        byte[] array() {
            return array;
        }

        /** Without a stream: drops bytes, or adds some for the caller to fill. */
        void setLength(int newLength) {
            reserve(newLength - length);
            length = newLength;
        }

        int position() {
            return length;
        }

        @Override
        void beforeCalling(Object value) {
            if (isBorrowed) {
                PlainData.require(value);
            }
        }

        @Override
        boolean tryPutAscii(String text) {
            int count = text.length();
            if (count > MAX_ASCII_LENGTH) {
                if (isBorrowed) {
                    reserve(count); // before the time is spent on converting it
                }
                return false;
            }
            reserve(Long.BYTES + count);
            int start = length;
            putHead(Tags.TEXT, count);
            length = copyAscii(text, array, length) ? length + count : start;
            return length > start;
        }

        private static boolean copyAscii(String text, byte[] target, int offset) {
            int bits = 0;
            for (int i = 0; i < text.length(); i++) {
                char next = text.charAt(i);
                bits |= next;
                target[offset + i] = (byte) next;
            }
            return bits <= Byte.MAX_VALUE;
        }

        @Override
        void putLowBytes(long bits, int count) {
            reserve(Long.BYTES);
            LONG.set(array, length, bits);
            length += count;
        }

        @Override
        void putRaw(byte[] bytes) {
            putRaw(bytes, 0, bytes.length);
        }

        void putRaw(byte[] bytes, int from, int to) {
            for (int done = from; done < to; ) {
                reserve(to - done);
                int count = Math.min(to - done, limit - length);
                System.arraycopy(bytes, done, array, length, count);
                length += count;
                done += count;
            }
        }

        private void reserve(int count) {
            if (limit - length < count) {
                makeRoom(count);
            }
        }

        private void makeRoom(int count) {
            if (isBorrowed) {
                throw new NoRoomException();
            }
            if (stream == null) {
                array = Arrays.copyOf(array, Math.max(Math.addExact(length, count), 2 * array.length));
                limit = array.length;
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
            resetDepth();
        }

        void exposeTo(DirectBuffer view) {
            view.wrap(array, 0, length);
        }

        byte[] toArray() {
            return Arrays.copyOf(array, length);
        }
    }
}
