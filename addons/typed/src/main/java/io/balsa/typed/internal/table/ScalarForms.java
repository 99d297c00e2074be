package io.balsa.typed.internal.table;

import static io.balsa.typed.internal.model.ScalarHash.mix;

import io.balsa.typed.internal.model.ScalarHash;
import io.balsa.typed.internal.schema.Scalar;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.Arrays;
import java.util.UUID;

/** The forms of scalars and enums. */
final class ScalarForms {
    private ScalarForms() {}

    static Form of(Scalar scalar) {
        return switch (scalar) {
            case BOOLEAN, BYTE -> new Primitive(scalar, 1);
            case SHORT -> new Primitive(scalar, Short.BYTES);
            case CHAR, INT -> new Primitive(scalar, Integer.BYTES);
            case LONG, FLOAT, DOUBLE -> new Primitive(scalar, Long.BYTES);
            case STRING -> new Text();
            case BYTES -> new Blob();
            case BIG_INTEGER -> new Big();
            case BIG_DECIMAL -> new Decimal();
            case UUID -> new Id();
            case INSTANT, DURATION, LOCAL_DATE, LOCAL_TIME, LOCAL_DATE_TIME -> new Time(scalar);
        };
    }

    /** A primitive or its box, as the number that is also its hash. */
    record Primitive(Scalar scalar, int packedLength) implements Form {
        @Override
        public void write(Object value, RowWriter out) {
            long number = unbox(value);
            if (scalar == Scalar.FLOAT || scalar == Scalar.DOUBLE) {
                out.putFloating(number, packedLength);
            } else {
                out.putNumber(number, packedLength);
            }
        }

        @Override
        public Object read(RowReader in) {
            return box(in.readNumber(packedLength));
        }

        @Override
        public Object readAt(byte[] bytes, int offset, Forms forms) {
            return box(Bytes.getNumber(bytes, offset, packedLength));
        }

        @Override
        public long hash(RowReader in) {
            return in.readNumber(packedLength);
        }

        @Override
        public long hashAt(byte[] bytes, int offset, Forms forms) {
            return Bytes.getNumber(bytes, offset, packedLength);
        }

        @Override
        public boolean overwrite(byte[] bytes, int offset, Object value, RowWriter checks) {
            Bytes.replaceNumber(bytes, offset, unbox(value), packedLength);
            return true;
        }

        @Override
        public boolean canPatch(Object old, Object value, RowWriter checks) {
            return true;
        }

        @Override
        public long patch(byte[] bytes, int offset, Forms forms, Object value, long keyHash) {
            long old = Bytes.getNumber(bytes, offset, packedLength);
            long number = unbox(value);
            Bytes.replaceNumber(bytes, offset, number, packedLength);
            return RowType.hashOfRow(keyHash, number) - RowType.hashOfRow(keyHash, old);
        }

        private static long unbox(Object value) {
            if (value instanceof Long number) {
                return number;
            }
            return value instanceof Character letter ? letter : ScalarHash.of(value);
        }

        private Object box(long number) {
            return switch (scalar) {
                case BOOLEAN -> Boolean.valueOf(number != 0);
                case BYTE -> Byte.valueOf((byte) number);
                case SHORT -> Short.valueOf((short) number);
                case CHAR -> Character.valueOf((char) number);
                case INT -> Integer.valueOf((int) number);
                case FLOAT -> Float.valueOf((float) Double.longBitsToDouble(number));
                case DOUBLE -> Double.valueOf(Double.longBitsToDouble(number));
                default -> Long.valueOf(number);
            };
        }
    }

    @SuppressWarnings({"ArrayRecordComponent", "EnumOrdinal"})
    record Constant(Object[] constants, long seed) implements Form {
        @Override
        public void write(Object value, RowWriter out) {
            out.putNumber(((Enum<?>) value).ordinal(), Short.BYTES);
        }

        @Override
        public Object read(RowReader in) {
            return constants[(int) in.readNumber(Short.BYTES)];
        }

        @Override
        public long hash(RowReader in) {
            return mix(seed, in.readNumber(Short.BYTES));
        }

        @Override
        public int packedLength() {
            return Short.BYTES;
        }
    }

    private record Text() implements Form {
        @Override
        public void write(Object value, RowWriter out) {
            out.putText((String) value);
        }

        @Override
        public Object read(RowReader in) {
            return in.readText();
        }

        @Override
        public long hash(RowReader in) {
            return in.hashText();
        }
    }

    private record Blob() implements Form {
        @Override
        public void write(Object value, RowWriter out) {
            byte[] array = (byte[]) value;
            out.isStopped |= out.isSortKey();
            out.needsCheck = true;
            out.putByte(array.length); // a longer array stops the writer
            out.putBytes(array, 0, array.length);
        }

        @Override
        public Object read(RowReader in) {
            int length = in.readByte();
            return Arrays.copyOfRange(in.bytes, in.skip(length), in.offset);
        }

        @Override
        public long hash(RowReader in) {
            int length = in.readByte();
            return ScalarHash.ofBytes(in.bytes, in.skip(length), length);
        }
    }

    private record Id() implements Form {
        @Override
        public void write(Object value, RowWriter out) {
            UUID id = (UUID) value;
            out.putNumber(id.getMostSignificantBits(), Long.BYTES);
            out.putNumber(id.getLeastSignificantBits(), Long.BYTES);
        }

        @Override
        public Object read(RowReader in) {
            return new UUID(in.readNumber(Long.BYTES), in.readNumber(Long.BYTES));
        }

