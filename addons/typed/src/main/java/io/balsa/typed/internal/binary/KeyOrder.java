package io.balsa.typed.internal.binary;

import io.balsa.typed.internal.model.Container;
import io.balsa.typed.internal.schema.Scalar;
import io.balsa.typed.internal.schema.Shape;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The canonical order of the elements of a collection, or of the keys of a map. */
enum KeyOrder {
    /** Lists and linked collections: the order is part of the value. */
    ITERATION,
    /** Sorted collections. */
    SORTED,
    /** A plain set or map of scalar keys, whose own order may differ between JVMs. */
    NATURAL,
    /** Any other plain set or map: by the encoded bytes. */
    ENCODED;

    @SuppressWarnings("unchecked")
    private static final Comparator<@Nullable Object> ASCENDING =
            Comparator.nullsFirst((first, second) -> ((Comparable<Object>) first).compareTo(second));

    static KeyOrder of(Shape.Kind kind, Class<?> key) {
        if (kind.isUnordered()) {
            return Scalar.of(key) instanceof Scalar scalar && scalar.isKey() ? NATURAL : ENCODED;
        }
        return kind.isSorted() ? SORTED : ITERATION;
    }

    /** Whether a collection or map iterates in this order. Refuses a comparator in the state. */
    boolean isKeptBy(Object container, Output out) {
        if (out.purpose == Purpose.STATE) {
            Container.requireNoComparator(container);
        }
        return this == ITERATION || (this == SORTED && !Container.hasComparator(container));
    }

    /** Writes keys in this order, and calls {@code afterKey} after each. Every key is encoded once, however deeply sets are nested. */
    void writeSorted(Collection<?> keys, Coder coder, Output out, Consumer<@Nullable Object> afterKey) {
        @SuppressWarnings("ArrayRecordComponent")
        record Encoded(@Nullable Object key, byte[] bytes) {}
        List<Encoded> sorted = new ArrayList<>(keys.size());
        for (Object key : keys) {
            sorted.add(new Encoded(key, out.encodeAside(coder, key)));
        }
        sorted.sort((first, second) -> this == ENCODED
                ? Arrays.compareUnsigned(first.bytes, second.bytes)
                : ASCENDING.compare(first.key, second.key));
        for (Encoded each : sorted) {
            out.putRaw(each.bytes);
            afterKey.accept(each.key);
        }
    }

    /** Checks that the key of a request that was just read, from position {@code at}, may follow the previous one. */
    void check(Input in, @Nullable Object previous, int previousAt, @Nullable Object key, int at) {
        if (this != ITERATION && previous != null && in.isRequest()) {
            Input.require(
                    this == ENCODED ? in.precedes(previousAt, at) : ASCENDING.compare(previous, key) < 0,
                    "a set or map is not in canonical order");
        }
    }
}
