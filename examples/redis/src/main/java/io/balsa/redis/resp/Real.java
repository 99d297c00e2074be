package io.balsa.redis.resp;

import java.math.BigDecimal;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Floating-point numbers as text, as Redis reads and writes them. */
public final class Real {
    private static final Pattern DECIMAL = Pattern.compile("[+-]?(\\d+\\.?\\d*|\\.\\d+)([eE][+-]?\\d+)?");
    private static final Pattern HEXADECIMAL =
            Pattern.compile("[+-]?0[xX]([0-9a-fA-F]+\\.?[0-9a-fA-F]*|\\.[0-9a-fA-F]+)([pP][+-]?\\d+)?");
    private static final Pattern INFINITY = Pattern.compile("(?i)[+-]?inf(inity)?");

    /** More characters than any number needs. */
    private static final int LONGEST = 512;

    /** Whole numbers up to here have no exponent. */
    private static final double LARGEST_WHOLE = 0x1p62;

    /** Digits that a number without exponent may have beyond those that it needs. */
    private static final int MOST_ZEROS = 7;

    private Real() {}

    /** The number; null when the text is none, or too great a one. */
    public static @Nullable Double parse(String text) {
        if (text.length() > LONGEST) {
            return null;
        }
        if (INFINITY.matcher(text).matches()) {
            return text.startsWith("-") ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
        }
        boolean isHexadecimal = HEXADECIMAL.matcher(text).matches();
        if (!isHexadecimal && !DECIMAL.matcher(text).matches()) {
            return null;
        }
        boolean needsExponent = isHexadecimal && text.indexOf('p') < 0 && text.indexOf('P') < 0;
        double number = Double.parseDouble(needsExponent ? text + "p0" : text);
        return Double.isInfinite(number) ? null : (Double) number;
    }

    /** The shortest text that reads as the same number. */
    public static String format(double number) {
        if (Double.isInfinite(number)) {
            return number > 0 ? "inf" : "-inf";
        }
        if (Double.isNaN(number)) {
            return "nan";
        }
        if (number == (long) number && Math.abs(number) < LARGEST_WHOLE) {
            return number == 0 && 1 / number < 0 ? "-0" : Long.toString((long) number);
        }
        BigDecimal exact = new BigDecimal(Double.toString(Math.abs(number))).stripTrailingZeros();
        String digits = exact.unscaledValue().toString();
        return (number < 0 ? "-" : "") + place(digits, -exact.scale());
    }

    /** The digits times ten to that power. */
    private static String place(String digits, int power) {
        int exponent = digits.length() - 1 + power;
        if (power >= 0 && exponent < digits.length() + MOST_ZEROS) {
            return digits + "0".repeat(power);
        }
        if (power < 0 && (power > -MOST_ZEROS || Math.abs(exponent) < 4)) {
            int whole = digits.length() + power;
            return whole > 0
                    ? digits.substring(0, whole) + "." + digits.substring(whole)
                    : "0." + "0".repeat(-whole) + digits;
        }
        String fraction = digits.length() > 1 ? "." + digits.substring(1) : "";
        return digits.charAt(0) + fraction + "e" + (exponent < 0 ? "-" : "+") + Math.abs(exponent);
    }
}
