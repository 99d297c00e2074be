package io.balsa.typed.internal.binary;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.balsa.typed.internal.schema.Limits;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads one value in place from a buffer, or through a window from a stream. Malformed bytes throw {@link IllegalArgumentException}, and a
 * failure of the stream {@link UncheckedIOException}. No length in the bytes is trusted: memory is allocated only for bytes that exist.
 */
final class Input {
    private static final int WINDOW_LENGTH = 8192;

    /** Bounds the recursion of readers that cannot tell an optional, which is not a level of nesting, from a list. */
    static final Limits UNTYPED = new Limits(3 * Limits.STORED.maxDepth(), Integer.MAX_VALUE);

    final Purpose purpose;
    final Limits limits;

    private final DirectBuffer buffer;
    private @Nullable InputStream stream;
    private int position;
    private int end;
    private int depth;

    Input(DirectBuffer buffer, int offset, int length, Purpose purpose, Limits limits) {
        this.buffer = buffer;
        this.position = Objects.checkFromIndexSize(offset, length, buffer.capacity());
        this.end = offset + length;
        this.purpose = purpose;
        this.limits = limits;
    }

    /** Reads a state. */
    Input(InputStream stream) {
        this(new UnsafeBuffer(new byte[WINDOW_LENGTH]), 0, 0, Purpose.STATE, Limits.STORED);
        this.stream = stream;
    }

    static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }

    boolean isRequest() {
        return purpose == Purpose.REQUEST;
    }

    void enter() {
        limits.checkDepth(++depth);
    }

    void leave() {
        depth--;
    }

    int peek() {
        need(1);
        return buffer.getByte(position) & 0xFF;
    }

    int readByte() {
        int value = peek();
        position++;
        return value;
    }

    /** Consumes the next byte if it is this tag. */
    boolean take(int tag) {
        if (peek() != tag) {
            return false;
        }
        position++;
        return true;
    }

    void expect(int tag) {
        require(take(tag), "a value has the wrong type");
    }

    void expectEnd() {
        require(position == end && !refill(1), "bytes follow the value");
    }

    int peekInt() {
        need(Integer.BYTES);
        return buffer.getInt(position, LITTLE_ENDIAN);
    }

    int readInt() {
        int value = peekInt();
        position += Integer.BYTES;
        return value;
    }

    /** Consumes the next four bytes if they are this key. */
    boolean takeKey(int key) {
        if ((end - position < Integer.BYTES && !refill(Integer.BYTES))
                || buffer.getInt(position, LITTLE_ENDIAN) != key) {
            return false;
        }
        position += Integer.BYTES;
        return true;
    }

    long readLong() {
        return Integer.toUnsignedLong(readInt()) | (long) readInt() << Integer.SIZE;
    }

    long readInteger() {
        int tag = readByte();
        require(tag < Tags.BYTES, "a value is not an integer");
        long number = numberOf(tag);
        return tag < Tags.NEGATIVE ? number : ~number;
    }

    long readInteger(long min, long max) {
        long value = readInteger();
        require(value >= min && value <= max, "an integer is out of range");
        return value;
    }

    /** The number of bytes or items of a value of this kind. */
    int readLength(int kind) {
        int tag = readByte();
        require((tag & Tags.KIND_MASK) == kind, "a value has the wrong type");
        long length = numberOf(tag);
        require(length <= (stream == null ? end - position : Integer.MAX_VALUE), "a length exceeds the bytes");
        return (int) length;
    }

    private long numberOf(int tag) {
        int small = tag & ~Tags.KIND_MASK;
        if (small < Tags.INLINE) {
            return small;
        }
        int count = small - Tags.INLINE + 1;
        long number = readLowBytes(count);
        require(
                number >= Tags.INLINE && number >>> (Byte.SIZE * (count - 1)) != 0,
                "a number is not in its shortest form");
        return number;
    }

    private long readLowBytes(int count) {
        need(count);
        position += count;
        if (position >= Long.BYTES) {
            // One load that ends at the number's last byte; the shift drops what precedes the number.
            return buffer.getLong(position - Long.BYTES, LITTLE_ENDIAN) >>> (Byte.SIZE * (Long.BYTES - count));
        }
        long number = 0;
        for (int i = 1; i <= count; i++) {
            number = number << Byte.SIZE | (buffer.getByte(position - i) & 0xFF);
        }
        return number;
    }

    byte[] readBytes(int kind) {
        int length = readLength(kind);
        byte[] bytes = new byte[Math.min(length, end - position)];
        buffer.getBytes(position, bytes);
        position += bytes.length;
        return bytes.length == length ? bytes : readRest(bytes, length);
    }

    private byte[] readRest(byte[] start, int length) {
        byte[] bytes = start;
        for (int filled = start.length; filled < length; ) {
            need(1);
            if (filled == bytes.length) {
                bytes = Arrays.copyOf(bytes, (int) Math.min(length, 2L * filled + WINDOW_LENGTH));
            }
            int count = Math.min(bytes.length - filled, end - position);
            buffer.getBytes(position, bytes, filled, count);
            position += count;
            filled += count;
        }
        return bytes;
    }

    /** Passes over a value of any type. */
    void skip() {
        skip(depth);
    }

    private void skip(int level) {
        UNTYPED.checkDepth(level);
        int kind = peek() & Tags.KIND_MASK;
        switch (kind) {
            case Tags.POSITIVE, Tags.NEGATIVE -> readInteger();
            case Tags.BYTES, Tags.TEXT -> readBytes(kind);
            case Tags.LIST -> {
                for (int left = readLength(kind); left > 0; left--) {
                    skip(level + 1);
                }
            }
            default -> skipTagged(level);
        }
    }

    private void skipTagged(int level) {
        switch (readByte()) {
            case Tags.RECORD -> {
                while (!take(Tags.END)) {
                    readInt();
                    skip(level + 1);
                }
            }
            case Tags.VARIANT -> {
                readInt();
                skip(level + 1);
            }
            case Tags.CONSTANT, Tags.FLOAT -> readInt();
            case Tags.DOUBLE -> readLong();
            case Tags.NULL, Tags.FALSE, Tags.TRUE -> {}
            default -> throw new IllegalArgumentException("a value has an unknown tag");
        }
    }

    /** Meaningless for a stream. */
    int position() {
        return position;
    }

    /** Whether the value at {@code first} sorts before the one just read, at {@code second}. No value is a prefix of another. */
    boolean precedes(int first, int second) {
        for (int i = 0; second + i < position; i++) {
            int order = Byte.compareUnsigned(buffer.getByte(first + i), buffer.getByte(second + i));
            if (order != 0) {
                return order < 0;
            }
        }
        return false;
    }

    private void need(int count) {
        require(end - position >= count || refill(count), "the bytes end inside a value");
    }

    private boolean refill(int count) {
        if (stream == null) {
            return false;
        }
        byte[] window = buffer.byteArray();
        end -= position;
        System.arraycopy(window, position, window, 0, end);
        position = 0;
        try {
            end += stream.readNBytes(window, end, window.length - end);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return end >= count;
    }
}
