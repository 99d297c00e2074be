package io.balsa.redis.script;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Numbers as the C library of a Redis on x86-64 reads, writes and converts them. */
final class Numbers {
    /** What {@code strtod} reads. Its groups are the sign, then a hexadecimal number, a decimal one, or infinity. */
    static final Pattern NUMERAL = Pattern.compile(
            "([+-]?+)(?:(0x(?:[0-9a-f]++\\.?+[0-9a-f]*+|\\.[0-9a-f]++)(?:p[+-]?+\\d++)?+)"
                    + "|((?:\\d++\\.?+\\d*+|\\.\\d++)(?:e[+-]?+\\d++)?+)|(inf(?:inity)?+)|nan(?:\\(\\w*+\\))?+)",
            Pattern.CASE_INSENSITIVE);

    /** Digits of {@code tostring}. */
    private static final int DIGITS = 14;
    /** Whole numbers below have no more digits than that. */
    private static final double WHOLE = 1e14;

    private Numbers() {}

    /** The number that a string spells, between optional blanks; null for none. */
    static @Nullable Double parse(Bytes text) {
        long whole = 0;
        int digits = 0;
        while (digits < text.length() && digits <= DIGITS && text.array[digits] >= '0' && text.array[digits] <= '9') {
            whole = 10 * whole + text.array[digits++] - '0';
        }
        if (digits > 0 && digits == text.length()) {
            return (double) whole;
        }
        Matcher numeral = NUMERAL.matcher(trim(text.toStringInC()));
        return numeral.matches() ? (Double) valueOf(numeral) : null;
    }

    /** @param numeral a match of {@link #NUMERAL} */
    static double valueOf(Matcher numeral) {
        String hexadecimal = numeral.group(2);
        double magnitude;
        if (hexadecimal != null) {
            boolean hasExponent = hexadecimal.indexOf('p') >= 0 || hexadecimal.indexOf('P') >= 0;
            magnitude = Double.parseDouble(hasExponent ? hexadecimal : hexadecimal + "p0");
        } else if (numeral.group(3) != null) {
            magnitude = Double.parseDouble(numeral.group(3));
        } else {
            magnitude = numeral.group(4) != null ? Double.POSITIVE_INFINITY : Double.NaN;
        }
        return numeral.group(1).equals("-") ? -magnitude : magnitude;
    }

    /** As {@code strtoul}: a negative number wraps around, and one that is too large saturates. Null for no number. */
    static @Nullable Double parse(Bytes text, int base) {
        String digits = trim(text.toStringInC());
        int at = digits.startsWith("-") || digits.startsWith("+") ? 1 : 0;
        at += base == 16 && digits.regionMatches(true, at, "0x", 0, 2) ? 2 : 0;
        if (at == digits.length()) {
            return null;
        }
        long value = 0;
        boolean overflows = false;
        for (; at < digits.length(); at++) {
            int digit = Character.digit(digits.charAt(at), base);
            if (digit < 0) {
                return null;
            }
            overflows |= Long.compareUnsigned(value, Long.divideUnsigned(-1L - digit, base)) > 0;
            value = value * base + digit;
        }
        return ofUnsigned(overflows ? -1 : digits.startsWith("-") ? -value : value);
    }

    private static String trim(String text) {
        int from = 0;
        int to = text.length();
        while (from < to && isBlank(text.charAt(from))) {
            from++;
        }
        while (from < to && isBlank(text.charAt(to - 1))) {
            to--;
        }
        return text.substring(from, to);
    }

    private static boolean isBlank(char character) {
        return character == ' ' || character >= '\t' && character <= '\r';
    }

    /** {@code (long) value}, which is the smallest long for whatever does not fit. */
    static long toLong(double value) {
        return Math.abs(value) < 0x1p63 ? (long) value : Long.MIN_VALUE;
    }

    /** {@code (unsigned long) value}. */
    static long toUnsigned(double value) {
        return value >= 0x1p63 ? toLong(value - 0x1p63) ^ Long.MIN_VALUE : toLong(value);
    }

    static double ofUnsigned(long value) {
        return value >= 0 ? value : 2.0 * (value >>> 1 | value & 1);
    }

    /** C's {@code pow}, which has a result where Java's has none. */
    static double power(double base, double exponent) {
        return base == 1 || base == -1 && Double.isInfinite(exponent) ? 1 : Math.pow(base, exponent);
    }

    /** Whether C prints a minus, as it does for some zeros and NaNs too. */
    static boolean hasSign(double value) {
        return Double.doubleToRawLongBits(value) < 0;
    }

    /** {@code %.14g}. */
    static String format(double value) {
        double magnitude = Math.abs(value);
        String digits = magnitude < WHOLE && magnitude == (long) magnitude
                ? Long.toString((long) magnitude)
                : general(magnitude, DIGITS, false);
        return hasSign(value) ? "-" + digits : digits;
    }

    /** {@code %g} of a number without sign. @param keepsZeros the flag # */
    static String general(double value, int precision, boolean keepsZeros) {
        if (!Double.isFinite(value)) {
            return Double.isNaN(value) ? "nan" : "inf";
        }
        int digits = Math.max(1, precision);
        BigDecimal rounded = round(value, digits);
        int exponent = exponent(rounded);
        boolean isPlain = exponent >= -4 && exponent < digits;
        BigDecimal mantissa = isPlain
                ? rounded.setScale(digits - 1 - exponent, RoundingMode.HALF_EVEN)
                : rounded.movePointLeft(exponent).setScale(digits - 1, RoundingMode.HALF_EVEN);
        return plain(keepsZeros ? mantissa : mantissa.stripTrailingZeros(), keepsZeros)
                + (isPlain ? "" : suffix(exponent));
    }

    /** {@code %e} of a finite number without sign. @param keepsPoint the flag # */
    static String scientific(double value, int decimals, boolean keepsPoint) {
        BigDecimal rounded = round(value, decimals + 1);
        int exponent = exponent(rounded);
        return plain(rounded.movePointLeft(exponent).setScale(decimals, RoundingMode.HALF_EVEN), keepsPoint)
                + suffix(exponent);
    }

    /** {@code %f} of a finite number without sign. @param keepsPoint the flag # */
    static String fixed(double value, int decimals, boolean keepsPoint) {
        return plain(new BigDecimal(value).setScale(decimals, RoundingMode.HALF_EVEN), keepsPoint);
    }

    private static BigDecimal round(double value, int digits) {
        return new BigDecimal(value).round(new MathContext(digits, RoundingMode.HALF_EVEN));
    }

    private static int exponent(BigDecimal value) {
        return value.signum() == 0 ? 0 : value.precision() - value.scale() - 1;
    }

    private static String plain(BigDecimal value, boolean keepsPoint) {
        return value.toPlainString() + (keepsPoint && value.scale() <= 0 ? "." : "");
    }

    private static String suffix(int exponent) {
        return (exponent < 0 ? "e-" : "e+") + (Math.abs(exponent) < 10 ? "0" : "") + Math.abs(exponent);
    }
}
