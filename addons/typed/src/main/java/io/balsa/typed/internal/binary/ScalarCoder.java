package io.balsa.typed.internal.binary;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.typed.internal.schema.Scalar;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;

/** The coder of a {@link Scalar}. */
record ScalarCoder<T>(BiConsumer<Output, T> writer, Function<Input, T> reader) implements Coder {
    private static final int MAX_NANOS = 999_999_999;
    private static final int UUID_LENGTH = 2 * Long.BYTES;
    private static final int PAIR = Tags.LIST | 2;

    static Coder of(Scalar scalar) {
        return switch (scalar) {
            case BOOLEAN ->
                new ScalarCoder<Boolean>(
                        (out, value) -> out.putByte(value ? Tags.TRUE : Tags.FALSE), ScalarCoder::readBoolean);
            case BYTE -> integer(in -> (byte) in.readInteger(Byte.MIN_VALUE, Byte.MAX_VALUE));
            case SHORT -> integer(in -> (short) in.readInteger(Short.MIN_VALUE, Short.MAX_VALUE));
            case INT -> integer(in -> (int) in.readInteger(Integer.MIN_VALUE, Integer.MAX_VALUE));
            case LONG -> integer(Input::readInteger);
            case CHAR -> new ScalarCoder<Character>(Output::putInteger, ScalarCoder::readChar);
            case FLOAT -> new ScalarCoder<Float>(ScalarCoder::writeFloat, ScalarCoder::readFloat);
            case DOUBLE -> new ScalarCoder<Double>(ScalarCoder::writeDouble, ScalarCoder::readDouble);
            case STRING -> new ScalarCoder<>(ScalarCoder::writeString, ScalarCoder::readString);
            case BYTES ->
                new ScalarCoder<byte[]>(
                        (out, value) -> out.putBytes(Tags.BYTES, value), in -> in.readBytes(Tags.BYTES));
            case BIG_INTEGER ->
                new ScalarCoder<>(ScalarCoder::writeBig, in -> readBig(in, 0).unscaledValue());
            case BIG_DECIMAL -> new ScalarCoder<>(ScalarCoder::writeDecimal, in -> readBig(in, readFirst(in)));
            case UUID -> new ScalarCoder<>(ScalarCoder::writeUuid, ScalarCoder::readUuid);
            case INSTANT -> pair(Instant::getEpochSecond, Instant::getNano, ScalarCoder::readInstant);
            case DURATION -> pair(Duration::getSeconds, Duration::getNano, ScalarCoder::readDuration);
            case LOCAL_DATE -> integer(LocalDate::toEpochDay, LocalDate::ofEpochDay);
            case LOCAL_TIME -> integer(LocalTime::toNanoOfDay, LocalTime::ofNanoOfDay);
            case LOCAL_DATE_TIME ->
                pair(
                        (LocalDateTime value) -> value.toLocalDate().toEpochDay(),
                        value -> value.toLocalTime().toNanoOfDay(),
                        in -> LocalDate.ofEpochDay(readFirst(in)).atTime(LocalTime.ofNanoOfDay(in.readInteger())));
        };
    }

    @Override
    @SuppressWarnings("unchecked")
    public void write(Object value, Output out) {
        writer.accept(out, (T) value);
    }

    @Override
    public Object read(Input in) {
        return reader.apply(in);
    }

    private static Coder integer(Function<Input, Number> reader) {
        return new ScalarCoder<>((out, value) -> out.putInteger(value.longValue()), reader);
    }

    private static <T> Coder integer(ToLongFunction<T> toLong, LongFunction<T> fromLong) {
        return new ScalarCoder<T>(
                (out, value) -> out.putInteger(toLong.applyAsLong(value)), in -> fromLong.apply(in.readInteger()));
    }

    private static <T> Coder pair(ToLongFunction<T> first, ToLongFunction<T> second, Function<Input, T> reader) {
        return new ScalarCoder<T>(
                (out, value) -> {
                    out.putByte(PAIR);
                    out.putInteger(first.applyAsLong(value));
                    out.putInteger(second.applyAsLong(value));
                },
                reader);
    }

