package io.balsa.typed.internal.schema;

import java.math.BigDecimal;

/**
 * Bounds on a decoded value.
 *
 * @param maxDepth levels of records, sealed interfaces and collections
 * @param maxDigits of a big number, and also the greatest magnitude of its scale
 */
public record Limits(int maxDepth, int maxDigits) {
    /** For replies and the state. The depth is Jackson's, so that both formats hold the same values. */
    public static final Limits STORED = new Limits(500, Integer.MAX_VALUE);

    /** For commands and queries, unless the protocol has others. */
    public static final Limits DEFAULT = new Limits(250, 1000);

    /** Leaves room for the levels that a reply or the state puts around a command. */
    public static final int MAX_REQUEST_DEPTH = 450;

    /** The depth of a schema that is in force while the members have no command in common. */
    public static final int NO_COMMANDS = 0;

    public void checkDepth(int depth) {
        if (depth > maxDepth) {
            throw new IllegalArgumentException("the nesting depth exceeds " + maxDepth);
        }
    }

    /** Arithmetic on a number as short as {@code 1e999999999} takes minutes or throws. */
    public BigDecimal check(BigDecimal number) {
        // The bit length comes first, because counting the digits of a huge number is slow too.
        if (maxDigits != Integer.MAX_VALUE
                && (Math.abs((long) number.scale()) > maxDigits
                        || number.unscaledValue().bitLength() > 4L * maxDigits
                        || number.precision() > maxDigits)) {
            throw new IllegalArgumentException("the digits or the scale of a number exceed " + maxDigits);
        }
        return number;
    }
}
