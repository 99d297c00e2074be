package io.balsa.typed.internal.table;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** Numbers and comparisons in arrays that have {@link #PADDING} after their content, so that each access can take eight bytes. */
final class Bytes {
    static final int PADDING = Long.BYTES;

    private static final VarHandle BIG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LITTLE = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private static final VarHandle CHAR = MethodHandles.byteArrayViewVarHandle(char[].class, ByteOrder.LITTLE_ENDIAN);

    private Bytes() {}

    static int getChar(byte[] bytes, int offset) {
        return (char) CHAR.get(bytes, offset);
    }

    static void putChar(byte[] bytes, int offset, int value) {
        CHAR.set(bytes, offset, (char) value);
    }

    static long getLong(byte[] bytes, int offset) {
        return (long) LITTLE.get(bytes, offset);
    }

    static void putLong(byte[] bytes, int offset, long value) {
        LITTLE.set(bytes, offset, value);
    }

    /** Writes a signed number of 1 to 8 bytes so that the bytes sort like it. Overwrites eight. */
    static void putNumber(byte[] bytes, int offset, long number, int width) {
        BIG.set(bytes, offset, (number << (Long.SIZE - Byte.SIZE * width)) ^ Long.MIN_VALUE);
    }

    /** As {@link #putNumber}, but keeps the bytes after the number. */
    static void replaceNumber(byte[] bytes, int offset, long number, int width) {
        long kept = width == Long.BYTES ? 0 : (long) BIG.get(bytes, offset) & (-1L >>> (Byte.SIZE * width));
        BIG.set(bytes, offset, ((number << (Long.SIZE - Byte.SIZE * width)) ^ Long.MIN_VALUE) | kept);
    }

    static long getNumber(byte[] bytes, int offset, int width) {
        return ((long) BIG.get(bytes, offset) ^ Long.MIN_VALUE) >> (Long.SIZE - Byte.SIZE * width);
    }

    /** The first eight bytes, filled up with zeros, as a signed number that sorts like them. */
    static long head(byte[] bytes, int offset, int length) {
        long word = (long) BIG.get(bytes, offset);
        return (length < Long.BYTES ? word & ~(-1L >>> (Byte.SIZE * length)) : word) ^ Long.MIN_VALUE;
    }

    /** Faster than {@code arraycopy} for a few bytes. Overwrites up to seven more. */
    static void copyWords(byte[] source, int from, byte[] target, int to, int length) {
        for (int i = 0; i < length; i += Long.BYTES) {
            putLong(target, to + i, getLong(source, from + i));
        }
    }

    /** Compares two ranges of one length as unsigned bytes. */
    static int compare(byte[] first, int firstOffset, byte[] second, int secondOffset, int length) {
        for (int i = 0; i < length; i += Long.BYTES) {
            long left = head(first, firstOffset + i, length - i);
            long right = head(second, secondOffset + i, length - i);
            if (left != right) {
                return left < right ? -1 : 1;
            }
        }
        return 0;
    }
}
