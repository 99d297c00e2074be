package io.balsa.typed.internal.state;

import java.lang.reflect.Array;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds a mutable object that a state refers to twice. A snapshot restores it as two, so a later change would reach only one. It keeps one
 * reference for each mutable collection or array, and visits neither the rows of tables nor what is immutable by its type.
 */
public final class Aliases {
    private static final Class<?> FIXED_SIZE_LIST = Arrays.asList(1, 2).getClass();

    private final Predicate<Object> isSought;
    /** The path to the object that was found, built on the way back. */
    private final Deque<String> path = new ArrayDeque<>();

    private Aliases(Predicate<Object> isSought) {
        this.isSought = isSought;
    }

    /** Describes the first such object and what to do; null if there is none. Byte arrays and read-only views count as constants. */
    @SuppressWarnings("ReferenceEquality")
    public static @Nullable String find(Part root, Object state) {
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        Aliases second = new Aliases(value -> !seen.add(value));
        Object shared = second.visit(root, state);
        if (shared == null) {
            return null;
        }
        Aliases first = new Aliases(value -> value == shared);
        var _ = first.visit(root, state);
        String one = root.path + String.join("", first.path);
        String other = root.path + String.join("", second.path);
        return "the state holds one " + shared.getClass().getSimpleName() + " twice, "
                + (one.equals(other) ? "in " + one : "as " + one + " and as " + other)
                + ". A restore makes two of it, so a restarted replica would diverge at its next change. Keep it in one"
                + " place and refer to it by a key, copy it, or make it immutable";
    }

    private @Nullable Object visit(Part part, @Nullable Object value) {
        if (part.isImmutable || value == null || part.kind == Part.Kind.LEAF) {
            return null;
        }
        if (part.kind == Part.Kind.SEALED) {
            return visit(part.child(part.variantOf(value)), value);
        }
        if (part.mayBeMutable() && isMutable(value) && isSought.test(value)) {
            return value;
        }
        if (part.hasImmutableItems) {
            return null;
        }
        Iterator<?> items = part.items(value);
        for (int i = 0; items.hasNext(); i++) {
            Object item = items.next();
            Object found = part.ignores(i) ? null : visit(part.child(i), item);
            if (found != null) {
                path.addFirst(part.kind == Part.Kind.RECORD ? "." + part.names().get(i) : "[]");
                return found;
            }
        }
        return null;
    }

    private static boolean isMutable(Object value) {
        if (value.getClass() == FIXED_SIZE_LIST) {
            return !((List<?>) value).isEmpty();
        }
        return value.getClass().isArray()
                ? Array.getLength(value) > 0
                : !CollectionClasses.isReadOnly(value.getClass());
    }
}
