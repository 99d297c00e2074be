package io.balsa.typed.internal.model;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.util.UUID;
import java.util.zip.CRC32C;

/** The hashes of scalars and enums, from which state hashes are made. Replicas of different releases compare them. */
public final class ScalarHash {
    private static final long ODD = 0x9E3779B97F4A7C15L;

    private ScalarHash() {}

    /** Uses no {@code hashCode}, which may differ between JDKs. The format covers the order of an enum's constants. */
    @SuppressWarnings("EnumOrdinal")
    public static long of(Object value) {
        return switch (value) {
            case Long number -> number;
            case String text -> ofText(text);
            case Integer _, Short _, Byte _ -> ((Number) value).longValue();
            case Enum<?> constant -> constant.ordinal();
            case Boolean flag -> flag ? 1 : 0;
            case Double _, Float _ -> Double.doubleToLongBits(((Number) value).doubleValue());
            case byte[] array -> ofBytes(array, 0, array.length);
            case BigInteger number -> of(number.toByteArray());
            case BigDecimal number -> mix(of(number.unscaledValue()), number.scale());
            case UUID id -> mix(mix(0, id.getMostSignificantBits()), id.getLeastSignificantBits());
            case Instant time -> mix(time.getEpochSecond(), time.getNano());
            default -> ofText(value.toString()); // a character, or a date or duration in ISO 8601
        };
    }

    public static long ofText(String text) {
        long hash = text.length();
        for (int i = 0; i < text.length(); i++) {
            hash = Long.rotateLeft(hash * ODD, 29) + text.charAt(i);
        }
        return hash;
    }

    /** Equals {@link #ofText} of the string with these characters. */
    public static long ofAscii(byte[] bytes, int offset, int length) {
        long hash = length;
        for (int i = 0; i < length; i++) {
            hash = Long.rotateLeft(hash * ODD, 29) + bytes[offset + i];
        }
        return hash;
    }

    public static long ofBytes(byte[] bytes, int offset, int length) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes, offset, length);
        return ((long) length << Integer.SIZE) | checksum.getValue();
    }

    /** A step of SplitMix64. */
    public static long mix(long seed, long value) {
        long mixed = seed + (value + 1) * ODD;
        mixed = (mixed ^ (mixed >>> 30)) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
        return mixed ^ (mixed >>> 31);
    }
}
