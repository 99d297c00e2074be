package io.balsa.internal.client;

import java.util.Arrays;

/** Numbers for the commands of this process, and which of them have no known outcome yet. They rise for as long as the process lives. Loop thread. */
public final class OpenNumbers {
    private static final int FIRST_WORDS = 2;

    /** A bit for each number from the lowest open one on, in a ring. */
    private long[] open = new long[FIRST_WORDS];

    private long lowest = 1;
    private long next = 1;

    /** Takes the next numbers. @return the first of them */
    public long take(int count) {
        long first = next;
        next += count;
        while (((next - 1) >> 6) - (lowest >> 6) >= open.length) {
            grow();
        }
        for (long number = first; number < next; number = (number | 63) + 1) {
            open[word(number)] |= bits(number, next);
        }
        return first;
    }

    /** In the word of {@code from}: the bits from there up to before {@code end}. */
    private static long bits(long from, long end) {
        long fromOn = -1L << from;
        return end > (from | 63) ? fromOn : fromOn & ~(-1L << end);
    }

    /** The number that is taken next. */
    public long next() {
        return next;
    }

    /** The outcomes of these commands are known, or not needed. */
    public void close(long first, int count) {
        long end = first + count;
        for (long number = Math.max(first, lowest); number < end; number = (number | 63) + 1) {
            open[word(number)] &= ~bits(number, end);
        }
        if (first <= lowest) {
            findLowest();
        }
    }

    /** Their session has ended, so they must not count against the limits of the next. */
    public void closeAll() {
        Arrays.fill(open, 0);
        lowest = next;
    }

    public boolean isOpen(long number) {
        return number >= lowest && (open[word(number)] & 1L << number) != 0;
    }

    /** The lowest number without a known outcome, or the next one. */
    public long lowest() {
        return lowest;
    }

    /** Gives up a ring that has grown, when no number is open. */
    void shrink() {
        if (lowest == next && open.length > FIRST_WORDS) {
            open = new long[FIRST_WORDS];
        }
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
