package io.balsa.spi;

/**
 * The number of a command in its session, and the lowest one whose outcome the client does not know yet, in one long: results below that
 * need not be kept. The distance between the two is rounded up to eight significant bits, so that a few results more are kept.
 *
 * <p>There are numbers for 70 years of a million commands a second.
 *
 * @hidden Internal, not part of the API.
 */
public final class CommandNumber {
    private static final int MANTISSA_BITS = 8;
    private static final int MANTISSA = (1 << MANTISSA_BITS) - 1;
    private static final int DISTANCE_BITS = MANTISSA_BITS + 5;

    private CommandNumber() {}

    /** @param lowest at most {@code number} */
    public static long pack(long number, long lowest) {
        long distance = number - lowest;
        int shift = Math.max(0, Long.SIZE - Long.numberOfLeadingZeros(distance) - MANTISSA_BITS);
        long mantissa = distance + (1L << shift) - 1 >> shift;
        if (mantissa > MANTISSA) {
            mantissa >>= 1;
            shift++;
        }
        return number << DISTANCE_BITS | (long) shift << MANTISSA_BITS | mantissa;
    }

    public static long number(long packed) {
        return packed >>> DISTANCE_BITS;
    }

    /** The lowest open number, or a little less. */
    public static long lowest(long packed) {
        int shift = (int) (packed >> MANTISSA_BITS) & (1 << DISTANCE_BITS - MANTISSA_BITS) - 1;
        return Math.max(1, number(packed) - ((packed & MANTISSA) << shift));
    }
}
