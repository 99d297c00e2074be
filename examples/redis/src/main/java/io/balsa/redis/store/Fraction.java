package io.balsa.redis.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.math.BigDecimal;
import java.math.RoundingMode;
import org.jspecify.annotations.Nullable;

/** Numbers with a fraction as text. They are added in decimal, so that every replica gets the same digits whatever its processor. */
public final class Fraction {
    /** Digits behind the point, as Redis has them. */
    private static final int PLACES = 17;
    /** Digits before the point, as many as a double may have. */
    private static final int MOST_DIGITS = 309;

    private static final int LONGEST = 512;

    private Fraction() {}

    /** The number; null when the text is none, or too great a one. */
    public static @Nullable BigDecimal parse(byte[] bytes, int offset, int length) {
        if (length > LONGEST) {
            return null;
        }
        BigDecimal number;
        try {
            number = new BigDecimal(new String(bytes, offset, length, ISO_8859_1));
        } catch (NumberFormatException e) {
            return null;
        }
        // With so small an exponent, or so great a one, a sum would have a digit for each power of ten between.
        long digits = (long) number.precision() - number.scale();
        if (number.signum() == 0 || digits < -PLACES) {
            return BigDecimal.ZERO;
        }
        return digits > MOST_DIGITS ? null : number;
    }

    /** The sum without an exponent and without zeros at its end; null when it is too great. */
    static byte @Nullable [] sum(BigDecimal one, BigDecimal other) {
        BigDecimal sum = one.add(other).setScale(PLACES, RoundingMode.HALF_EVEN).stripTrailingZeros();
        return sum.precision() - sum.scale() > MOST_DIGITS
                ? null
                : sum.toPlainString().getBytes(ISO_8859_1);
    }
}
