package io.balsa.internal.membership;

import io.balsa.internal.membership.KnownIncarnations.Verdict;

/**
 * One life of a node, as others can tell it from every other.
 *
 * @param number of the life of its data directory, from 1, with its {@link Generations generation}; 0 for none
 * @param origin names the directory in its upper 20 bits, drawn when the directory got its name, and the process in its lower 12, drawn
 *               at each start; 0 when the node tells none, as released ones do
 */
record Incarnation(long number, int origin) {
    static final Incarnation NONE = new Incarnation(0, 0);
    static final int START_BITS = 12;

    private static final int ORIGIN_SHIFT = 31;
    private static final long NUMBER_MASK = (1L << ORIGIN_SHIFT) - 1;

    /** What a life that claims to be this node's is, seen from this one, the newest known. */
    Verdict compare(long otherNumber, int otherOrigin) {
        if (Generations.of(otherNumber) > Generations.of(number)) {
            return Verdict.NEWER;
        }
        boolean isNamed = origin != 0 && otherOrigin != 0;
        if (isNamed && origin >>> START_BITS != otherOrigin >>> START_BITS) {
            return Verdict.OTHER_DIRECTORY;
        }
        if (otherNumber != number) {
            return otherNumber > number ? Verdict.NEWER : Verdict.OLDER;
        }
        return isNamed && origin != otherOrigin ? Verdict.TWICE : Verdict.KNOWN;
    }

    /** Number and origin in one, always negative: nobody takes it for a number alone. */
    long address() {
        return addressOf(number, origin);
    }

    /** As {@link #address}, without an object, because each received frame needs it. */
    static long addressOf(long number, int origin) {
        return origin == 0 ? number : Long.MIN_VALUE | (origin & 0xffffffffL) << ORIGIN_SHIFT | number & NUMBER_MASK;
    }

    /** The life that an address means. */
    static Incarnation of(long address) {
        return address >= 0
                ? new Incarnation(address, 0)
                : new Incarnation(address & NUMBER_MASK, (int) (address >>> ORIGIN_SHIFT));
    }
}
