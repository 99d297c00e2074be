package io.balsa.typed.internal.binary;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.typed.internal.model.OrderMarks;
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
    private static final int TEXT_LENGTH = 64;

    /** Bounds the recursion of readers that cannot tell an optional, which is not a level of nesting, from a list. */
    static final Limits UNTYPED = new Limits(3 * Limits.STORED.maxDepth(), Integer.MAX_VALUE);

    final Purpose purpose;
    final Limits limits;

    /** Of the component of a reply that is being read. */
    OrderMarks marks = OrderMarks.NONE;

    String marksOfNextComponent = "";

    /** Whether a reply must not have unknown components either. */
    boolean mustBeWhole;

    private final DirectBuffer buffer;
    private @Nullable InputStream stream;
    private int position;
    private int end;
    private int depth;

    /** Short strings pass through it. Null until this input is reused, when it begins to pay. */
    private byte @Nullable [] text;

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

    /** Starts over with another value, unless the buffer, purpose or limits differ. */
    @SuppressWarnings("ReferenceEquality")
    boolean tryReuse(DirectBuffer bytes, int offset, int length, Purpose use, Limits within) {
        if (bytes != buffer || use != purpose || within != limits) {
            return false;
        }
        position = Objects.checkFromIndexSize(offset, length, bytes.capacity());
        end = offset + length;
        depth = 0;
        marks = OrderMarks.NONE;
        marksOfNextComponent = "";
        if (text == null) {
            text = new byte[TEXT_LENGTH];
        }
        return true;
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

    int depth() {
        return depth;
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
        if (!take(tag)) {
            throw wrongType(peek(), "a value has the wrong type");
        }
    }

    private static IllegalArgumentException wrongType(int tag, String problem) {
        return new IllegalArgumentException(tag == Tags.NULL ? "a value is null" : problem);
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

    /**
     * Consumes a key and the tag after it, if both are at hand and the tag lies in a range.
     *
     * @return the tag, or -1 if nothing was consumed
     */
    int takeKeyAndTag(int key, int fromTag, int toTag) {
        int at = position;
        if (end - at <= Integer.BYTES || buffer.getInt(at, LITTLE_ENDIAN) != key) {
            return -1;
        }
        int tag = buffer.getByte(at + Integer.BYTES) & 0xFF;
        if (tag < fromTag || tag >= toTag) {
            return -1;
        }
        position = at + Integer.BYTES + 1;
        return tag;
    }

    long readLong() {
        return Integer.toUnsignedLong(readInt()) | (long) readInt() << Integer.SIZE;
    }

    long readInteger() {
        return integerAfter(readByte());
    }

    long integerAfter(int tag) {
        if (tag >= Tags.BYTES) {
            throw wrongType(tag, "a value is not an integer");
        }
        long number = numberOf(tag);
        return tag < Tags.NEGATIVE ? number : ~number;
    }

    long readInteger(long min, long max) {
        return inRange(readInteger(), min, max);
    }

    static long inRange(long value, long min, long max) {
        require(value >= min && value <= max, "an integer is out of range");
        return value;
    }

    /** The number of bytes or items of a value of this kind. */
    int readLength(int kind) {
        return lengthAfter(readByte(), kind);
    }

    private int lengthAfter(int tag, int kind) {
        if ((tag & Tags.KIND_MASK) != kind) {
            throw wrongType(tag, "a value has the wrong type");
        }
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
        return lastBytes(count);
    }

    private long lastBytes(int count) {
        long number = 0;
        for (int i = 1; i <= count; i++) {
            number = number << Byte.SIZE | (buffer.getByte(position - i) & 0xFF);
        }
        return number;
    }

    String readText() {
        return textAfter(readByte());
    }

    String textAfter(int tag) {
        int length = lengthAfter(tag, Tags.TEXT);
        if (text == null || length > text.length) {
            return decodeText(readRaw(length), length);
        }
        buffer.getBytes(position, text, 0, length);
        position += length;
        return decodeText(text, length);
    }

    private static String decodeText(byte[] bytes, int length) {
        String value = new String(bytes, 0, length, UTF_8);
        // Malformed UTF-8 becomes the replacement character.
        require(
                value.indexOf(0xFFFD) < 0 || Arrays.equals(value.getBytes(UTF_8), Arrays.copyOf(bytes, length)),
                "a string is not UTF-8");
        return value;
    }

    byte[] readBytes(int kind) {
        return readRaw(readLength(kind));
    }

    /** Not for a stream. */
    byte[] readRest() {
        return readRaw(end - position);
    }

    private byte[] readRaw(int length) {
        byte[] bytes = new byte[Math.min(length, end - position)];
        buffer.getBytes(position, bytes);
        position += bytes.length;
        return bytes.length == length ? bytes : readInto(bytes, bytes.length, length);
    }

    /** Fills an array from an offset up to a length. Returns it, or a longer copy if it is too short. */
    byte[] readInto(byte[] start, int from, int length) {
        byte[] bytes = start;
        for (int filled = from; filled < length; ) {
            need(1);
            if (filled == bytes.length) {
                bytes = Arrays.copyOf(bytes, (int) Math.min(length, 2L * filled + WINDOW_LENGTH));
            }
            int count = Math.min(Math.min(bytes.length, length) - filled, end - position);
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
            case Tags.PAGES -> skipPages();
            case Tags.NULL, Tags.FALSE, Tags.TRUE -> {}
            default -> throw new IllegalArgumentException("a value has an unknown tag");
        }
    }

    private void skipPages() {
        require(purpose == Purpose.STATE, "a value has an unknown tag");
        while (!take(Tags.END)) {
            readBytes(Tags.BYTES);
            readInt();
        }
    }

    /** Consumes the next byte if it begins the pages of a table, which only a state may have. */
    boolean takePages() {
        return purpose == Purpose.STATE && take(Tags.PAGES);
    }

    /** Reads other bytes as if they were at this place. */
    Input aside(byte[] bytes, int length) {
        Input aside = new Input(new UnsafeBuffer(bytes), 0, length, purpose, limits);
        aside.depth = depth;
        return aside;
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
