package io.balsa.internal.platform;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A buffer that refuses reads beyond its end also in a JVM with {@code -Dagrona.disable.bounds.checks=true}, where those of
 * {@link UnsafeBuffer} return whatever is in memory: other bytes on each replica.
 *
 * <p>It holds a copy of what it wraps, with zeros behind it. A buffer that an embedder wraps around this one checks nothing in
 * such a JVM either, and finds the same zeros on every replica that runs so. Loop thread.
 */
public final class BoundedBuffer extends UnsafeBuffer {
    /** How far behind the end there are zeros, at least. */
    private static final int ZEROS = 64 * 1024;

    private static final byte[] NO_BYTES = new byte[0];

    private byte[] bytes = NO_BYTES;
    private int used;

    /** A buffer to wrap around what embedders may read: Agrona's own, unless its checks are off. */
    public static UnsafeBuffer make() {
        return SHOULD_BOUNDS_CHECK ? new UnsafeBuffer(0, 0) : new BoundedBuffer();
    }

    /** Makes a buffer from {@link #make} let go of what it wraps, and of its copy. */
    public static void unwrap(UnsafeBuffer buffer) {
        buffer.wrap(NO_BYTES);
        if (buffer instanceof BoundedBuffer bounded) {
            bounded.bytes = NO_BYTES;
        }
    }

    @Override
    public void wrap(DirectBuffer source, int offset, int length) {
        Objects.checkFromIndexSize(offset, length, source.capacity());
        if (bytes.length - ZEROS < length) {
            bytes = new byte[length + length / 2 + ZEROS];
        } else if (length < used) {
            Arrays.fill(bytes, length, used, (byte) 0);
        }
        source.getBytes(offset, bytes, 0, length);
        used = length;
        wrap(bytes, 0, length);
    }

    private int checked(int index, int length) {
        return Objects.checkFromIndexSize(index, length, capacity());
    }

    /** The index of a string whose length stands before it, once both are known to be within. */
    private int checkedString(int index, ByteOrder order) {
        checked(index + STR_HEADER_LEN, getInt(index, order));
        return index;
    }

    /** The index of a string behind room for its length, as Agrona checks it. */
    private int checkedString(int index, int length) {
        checked(index + STR_HEADER_LEN, length);
        return index;
    }

    @Override
    public long getLong(int index, ByteOrder order) {
        return super.getLong(checked(index, Long.BYTES), order);
    }

    @Override
    public long getLong(int index) {
        return super.getLong(checked(index, Long.BYTES));
    }

    @Override
    public int getInt(int index, ByteOrder order) {
        return super.getInt(checked(index, Integer.BYTES), order);
    }

    @Override
    public int getInt(int index) {
        return super.getInt(checked(index, Integer.BYTES));
    }

    @Override
    public double getDouble(int index, ByteOrder order) {
        return super.getDouble(checked(index, Double.BYTES), order);
    }

    @Override
    public double getDouble(int index) {
        return super.getDouble(checked(index, Double.BYTES));
    }

    @Override
    public float getFloat(int index, ByteOrder order) {
        return super.getFloat(checked(index, Float.BYTES), order);
    }

    @Override
    public float getFloat(int index) {
        return super.getFloat(checked(index, Float.BYTES));
    }

    @Override
    public short getShort(int index, ByteOrder order) {
        return super.getShort(checked(index, Short.BYTES), order);
    }

    @Override
    public short getShort(int index) {
        return super.getShort(checked(index, Short.BYTES));
    }

    @Override
    public char getChar(int index, ByteOrder order) {
        return super.getChar(checked(index, Character.BYTES), order);
    }

    @Override
    public char getChar(int index) {
        return super.getChar(checked(index, Character.BYTES));
    }

    @Override
    public byte getByte(int index) {
        return super.getByte(checked(index, 1));
    }

    @Override
    public void getBytes(int index, byte[] target) {
        super.getBytes(checked(index, target.length), target);
    }

    @Override
    public void getBytes(int index, byte[] target, int offset, int length) {
        super.getBytes(checked(index, length), target, offset, length);
    }

    @Override
    public void getBytes(int index, MutableDirectBuffer target, int offset, int length) {
        super.getBytes(checked(index, length), target, offset, length);
    }

    @Override
    public void getBytes(int index, ByteBuffer target, int length) {
        super.getBytes(checked(index, length), target, length);
    }

    @Override
    public void getBytes(int index, ByteBuffer target, int offset, int length) {
        super.getBytes(checked(index, length), target, offset, length);
    }

    @Override
    public int parseNaturalIntAscii(int index, int length) {
        return super.parseNaturalIntAscii(checked(index, length), length);
    }

    @Override
    public long parseNaturalLongAscii(int index, int length) {
        return super.parseNaturalLongAscii(checked(index, length), length);
    }

    @Override
    public int parseIntAscii(int index, int length) {
        return super.parseIntAscii(checked(index, length), length);
    }

    @Override
    public long parseLongAscii(int index, int length) {
        return super.parseLongAscii(checked(index, length), length);
    }

    @Override
    public String getStringAscii(int index) {
        return super.getStringAscii(checkedString(index, ByteOrder.nativeOrder()));
    }

    @Override
    public int getStringAscii(int index, Appendable target) {
        return super.getStringAscii(checkedString(index, ByteOrder.nativeOrder()), target);
    }

    @Override
    public String getStringAscii(int index, ByteOrder order) {
        return super.getStringAscii(checkedString(index, order), order);
    }

    @Override
    public int getStringAscii(int index, Appendable target, ByteOrder order) {
        return super.getStringAscii(checkedString(index, order), target, order);
    }

    @Override
    public String getStringAscii(int index, int length) {
        return super.getStringAscii(checkedString(index, length), length);
    }

    @Override
    public int getStringAscii(int index, int length, Appendable target) {
        return super.getStringAscii(checkedString(index, length), length, target);
    }

    @Override
    public String getStringWithoutLengthAscii(int index, int length) {
        return super.getStringWithoutLengthAscii(checked(index, length), length);
    }

    @Override
    public int getStringWithoutLengthAscii(int index, int length, Appendable target) {
        return super.getStringWithoutLengthAscii(checked(index, length), length, target);
    }

    @Override
    public String getStringUtf8(int index) {
        return super.getStringUtf8(checkedString(index, ByteOrder.nativeOrder()));
    }

    @Override
    public String getStringUtf8(int index, ByteOrder order) {
        return super.getStringUtf8(checkedString(index, order), order);
    }

    @Override
    public String getStringUtf8(int index, int length) {
        return super.getStringUtf8(checkedString(index, length), length);
    }

    @Override
    public String getStringWithoutLengthUtf8(int index, int length) {
        return super.getStringWithoutLengthUtf8(checked(index, length), length);
    }
}