        @Override
        public long hash(RowReader in) {
            return mix(mix(0, in.readNumber(Long.BYTES)), in.readNumber(Long.BYTES));
        }
    }

    /** Seconds or days, and then nanoseconds. */
    private record Time(Scalar scalar) implements Form {
        @Override
        public void write(Object value, RowWriter out) {
            switch (scalar) {
                case INSTANT -> {
                    out.putNumber(((Instant) value).getEpochSecond(), Long.BYTES);
                    out.putNumber(((Instant) value).getNano(), Integer.BYTES);
                }
                case DURATION -> {
                    out.putNumber(((Duration) value).getSeconds(), Long.BYTES);
                    out.putNumber(((Duration) value).getNano(), Integer.BYTES);
                }
                case LOCAL_DATE -> out.putNumber(((LocalDate) value).toEpochDay(), Long.BYTES);
                case LOCAL_TIME -> out.putNumber(((LocalTime) value).toNanoOfDay(), Long.BYTES);
                default -> {
                    out.putNumber(((LocalDateTime) value).toLocalDate().toEpochDay(), Long.BYTES);
                    out.putNumber(((LocalDateTime) value).toLocalTime().toNanoOfDay(), Long.BYTES);
                }
            }
        }

        @Override
        public Object read(RowReader in) {
            long first = in.readNumber(Long.BYTES);
            return switch (scalar) {
                case INSTANT -> Instant.ofEpochSecond(first, in.readNumber(Integer.BYTES));
                case DURATION -> Duration.ofSeconds(first, in.readNumber(Integer.BYTES));
                case LOCAL_DATE -> LocalDate.ofEpochDay(first);
                case LOCAL_TIME -> LocalTime.ofNanoOfDay(first);
                default -> LocalDate.ofEpochDay(first).atTime(LocalTime.ofNanoOfDay(in.readNumber(Long.BYTES)));
            };
        }

        @Override
        public long hash(RowReader in) {
            return scalar == Scalar.INSTANT
                    ? mix(in.readNumber(Long.BYTES), in.readNumber(Integer.BYTES))
                    : ScalarHash.of(read(in));
        }
    }

    /** The length with the number's sign, and then its two's complement. */
    private record Big() implements Form {
        @Override
        public void write(Object value, RowWriter out) {
            if (value.getClass() != BigInteger.class) {
                out.isLossy = true;
                out.isStopped |= !out.isSortKey();
            }
            put((BigInteger) value, out);
        }

        static void put(BigInteger number, RowWriter out) {
            byte[] bytes = number.toByteArray();
            out.putNumber(number.signum() < 0 ? -bytes.length : bytes.length, Integer.BYTES);
            out.putBytes(bytes, 0, bytes.length);
        }

        static int readLength(RowReader in) {
            return Math.abs((int) in.readNumber(Integer.BYTES));
        }

        @Override
        public Object read(RowReader in) {
            int length = readLength(in);
            return new BigInteger(in.bytes, in.skip(length), length);
        }

        @Override
        public long hash(RowReader in) {
            int length = readLength(in);
            return ScalarHash.ofBytes(in.bytes, in.skip(length), length);
        }
    }

    /** The scale and the unscaled value. A sort key has the sign, the exponent and the digits instead, so 1.0 equals 1.00. */
    private record Decimal() implements Form {
        private static final int LONG_DIGITS = 18;
        private static final int EXPONENT_BYTES = 5;

        @Override
        public void write(Object value, RowWriter out) {
            BigDecimal number = (BigDecimal) value;
            if (out.isSortKey()) {
                out.isLossy = true;
                out.putByte(number.signum() + 1);
                if (number.signum() != 0) {
                    putMagnitude(number, out);
                }
            } else {
                out.isStopped |= value.getClass() != BigDecimal.class;
                out.putNumber(number.scale(), Integer.BYTES);
                Big.put(number.unscaledValue(), out);
            }
        }

        private static void putMagnitude(BigDecimal number, RowWriter out) {
            int sign = number.signum();
            int precision = number.precision();
            out.putNumber(sign * ((long) precision - number.scale()), EXPONENT_BYTES);
            if (precision <= LONG_DIGITS) {
                long digits = number.scaleByPowerOfTen(number.scale()).longValue();
                out.putNumber(digits * Math.powExact(10L, LONG_DIGITS - precision), Long.BYTES);
            } else {
                String digits = number.unscaledValue().abs().toString();
                out.putNumber(sign * Long.parseLong(digits, 0, LONG_DIGITS, 10), Long.BYTES);
                int end = digits.length();
                while (end > LONG_DIGITS && digits.charAt(end - 1) == '0') {
                    end--;
                }
                for (int i = LONG_DIGITS; i < end; i++) {
                    out.putNumber((long) sign * digits.charAt(i), 1);
                }
            }
            out.putNumber(0, 1);
        }

        @Override
        public Object read(RowReader in) {
            int scale = (int) in.readNumber(Integer.BYTES);
            int length = Big.readLength(in);
            int offset = in.skip(length);
            if (length > Long.BYTES) {
                return new BigDecimal(new BigInteger(in.bytes, offset, length), scale);
            }
            long unscaled = Long.reverseBytes(Bytes.getLong(in.bytes, offset)) >> (Long.SIZE - Byte.SIZE * length);
            return BigDecimal.valueOf(unscaled, scale);
        }

        @Override
        public long hash(RowReader in) {
            long scale = in.readNumber(Integer.BYTES);
            int length = Big.readLength(in);
            return mix(ScalarHash.ofBytes(in.bytes, in.skip(length), length), scale);
        }
    }
}
