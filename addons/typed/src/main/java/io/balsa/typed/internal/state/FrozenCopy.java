package io.balsa.typed.internal.state;

import io.balsa.typed.internal.model.ClassFiles;
import io.balsa.typed.internal.model.Container;
import io.balsa.typed.internal.model.Records;
import io.balsa.typed.internal.table.Loan;
import io.balsa.typed.internal.table.Tables;
import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Copies a state that has tables for a snapshot, or an initial state. It shares pages and immutable parts, and copies the rest. */
public final class FrozenCopy {
    /** Copying more would hold up heartbeats, so such a state is written like any other large mutable one. */
    private static final int MAX_ITEMS = 500_000;

    private static final int PRIMITIVES_PER_ITEM = 16;

    /** Null for a copy that is kept. */
    private final @Nullable Loan loan;

    private long items;

    private FrozenCopy(@Nullable Loan loan) {
        this.loan = loan;
    }

    /** A copy that may be read until the loan ends. Null if the state declares no table, or its other mutable parts are large. */
    @SuppressWarnings("unchecked")
    public static <S> @Nullable S of(Part root, S state, Loan loan) {
        if (!declaresTable(root)) {
            return null;
        }
        FrozenCopy copier = new FrozenCopy(loan);
        Object copy = copier.copy(root, state);
        return copier.isTooLarge() ? null : (S) copy;
    }

    /** A copy of any size that shares nothing mutable with the state, and may be changed. */
    @SuppressWarnings({"unchecked", "NullAway"}) // only a null state has a null copy
    public static <S> S independentOf(Part root, S state) {
        return (S) new FrozenCopy(null).copy(root, state);
    }

    public static boolean declaresTable(Part root) {
        return root.reachable().stream().anyMatch(Part::isTable);
    }

    /** Whether a copy and its binary encoding run none of the application's code, nor a set's, on anything that holds a table. */
    public static boolean hidesTables(Part root) {
        return root.reachable().stream()
                .filter(part -> !part.isTable() && declaresTable(part))
                .allMatch(part -> switch (part.kind) {
                    case RECORD ->
                        ClassFiles.hasPlainConstructor(part.type.raw())
                                && ClassFiles.hasPlainAccessors(part.type.raw());
                    case COLLECTION -> part.container == Container.LIST;
                    case MAP -> part.child(0).kind == Part.Kind.LEAF;
                    case LEAF, SEALED, OPTIONAL, ARRAY -> true;
                });
    }

    private boolean isTooLarge() {
        return loan != null && items > MAX_ITEMS;
    }

    private @Nullable Object copy(Part part, @Nullable Object value) {
        if (value == null || part.isImmutable || (loan == null && Sharing.isImmutable(part, value))) {
            return value;
        }
        if (part.isTable()) {
            return loan == null ? Tables.copyOf(value) : Tables.copyOf(value, loan);
        }
        if (part.kind == Part.Kind.SEALED) {
            return copy(part.child(part.variantOf(value)), value);
        }
        if (value.getClass().isArray() && value.getClass().getComponentType().isPrimitive()) {
            return copyPrimitives(value);
        }
        Container.requireNoComparator(value);
        items += part.itemCount(value);
        List<@Nullable Object> copies = new ArrayList<>();
        for (Iterator<?> each = part.items(value); each.hasNext() && !isTooLarge(); ) {
            copies.add(copy(part.child(copies.size()), each.next()));
        }
        return isTooLarge() ? null : assemble(part, value, copies);
    }

    private @Nullable Object copyPrimitives(Object array) {
        int length = Array.getLength(array);
        items += length / PRIMITIVES_PER_ITEM;
        if (isTooLarge()) {
            return null;
        }
        Object copy = Array.newInstance(array.getClass().getComponentType(), length);
        System.arraycopy(array, 0, copy, 0, length);
        return copy;
    }

    private static Object assemble(Part part, Object original, List<@Nullable Object> copies) {
        Container container = part.container;
        if (container == null) {
            return switch (original) {
                case Object[] array -> copies.toArray(array.clone());
                case Optional<?> optional -> optional.map(_ -> copies.getFirst());
                default -> construct(part.type.raw(), copies);
            };
        }
        if (part.kind == Part.Kind.COLLECTION) {
            Collection<@Nullable Object> elements = container.newCollection();
            elements.addAll(copies);
            return container.finish(elements);
        }
        Map<@Nullable Object, @Nullable Object> map = container.newMap();
        for (int i = 0; i < copies.size(); i += 2) {
            map.put(copies.get(i), copies.get(i + 1));
        }
        return container.finish(map);
    }

    private static Object construct(Class<?> type, List<@Nullable Object> components) {
        try {
            return Records.create(type, components.toArray());
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(
                    "the constructor of " + type.getSimpleName() + " rejects the state: " + e, e);
        }
    }
}