    private static long readFirst(Input in) {
        in.expect(PAIR);
        return in.readInteger();
    }

    private static Instant readInstant(Input in) {
        return Instant.ofEpochSecond(readFirst(in), in.readInteger(0, MAX_NANOS));
    }

    private static Duration readDuration(Input in) {
        return Duration.ofSeconds(readFirst(in), in.readInteger(0, MAX_NANOS));
    }

    static boolean readBoolean(Input in) {
        if (in.take(Tags.TRUE)) {
            return true;
        }
        in.expect(Tags.FALSE);
        return false;
    }

    private static char readChar(Input in) {
        char value = (char) in.readInteger(Character.MIN_VALUE, Character.MAX_VALUE);
        Input.require(!in.isRequest() || !Character.isSurrogate(value), "a character is an unpaired surrogate");
        return value;
    }

    private static void writeFloat(Output out, float value) {
        out.putByte(Tags.FLOAT);
        out.putInt(Float.floatToIntBits(value));
    }

    private static float readFloat(Input in) {
        in.expect(Tags.FLOAT);
        int bits = in.readInt();
        float value = Float.intBitsToFloat(bits);
        Input.require(Float.floatToIntBits(value) == bits, "a NaN is not canonical");
        return value;
    }

    private static void writeDouble(Output out, double value) {
        out.putByte(Tags.DOUBLE);
        out.putLong(Double.doubleToLongBits(value));
    }

    private static double readDouble(Input in) {
        in.expect(Tags.DOUBLE);
        long bits = in.readLong();
        double value = Double.longBitsToDouble(bits);
        Input.require(Double.doubleToLongBits(value) == bits, "a NaN is not canonical");
        return value;
    }

    /** UTF-8 cannot hold half of a surrogate pair, which {@code substring} can put into a reply or the state. That takes UTF-16. */
    static void writeString(Output out, String value) {
        if (out.tryPutAscii(value)) {
            return;
        }
        if (isWellFormed(value)) {
            out.putBytes(Tags.TEXT, value.getBytes(UTF_8));
        } else {
            byte[] units = new byte[Math.multiplyExact(Character.BYTES, value.length())];
            ByteBuffer.wrap(units).asCharBuffer().put(value);
            out.putBytes(Tags.BYTES, units);
        }
    }

    private static boolean isWellFormed(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i))) {
                return UTF_8.newEncoder().canEncode(text);
            }
        }
        return true;
    }

    private static String readString(Input in) {
        if (!in.isRequest() && (in.peek() & Tags.KIND_MASK) == Tags.BYTES) {
            byte[] units = in.readBytes(Tags.BYTES);
            String value = ByteBuffer.wrap(units).asCharBuffer().toString();
            Input.require(units.length % Character.BYTES == 0 && !isWellFormed(value), "a value is not a string");
            return value;
        }
        return in.readText();
    }

    private static void writeBig(Output out, BigInteger value) {
        out.beforeCalling(value);
        out.putBytes(Tags.BYTES, value.toByteArray());
    }

    private static void writeDecimal(Output out, BigDecimal value) {
        out.beforeCalling(value);
        out.putByte(PAIR);
        out.putInteger(value.scale());
        writeBig(out, value.unscaledValue());
    }

    private static BigDecimal readBig(Input in, long scale) {
        byte[] bytes = in.readBytes(Tags.BYTES);
        BigInteger unscaled = new BigInteger(bytes);
        Input.require(bytes.length == unscaled.bitLength() / Byte.SIZE + 1, "a number is not in its shortest form");
        return in.limits.check(new BigDecimal(unscaled, Math.toIntExact(scale)));
    }

    private static void writeUuid(Output out, UUID value) {
        out.putHead(Tags.BYTES, UUID_LENGTH);
        out.putLong(value.getMostSignificantBits());
        out.putLong(value.getLeastSignificantBits());
    }

    private static UUID readUuid(Input in) {
        in.expect(Tags.BYTES | UUID_LENGTH);
        return new UUID(in.readLong(), in.readLong());
    }
}
