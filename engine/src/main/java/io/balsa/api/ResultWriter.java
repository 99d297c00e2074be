package io.balsa.api;

import org.agrona.DirectBuffer;

/**
 * Collects the result of one command or query. The instance is reused, and valid only during the call that received it. Every {@code put}
 * appends.
 *
 * <p>In a query, a {@code put} beyond {@code balsa.limits.max-result-length} throws {@link IllegalArgumentException}, which refuses the query. In a
 * command it succeeds, so that the state never depends on the limit, and the caller learns that the
 * {@linkplain Outcome.Applied#isResultTooLong result was too long}.
 */
public interface ResultWriter {
    /** Appends eight bytes, little endian; {@link Outcome#asLong()} reads them back. */
    ResultWriter putLong(long value);

    /** Appends one byte. */
    ResultWriter putByte(byte value);

    /** Appends four bytes, little endian. */
    default ResultWriter putInt(int value) {
        return putShort((short) value).putShort((short) (value >> Short.SIZE));
    }

    /** Appends two bytes, little endian. */
    default ResultWriter putShort(short value) {
        return putByte((byte) value).putByte((byte) (value >> Byte.SIZE));
    }

    /** Appends two bytes, little endian. */
    default ResultWriter putChar(char value) {
        return putShort((short) value);
    }

    /** Appends one byte: 1 for true, 0 for false. */
    default ResultWriter putBoolean(boolean value) {
        return putByte((byte) (value ? 1 : 0));
    }

    /** Appends four bytes, little endian. Every NaN has the same bits, so that all replicas write the same. */
    default ResultWriter putFloat(float value) {
        return putInt(Float.floatToIntBits(value));
    }

    /** Appends eight bytes, little endian. Every NaN has the same bits, so that all replicas write the same. */
    default ResultWriter putDouble(double value) {
        return putLong(Double.doubleToLongBits(value));
    }

    /** Appends a copy of the whole array. */
    default ResultWriter putBytes(byte[] source) {
        return putBytes(source, 0, source.length);
    }

    /** Appends a copy of {@code length} bytes. */
    ResultWriter putBytes(DirectBuffer source, int offset, int length);

    /** Appends a copy of {@code length} bytes. */
    ResultWriter putBytes(byte[] source, int offset, int length);

    /**
     * Declares that this command's result may differ between replicas, as a figure of memory use does, so that it is not compared in the
     * search for divergence. All replicas must call it for the same commands. Changes nothing in a query.
     */
    default void excludeFromComparison() {}

    /**
     * Discards what was written so far.
     *
     * @return false if this implementation cannot do that
     * @hidden Internal, not part of the API.
     */
    default boolean discardWritten() {
        return false;
    }

    /** Bytes written so far. */
    int length();
}
