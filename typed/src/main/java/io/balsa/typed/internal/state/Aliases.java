package io.balsa.typed.internal.state;

import java.lang.reflect.Array;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds a mutable object that a state refers to twice. A snapshot restores it as two, so a later change would reach only one. */
public final class Aliases {
    private final Map<Object, String> paths = new IdentityHashMap<>();

    private Aliases() {}

    /** Describes the first such object; null if there is none. Byte arrays and read-only views count as constants. */
    public static @Nullable String find(Part root, Object state) {
        return new Aliases().visit(root, state, root.path);
    }

    private @Nullable String visit(Part part, @Nullable Object value, String path) {
        if (part.isImmutable || value == null || part.kind == Part.Kind.LEAF) {
            return null;
        }
        if (part.kind == Part.Kind.SEALED) {
            return visit(part.child(part.variantOf(value)), value, path);
        }
        if (part.mayBeMutable() && isMutable(value) && paths.put(value, path) instanceof String first) {
            return "the state holds one " + value.getClass().getSimpleName() + " twice, "
                    + (first.equals(path) ? "in " + path : "as " + first + " and as " + path);
        }
        if (part.hasImmutableItems) {
            return null;
        }
        Iterator<?> items = part.items(value);
        for (int i = 0; items.hasNext(); i++) {
            Object item = items.next();
            String step = part.kind == Part.Kind.RECORD ? "." + part.names().get(i) : "[]";
            if (!part.ignores(i) && visit(part.child(i), item, path + step) instanceof String found) {
                return found;
            }
        }
        return null;
    }

    private static boolean isMutable(Object value) {
        return switch (CollectionClasses.categoryOf(value)) {
            case IMMUTABLE, READ_ONLY_VIEW -> false;
            case PLAIN, VIEW, OTHER -> !value.getClass().isArray() || Array.getLength(value) > 0;
        };
    }
}
