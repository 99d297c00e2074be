package io.balsa.internal.request;

/** Arrays used as rings: the length is a power of two, and element {@code n} of a sequence lies at {@code n} modulo that length. */
final class Rings {
    static final long[] EMPTY = new long[0];

    private Rings() {}

    /** A ring of another length, which has room for the elements from {@code from} to before {@code to} and holds them. */
    static long[] resized(long[] ring, int length, long from, long to) {
        long[] other = length == 0 ? EMPTY : new long[length];
        for (long n = from; n < to; n++) {
            other[(int) n & (length - 1)] = ring[(int) n & (ring.length - 1)];
        }
        return other;
    }
}
