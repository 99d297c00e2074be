package io.balsa.typed.internal.model;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The order of sorted sets and maps in calls. The bytes hold no comparator, so a request must have none. That of a reply is inferred from
 * its keys, or read from its {@link OrderMarks}.
 */
public final class SortOrder {
    private static final String ADVICE = "; to keep its order, declare it as a SequencedSet or SequencedMap";

    private SortOrder() {}

    /** Whether a value that is declared so can have a comparator, and is sorted again when it is decoded. */
    public static boolean appliesTo(@Nullable Container declared) {
        return declared == Container.SORTED_SET
                || declared == Container.SORTED_MAP
                || declared == Container.PERSISTENT_SET
                || declared == Container.PERSISTENT_MAP;
    }

    /** Whether a command, query or reply of this type can hold such a value. */
    public static boolean occursIn(Class<?> root) {
        return DeclaredTypes.of(root, false).stream().anyMatch(type -> appliesTo(Container.of(type.raw())));
    }

    /** @throws IllegalArgumentException if the state machine would get this part of a request in another order */
    public static void requireNatural(Object sorted) {
        if (Container.hasComparator(sorted)) {
            throw new IllegalArgumentException(
                    "a command or query cannot hold the Comparator of a sorted set or map" + ADVICE);
        }
    }

    /**
     * The sorted set or map that iterates like a decoded linked one.
     *
     * @throws IllegalArgumentException if that is neither ascending nor descending
     */
    public static Object restore(Container declared, Object linked, OrderMarks marks) {
        if (linked instanceof Map<?, ?> entries) {
            Map<Object, @Nullable Object> map = new TreeMap<>(comparatorOf(entries.keySet(), marks.next()));
            map.putAll(entries);
            return declared.finish(map);
        }
        Collection<?> elements = (Collection<?>) linked;
        Collection<Object> set = new TreeSet<>(comparatorOf(elements, marks.next()));
        set.addAll(elements);
        return declared.finish(set);
    }

    /** Null for the natural order. */
    private static @Nullable Comparator<Object> comparatorOf(Collection<?> keys, char mark) {
        for (Object key : keys) {
            if (key == null) {
                throw new IllegalArgumentException("a sorted set or map has a null key" + ADVICE);
            }
        }
        return switch (mark) {
            case OrderMarks.ASCENDING -> inferredFrom(keys);
            case OrderMarks.DESCENDING -> keys.size() > 1 ? inferredFrom(keys) : Collections.reverseOrder();
            case OrderMarks.BY_COMPONENTS -> KeyComparator.INSTANCE;
            case OrderMarks.BY_COMPONENTS_DESCENDING -> KeyComparator.INSTANCE.reversed();
            default -> throw unknownOrder();
        };
    }

    private static IllegalArgumentException unknownOrder() {
        return new IllegalArgumentException("a sorted set or map has a Comparator that a reply cannot hold, such as"
                + " any but the natural order and Comparator.reverseOrder()" + ADVICE);
    }

    @SuppressWarnings("unchecked")
    private static @Nullable Comparator<Object> inferredFrom(Collection<?> keys) {
        boolean rises = false;
        boolean falls = false;
        Object previous = null;
        for (Object key : keys) {
            int order = previous == null ? 0 : ((Comparable<Object>) previous).compareTo(key);
            rises |= order < 0;
            falls |= order > 0;
            previous = key;
        }
        if (rises && falls) {
            throw unknownOrder();
        }
        return falls ? Collections.reverseOrder() : null;
    }
}
