package io.balsa.redis.store;

import java.util.Arrays;
import org.agrona.collections.IntHashSet;

/** Random numbers that follow from a seed, on every replica alike. */
final class Draw {
    private static final long STEP = 0x9e3779b97f4a7c15L;

    private long state;

    Draw(long seed) {
        state = Hash64.mix(seed + STEP);
    }

    /** From 0 up to but not {@code bound}. */
    int below(int bound) {
        state += STEP;
        return (int) Math.unsignedMultiplyHigh(Hash64.mix(state), bound);
    }

    /** So many different places below {@code size}; all of them in their order when there are no more. */
    int[] places(int count, int size) {
        int[] places = new int[Math.min(count, size)];
        if (count >= size) {
            Arrays.setAll(places, i -> i);
            return places;
        }
        // Floyd's: each choice of so many places is as likely as any other, and none is drawn twice.
        IntHashSet taken = new IntHashSet();
        for (int i = 0; i < count; i++) {
            int last = size - count + i;
            int at = below(last + 1);
            places[i] = taken.contains(at) ? last : at;
            taken.add(places[i]);
        }
        return places;
    }
}
