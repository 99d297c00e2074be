package io.balsa.typed.internal.table;

import io.balsa.typed.internal.model.KeyComparator;
import org.jspecify.annotations.Nullable;

/** The keys of a view, in ascending order. A bound is a key or a {@link Prefix}, or null if it is open. */
record KeyRange(
        @Nullable Object low, boolean includesLow, @Nullable Object high, boolean includesHigh) {
    static final KeyRange ALL = new KeyRange(null, true, null, true);

    boolean isAll() {
        return low == null && high == null;
    }

    boolean contains(Object key) {
        return isAll() || (!isBelow(key) && !isAbove(key));
    }

    boolean isBelow(Object key) {
        return low != null && exceeds(low, key, includesLow);
    }

    boolean isAbove(Object key) {
        return high != null && exceeds(key, high, includesHigh);
    }

    /** @throws IllegalArgumentException if the key is outside this range; an exclusive bound may equal one of its bounds */
    void requireBound(Object key, boolean isInclusive) {
        var _ = KeyComparator.INSTANCE.compare(key, key); // throws for null, and for a class without an order
        if (!(isInclusive ? this : new KeyRange(low, true, high, true)).contains(key)) {
            throw outOfRange(key);
        }
    }

    KeyRange withBound(boolean isHigh, Object key, boolean isInclusive) {
        return isHigh
                ? new KeyRange(low, includesLow, key, isInclusive)
                : new KeyRange(key, isInclusive, high, includesHigh);
    }

    static IllegalArgumentException outOfRange(Object key) {
        return new IllegalArgumentException("the key " + key + " is outside the range of this view");
    }

    private static boolean exceeds(Object first, Object second, boolean mayEqual) {
        return Prefix.compare(first, second) >= (mayEqual ? 1 : 0);
    }
}
