package io.balsa.typed.internal.table;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.balsa.typed.internal.model.ScalarHash;
import io.balsa.typed.internal.schema.Scalar;
import java.util.Arrays;
import java.util.Objects;

/** Reads what a {@link RowWriter} wrote. */
public final class RowReader {
    private static final long EACH_BYTE = 0x0101010101010101L;

    private static final Form[] SCALARS =
            Arrays.stream(Scalar.values()).map(ScalarForms::of).toArray(Form[]::new);

    final Forms forms;
    byte[] bytes;
    int offset;

    RowReader(byte[] bytes, int offset, Forms forms) {
        this.bytes = bytes;
        this.offset = offset;
        this.forms = forms;
    }

    public byte[] bytes() {
        return bytes;
    }

    public int offset() {
        return offset;
    }

    public void moveTo(int position) {
        offset = position;
    }

    @SuppressWarnings("EnumOrdinal")
    private static Form formOf(Scalar scalar) {
        return SCALARS[scalar.ordinal()];
    }

    /** The length of a primitive, whose number is its hash; 0 for any other scalar. */
    public static int widthOf(Scalar scalar) {
        return formOf(scalar).packedLength();
    }

    public Object read(Scalar scalar) {
        return Objects.requireNonNull(formOf(scalar).read(this));
    }

    /** Refuses a string that a writer would encode differently, because a search would miss it as a key. */
    public long hashStored(Scalar scalar) {
        if (scalar != Scalar.STRING) {
            return formOf(scalar).hash(this);
        }
        int length = plainLength();
        return length < 0 ? hashStoredUnits() : ScalarHash.ofAscii(bytes, skip(length + 1), length);
    }

    private long hashStoredUnits() {
        int start = offset;
        String text = readUnits();
        RowWriter again = new RowWriter(forms);
        again.putText(text);
        if (!Arrays.equals(bytes, start, offset, again.bytes, 0, again.length)) {
            throw new IllegalArgumentException("a string is malformed");
        }
        return ScalarHash.ofText(text);
    }

    /** The bytes of the next string, without the zero that ends it. */
    private int textLength() {
        int length = plainLength();
        if (length >= 0) {
            return length;
        }
        int end = offset;
        while (bytes[end] != 0) {
            end++;
        }
        return end - offset;
    }

    public int readByte() {
        return bytes[offset++] & 0xFF;
    }

    /** Consumes the next byte if it has this value. */
    public boolean take(int value) {
        boolean isTaken = bytes[offset] == value;
        offset += isTaken ? 1 : 0;
        return isTaken;
    }

    public long readNumber(int width) {
        long number = Bytes.getNumber(bytes, offset, width);
        offset += width;
        return number;
    }

    /** Passes over bytes, and returns their offset. */
    int skip(int count) {
        offset += count;
        return offset - count;
    }

    String readText() {
        int length = plainLength();
        return length < 0 ? readUnits() : new String(bytes, skip(length + 1), length, ISO_8859_1);
    }

    long hashText() {
        int length = plainLength();
        return length < 0 ? ScalarHash.ofText(readUnits()) : ScalarHash.ofAscii(bytes, skip(length + 1), length);
    }

    /** The length of the next string if each of its bytes is a character; else -1. */
    private int plainLength() {
        int at = offset;
        long special = specialBytes(Bytes.getLong(bytes, at));
        while (special == 0) {
            at += Long.BYTES;
            special = specialBytes(Bytes.getLong(bytes, at));
        }
        at += Long.numberOfTrailingZeros(special) / Byte.SIZE;
        return bytes[at] == 0 ? at - offset : -1;
    }

    /** The lowest bit of the result lies in the first byte that is below 2 or above 127. */
    static long specialBytes(long word) {
        return (word | (word - 2 * EACH_BYTE)) & (EACH_BYTE << 7);
    }

    private String readUnits() {
        char[] units = new char[textLength()];
        int count = 0;
        for (int first = readByte(); first != 0; first = readByte()) {
            int unit = first;
            if (first == 1) {
                unit = readByte() - 1;
            } else if (first >= 0xE0) {
                unit = (first & 0x0F) << 12 | (readByte() & 0x3F) << 6 | (readByte() & 0x3F);
            } else if (first >= 0x80) {
                unit = (first & 0x1F) << 6 | (readByte() & 0x3F);
            }
            units[count++] = (char) unit;
        }
        return new String(units, 0, count);
    }
}
