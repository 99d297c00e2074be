package io.balsa.typed.internal.state;

import io.balsa.typed.internal.model.SortOrder;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds sets and maps that iterate in another order in each JVM. The codecs create none, but the constructor of a record can. */
public final class IterationOrder {
    private IterationOrder() {}

    /** @throws AssertionError if the command holds one with more than one element */
    public static void requireStable(Part part, @Nullable Object command) {
        if (command == null || part.isImmutable) {
            return;
        }
        if (part.kind == Part.Kind.SEALED) {
            requireStable(part.child(part.variantOf(command)), command);
            return;
        }
        if (part.container != null && part.container.kind().isUnordered() && isUnstable(part, command)) {
            String kind = part.kind == Part.Kind.MAP ? "Map" : "Set";
            throw new AssertionError(
                    part.path + " holds a " + command.getClass().getName()
                            + ", whose iteration order differs between JVMs; in the constructor, copy it into a"
                            + " LinkedHash"
                            + kind + " or a Tree" + kind + " instead");
        }
        Iterator<?> items = part.items(command);
        for (int i = 0; items.hasNext(); i++) {
            requireStable(part.child(i), items.next());
        }
    }

    /** Applies {@link SortOrder#requireNatural} to every sorted collection of a request. */
    public static void requireNatural(Part part, @Nullable Object request) {
        if (request == null || part.kind == Part.Kind.LEAF) {
            return;
        }
        if (part.kind == Part.Kind.SEALED) {
            requireNatural(part.child(part.variantOf(request)), request);
            return;
        }
        if (SortOrder.appliesTo(part.container)) {
            SortOrder.requireNatural(request);
        }
        Iterator<?> items = part.items(request);
        for (int i = 0; items.hasNext(); i++) {
            requireNatural(part.child(i), items.next());
        }
    }

    private static boolean isUnstable(Part part, Object value) {
        int size = value instanceof Map<?, ?> map ? map.size() : ((Set<?>) value).size();
        boolean isSalted = value.getClass().getName().startsWith("java.util.ImmutableCollections");
        boolean isHashTable = value.getClass() == HashSet.class || value.getClass() == HashMap.class;
        return size > 1 && (isSalted || (isHashTable && hasIdentityHash(part.child(0))));
    }

    private static boolean hasIdentityHash(Part key) {
        return key.reachable().stream().map(part -> part.type.raw()).anyMatch(type -> type.isEnum() || type.isArray());
    }
}
