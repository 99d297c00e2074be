package io.balsa.internal.membership;

/**
 * A member that is readmitted begins a new generation. That stands in the number of its life, above the count of its starts. So every frame
 * tells it, and every life of a later generation is newer than all lives before, whatever their directories.
 */
public final class Generations {
    /** With it a life fills the 31 bits that an envelope has for the life of its receiver. */
    public static final int LAST = 127;

    private static final int SHIFT = 24;

    private Generations() {}

    /** Of a life; 0 for a member that was never readmitted. */
    public static int of(long life) {
        return (int) (life >>> SHIFT);
    }

    /** How often the directory of that life was started. */
    public static long startsOf(long life) {
        return life & ((1L << SHIFT) - 1);
    }

    /** As whom a frame addresses that life of the process with that origin. */
    public static long addressOf(long life, int origin) {
        return Incarnation.addressOf(life, origin);
    }

    /** The life of a directory of that generation which was started so often. */
    public static long lifeOf(int generation, long starts) {
        return ((long) generation << SHIFT) + starts;
    }
}
