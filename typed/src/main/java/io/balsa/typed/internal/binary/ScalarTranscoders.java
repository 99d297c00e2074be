package io.balsa.typed.internal.binary;

import io.balsa.typed.internal.schema.Definition;
import io.balsa.typed.internal.schema.Scalar;
import io.balsa.typed.internal.table.RowReader;
import io.balsa.typed.internal.table.RowWriter;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.List;
import org.agrona.collections.Int2IntHashMap;

/** The transcoders of scalars and enums. */
final class ScalarTranscoders {
    private static final Whole LONG = new Whole(Long.BYTES, Long.MIN_VALUE, Long.MAX_VALUE);
    private static final Whole INT = new Whole(Integer.BYTES, Integer.MIN_VALUE, Integer.MAX_VALUE);
    private static final Whole NANOS = new Whole(Integer.BYTES, 0, ScalarCoder.MAX_NANOS);
    private static final Whole SECONDS =
            new Whole(Long.BYTES, Instant.MIN.getEpochSecond(), Instant.MAX.getEpochSecond());
    private static final Whole DAY = new Whole(Long.BYTES, LocalDate.MIN.toEpochDay(), LocalDate.MAX.toEpochDay());
    private static final Whole TIME = new Whole(Long.BYTES, 0, LocalTime.MAX.toNanoOfDay());

    private ScalarTranscoders() {}

    static Transcoder of(Scalar scalar) {
        return switch (scalar) {
            case BOOLEAN -> new Flag();
            case BYTE -> new Whole(1, Byte.MIN_VALUE, Byte.MAX_VALUE);
            case SHORT -> new Whole(Short.BYTES, Short.MIN_VALUE, Short.MAX_VALUE);
            case CHAR -> new Whole(Integer.BYTES, Character.MIN_VALUE, Character.MAX_VALUE);
            case INT -> INT;
            case LONG -> LONG;
            case FLOAT, DOUBLE -> new Floating(scalar == Scalar.FLOAT);
            case STRING -> new Text();
            case BYTES -> new Blob();
            case BIG_INTEGER -> new Big();
            case BIG_DECIMAL -> new Pair(INT, new Big(), false);
            case UUID -> new Id();
            case INSTANT -> new Pair(SECONDS, NANOS, true);
            case DURATION -> new Pair(LONG, NANOS, true);
            case LOCAL_DATE -> DAY;
            case LOCAL_TIME -> TIME;
            case LOCAL_DATE_TIME -> new Pair(DAY, TIME, true);
        };
    }

    /** @param names by ordinal */
    static Transcoder ofEnum(List<String> names) {
        int[] keys = names.stream().mapToInt(Definition::keyOf).toArray();
        Int2IntHashMap ordinals = new Int2IntHashMap(-1);
        for (int i = 0; i < keys.length; i++) {
            ordinals.put(keys[i], i);
        }
        return new Constant(keys, ordinals);
    }

    record Whole(int width, long min, long max) implements Transcoder {
        @Override
        public void store(RowReader page, Output.Buffered out, Offsets offsets) {
            out.putInteger(page.readNumber(width));
        }

        @Override
        public void load(Input in, RowWriter page, Offsets offsets) {
            page.putNumber(in.readInteger(min, max), width);
        }
    }

    private record Flag() implements Transcoder {
        @Override
        public int width() {
            return 1;
        }

        @Override
        public void store(RowReader page, Output.Buffered out, Offsets offsets) {
            out.putByte(page.readNumber(1) == 0 ? Tags.FALSE : Tags.TRUE);
        }

        @Override
        public void load(Input in, RowWriter page, Offsets offsets) {
            page.putNumber(ScalarCoder.readBoolean(in) ? 1 : 0, 1);
        }
    }

    /** A page holds a float as a double. */
    private record Floating(boolean isFloat) implements Transcoder {
        @Override
        public int width() {
            return Long.BYTES;
        }

        @Override
        public void store(RowReader page, Output.Buffered out, Offsets offsets) {
            double number = Double.longBitsToDouble(page.readNumber(Long.BYTES));
            if (isFloat) {
                ScalarCoder.writeFloat(out, (float) number);
            } else {
                ScalarCoder.writeDouble(out, number);
            }
        }

        @Override
        public void load(Input in, RowWriter page, Offsets offsets) {
            double number = isFloat ? ScalarCoder.readFloat(in) : ScalarCoder.readDouble(in);
            page.putFloating(Double.doubleToLongBits(number), Long.BYTES);
        }
    }

    private record Id() implements Transcoder {
        @Override
        public int width() {
            return ScalarCoder.UUID_LENGTH;
        }

        @Override
        public void store(RowReader page, Output.Buffered out, Offsets offsets) {
            out.putHead(Tags.BYTES, width());
            out.putLong(page.readNumber(Long.BYTES));
            out.putLong(page.readNumber(Long.BYTES));
        }

        @Override
        public void load(Input in, RowWriter page, Offsets offsets) {
            in.expect(Tags.BYTES | width());
            page.putNumber(in.readLong(), Long.BYTES);
            page.putNumber(in.readLong(), Long.BYTES);
        }
    }

    @SuppressWarnings("ArrayRecordComponent")
    private record Constant(int[] keys, Int2IntHashMap ordinals) implements Transcoder {
        @Override
        public int width() {
            return Short.BYTES;
        }

