package io.balsa.internal.client;

/** Numbers for the commands of this process, and which of them have no known outcome yet. They rise for as long as the process lives. Loop thread. */
public final class OpenNumbers {
    private static final int FIRST_WORDS = 16;

    /** A bit for each number from the lowest open one on, in a ring. */
    private long[] open = new long[FIRST_WORDS];

    private long lowest = 1;
    private long next = 1;

    /** Takes the next number. */
    public long take() {
        long number = next++;
        while ((number >> 6) - (lowest >> 6) >= open.length) {
            grow();
        }
        open[word(number)] |= 1L << number;
        return number;
    }

    /** The number that is taken next. */
    public long next() {
        return next;
    }

    /** The outcome of that command is known, or nobody needs it. */
    public void close(long number) {
        if (number < lowest) {
            return;
        }
        open[word(number)] &= ~(1L << number);
        if (number == lowest) {
            findLowest();
        }
    }

    /** The lowest number without a known outcome, or the next one. */
    public long lowest() {
        return lowest;
    }

    private void findLowest() {
        while (lowest < next) {
            long rest = open[word(lowest)] >>> lowest;
            if (rest != 0) {
                lowest += Long.numberOfTrailingZeros(rest);
                return;
            }
            lowest = Math.min(next, (lowest | 63) + 1);
        }
    }

    private int word(long number) {
        return (int) (number >> 6) & open.length - 1;
    }

    private void grow() {
        long[] smaller = open;
        open = new long[2 * smaller.length];
        for (long at = lowest >> 6; at < (lowest >> 6) + smaller.length; at++) {
            open[(int) at & open.length - 1] = smaller[(int) at & smaller.length - 1];
        }
    }
}
