package io.balsa.internal.membership;

import java.util.function.LongSupplier;

/** Numbers that follow from one that was drawn (SplitMix64): drawing more of them moves no other draw. */
public final class NameSource implements LongSupplier {
    private long state;

    public NameSource(long seed) {
        state = seed;
    }

    @Override
    public long getAsLong() {
        state += 0x9e3779b97f4a7c15L;
        long mixed = (state ^ state >>> 30) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ mixed >>> 27) * 0x94d049bb133111ebL;
        return mixed ^ mixed >>> 31;
    }
}
