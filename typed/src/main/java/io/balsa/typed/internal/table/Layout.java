package io.balsa.typed.internal.table;

import io.balsa.typed.internal.model.KeyComparator;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/** How the pages of a tree hold their rows. It is chosen by the first row, and affects neither behaviour nor hash. Immutable. */
final class Layout {
    /** Whether keys are stored as primitive longs. */
    final boolean hasNumericKeys;

    final Comparator<Object> order;
    final Packing packing;

    private final boolean hasIntegerKeys;

    /** @throws ClassCastException if the key has no order */
    Layout(Object key, @Nullable Object value) {
        hasIntegerKeys = key instanceof Integer;
        hasNumericKeys = hasIntegerKeys || key instanceof Long;
        order = KeyComparator.forKeysLike(key);
        packing = Packing.forValuesLike(value);
        var _ = order.compare(key, key);
    }

    long toNumber(Object key) {
        return hasIntegerKeys ? ((Integer) key).longValue() : ((Long) key).longValue();
    }

    Object toKey(long number) {
        if (hasIntegerKeys) {
            return (int) number;
        }
        return number;
    }
}