        @Override
        public void store(RowReader page, Output.Buffered out, Offsets offsets) {
            out.putByte(Tags.CONSTANT);
            out.putInt(keys[(int) page.readNumber(Short.BYTES)]);
        }

        @Override
        public void load(Input in, RowWriter page, Offsets offsets) {
            in.expect(Tags.CONSTANT);
            int ordinal = ordinals.get(in.readInt());
            Input.require(ordinal >= 0, "the bytes have an unknown constant");
            page.putNumber(ordinal, Short.BYTES);
        }
    }

    /** @param sorts whether a sort key has the same bytes as a row */
    private record Pair(Transcoder first, Transcoder second, boolean sorts) implements Transcoder {
        @Override
        public void store(RowReader page, Output.Buffered out, Offsets offsets) {
            out.putByte(ScalarCoder.PAIR);
            first.store(page, out, offsets);
            second.store(page, out, offsets);
        }

        @Override
        public void load(Input in, RowWriter page, Offsets offsets) {
            if (page.isSortKey() && !sorts) {
                page.stop();
                return;
            }
            in.expect(ScalarCoder.PAIR);
            first.load(in, page, offsets);
            second.load(in, page, offsets);
        }

        @Override
        public void skip(RowReader page) {
            first.skip(page);
            second.skip(page);
        }
    }

    private record Blob() implements Transcoder {
        @Override
        public void store(RowReader page, Output.Buffered out, Offsets offsets) {
            copy(page, page.readByte(), Tags.BYTES, out);
        }

        @Override
        public void load(Input in, RowWriter page, Offsets offsets) {
            int length = readLength(in, Tags.BYTES, page);
            page.putByte(length);
            page.putBytes(in.window(), in.pass(length), length);
        }

        @Override
        public void skip(RowReader page) {
            page.skip(page.readByte());
        }
    }

    private record Big() implements Transcoder {
        @Override
        public void store(RowReader page, Output.Buffered out, Offsets offsets) {
            copy(page, lengthOf(page), Tags.BYTES, out);
        }

        @Override
        public void load(Input in, RowWriter page, Offsets offsets) {
            int length = readLength(in, Tags.BYTES, page);
            int offset = in.pass(length);
            byte[] bytes = in.window();
            // In the shortest form, the first byte is more than the sign of the second.
            if (length == 0 || (length > 1 && bytes[offset] == bytes[offset + 1] >> (Byte.SIZE - 1))) {
                page.stop();
            } else {
                page.putNumber(bytes[offset] < 0 ? -length : length, Integer.BYTES);
                page.putBytes(bytes, offset, length);
            }
        }

        @Override
        public void skip(RowReader page) {
            page.skip(lengthOf(page));
        }

        private static int lengthOf(RowReader page) {
            return Math.abs((int) page.readNumber(Integer.BYTES));
        }
    }

    private record Text() implements Transcoder {
        @Override
        public void store(RowReader page, Output.Buffered out, Offsets offsets) {
            int plain = page.plainLength();
            int length = plain < 0 ? page.textLength() : plain;
            if (plain >= 0 || isAlike(page.bytes(), page.offset(), page.offset() + length)) {
                copy(page, length, Tags.TEXT, out);
                page.skip(1);
            } else {
                ScalarCoder.writeString(out, page.readText());
            }
        }

        @Override
        public void load(Input in, RowWriter page, Offsets offsets) {
            int length = readLength(in, Tags.TEXT, page);
            int offset = in.pass(length);
            if (!isAlike(in.window(), offset, offset + length)) {
                page.stop();
            }
            page.putBytes(in.window(), offset, length);
            page.putByte(0);
        }

        @Override
        public void skip(RowReader page) {
            page.skip(page.textLength() + 1);
        }

        /** Whether these bytes mean the same in UTF-8 and in a page: they are well-formed, and have no surrogate, U+0000 or U+0001. */
        private static boolean isAlike(byte[] bytes, int from, int to) {
            int at = from;
            while (at < to) {
                int count = bytes[at] >= 2 ? 1 : lengthOfCharacter(bytes, at, to);
                if (count == 0) {
                    return false;
                }
                at += count;
            }
            return true;
        }

        /** 2 or 3, or else 0. */
        private static int lengthOfCharacter(byte[] bytes, int at, int to) {
            int first = bytes[at] & 0xFF;
            int count = first < 0xE0 ? 2 : 3;
            if (first < 0xC2 || first > 0xEF || at + count > to) {
                return 0;
            }
            int unit = first & 0x1F;
            for (int i = 1; i < count; i++) {
                if ((bytes[at + i] & 0xC0) != 0x80) {
                    return 0;
                }
                unit = unit << 6 | (bytes[at + i] & 0x3F);
            }
            return count == 3 && (unit < 0x800 || Character.isSurrogate((char) unit)) ? 0 : count;
        }
    }

    private static void copy(RowReader page, int length, int kind, Output.Buffered out) {
        out.putHead(kind, length);
        out.putRaw(page.bytes(), page.skip(length), page.offset());
    }

    /** Stops the writer, and returns 0, if the value is too long for a page. */
    private static int readLength(Input in, int kind, RowWriter page) {
        int length = in.readLength(kind);
        if (length > RowWriter.MAX_LENGTH) {
            page.stop();
            return 0;
        }
        return length;
    }
}
