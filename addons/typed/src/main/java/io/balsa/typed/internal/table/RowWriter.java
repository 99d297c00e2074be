package io.balsa.typed.internal.table;

import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Receives the bytes of keys or rows. It stops at {@link #MAX_LENGTH}, or at a part that has no form, and then ignores the rest. */
class RowWriter {
    /** Decoding a longer row at every read would cost more than the cache misses of an object. */
    static final int MAX_LENGTH = 255;

    private static final byte[] EMPTY = new byte[Bytes.PADDING];

    byte[] bytes = EMPTY;
    int length;
    boolean isStopped;
    /** Whether only decoding shows that the value comes back unchanged, or the value has parts that the caller could change. */
    boolean needsCheck;
    /** Whether a sort key leaves out something that the key has: the scale of a decimal. */
    boolean isLossy;

    private int limit = MAX_LENGTH;
    private int nestedComponents;
    /** Null for a sort key. */
    private @Nullable Forms forms;

    RowWriter(@Nullable Forms forms) {
        this.forms = forms;
    }

    /** Begins a value at an offset, and keeps the bytes before it. */
    final void begin(int offset) {
        length = offset;
        limit = offset + MAX_LENGTH;
        isStopped = false;
        needsCheck = false;
        isLossy = false;
        nestedComponents = 0;
    }

    final boolean isSortKey() {
        return forms == null;
    }

    final Forms forms() {
        return Objects.requireNonNull(forms);
    }

    /** Gives the value's class a tag if it has none; {@link Forms#OBJECT} if it cannot have one. */
    final int tagOf(@Nullable Object value) {
        if (value == null) {
            return Forms.NULL;
        }
        Class<?> type = Forms.classOf(value);
        int tag = forms().tagOf(type);
        if (tag != Forms.OBJECT) {
            return tag;
        }
        if (value instanceof Optional) {
            return Forms.OPTIONAL;
        }
        return Forms.isPlainList(value) ? Forms.LIST : newTag(type);
    }

    private int newTag(Class<?> type) {
        forms = forms().with(type);
        return forms().tagOf(type);
    }

    /** Every component takes a byte, so too many stop the writer before it descends. That bounds the stack, which grows with them. */
    final void putNested(Form form, Object value) {
        nestedComponents += form.componentCount();
        if (nestedComponents > MAX_LENGTH) {
            stop();
        } else {
            form.write(value, this);
        }
    }

    final void stop() {
        isStopped = true;
    }

    final void putByte(int value) {
        if (!isStopped) {
            reserve(1);
            bytes[length] = (byte) value;
            advance(1);
        }
    }

    final void putNumber(long number, int width) {
        if (!isStopped) {
            reserve(Long.BYTES);
            Bytes.putNumber(bytes, length, number, width);
            advance(width);
        }
    }

    /** The bits of floating-point numbers do not sort like them. */
    final void putFloating(long bits, int width) {
        isStopped |= isSortKey();
        putNumber(bits, width);
    }

    final void putBytes(byte[] source, int offset, int count) {
        if (!isStopped) {
            int taken = Math.min(count, limit + 1 - length);
            reserve(taken);
            System.arraycopy(source, offset, bytes, length, taken);
            advance(taken);
        }
    }

    /** Each UTF-16 unit as in UTF-8, which keeps the order of strings, and then a zero. The units 0 and 1 follow a byte 1. */
    final void putText(String text) {
        int count = Math.min(text.length(), limit - length);
        isStopped |= count < text.length() && !isSortKey();
        if (isStopped) {
            return;
        }
        reserve(count + 1);
        byte[] target = bytes;
        int start = length;
        int bits = 0;
        for (int i = 0; i < count; i++) {
            char unit = text.charAt(i);
            bits |= unit | (unit - 2);
            target[start + i] = (byte) unit;
        }
        int end = bits >>> 7 == 0 ? start + count : putUnits(text, count);
        bytes[end] = 0;
        advance(end + 1 - start);
    }

    private int putUnits(String text, int count) {
        reserve(3 * count + 1);
        int at = length;
        for (int i = 0; i < count; i++) {
            char unit = text.charAt(i);
            if (unit < 2) {
                bytes[at++] = 1;
                bytes[at++] = (byte) (unit + 1);
            } else if (unit < 0x80) {
                bytes[at++] = (byte) unit;
            } else {
                if (unit < 0x800) {
                    bytes[at++] = (byte) (0xC0 | unit >> 6);
                } else {
                    bytes[at++] = (byte) (0xE0 | unit >> 12);
                    bytes[at++] = (byte) (0x80 | (unit >> 6 & 0x3F));
                }
                bytes[at++] = (byte) (0x80 | (unit & 0x3F));
            }
        }
        return at;
    }

    final void expectSame(long component, long rebuilt) {
        needsCheck |= component != rebuilt;
    }

    @SuppressWarnings("ReferenceEquality")
    final void expectSame(@Nullable Object component, @Nullable Object rebuilt) {
        needsCheck |= component != rebuilt;
    }

    /** A caller of {@code put} has read its string earlier, and so has another object than the table's own read. */
    @SuppressWarnings("ReferenceEquality")
    final void expectEqual(@Nullable Object component, @Nullable Object old) {
        needsCheck |= component != old && !(component instanceof String text && text.equals(old));
    }

    final void expectDifference() {
        needsCheck = true;
    }

    final void reserve(int count) {
        if (bytes.length < length + count + Bytes.PADDING) {
            bytes = Arrays.copyOf(bytes, Math.max(2 * length, length + count) + Bytes.PADDING);
        }
    }

    private void advance(int count) {
        length += count;
        if (length > limit) {
            length = limit;
            isStopped = true;
        }
    }
}
