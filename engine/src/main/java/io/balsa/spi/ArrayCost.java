package io.balsa.spi;

/**
 * The heap that a byte array takes under G1, whatever the size of its regions. It depends on the length alone, and the Redis example's replicated
 * memory limit counts with it, so a change would alter how a log is applied.
 *
 * @hidden Internal, not part of the API.
 */
public final class ArrayCost {
    /** The least that G1 divides the heap into. An array never shares two regions, and one of half a region has its regions for itself. */
    private static final int REGION = 1 << 20;

    /** From here on it matters how many arrays fit into a region. */
    private static final int LARGE = REGION / 32;

    private static final int HEADER = 16;

    private ArrayCost() {}

    /** Without its header, if it is short. */
    public static long of(int length) {
        if (length < LARGE) {
            return length;
        }
        long size = (long) length + HEADER;
        return size >= REGION / 2 ? Long.highestOneBit(size - 1) << 1 : REGION / (REGION / size);
    }
}
