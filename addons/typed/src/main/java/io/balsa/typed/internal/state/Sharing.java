package io.balsa.typed.internal.state;

import java.lang.reflect.Array;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** Decides whether another thread may read a value while the event loop changes the state. Skips whatever is immutable by its type. */
public final class Sharing {
    private Sharing() {}

    /** Whether nothing in the value can change. */
    public static boolean isImmutable(Part part, @Nullable Object value) {
        return find(part, value, value, false) == null;
    }

    /**
     * The path of a mutable part that a copy shares with the state, or null. A read-only view in the state counts as immutable, as its author
     * intends; if it does change, the snapshot differs from the state's hash.
     */
    public static @Nullable String findShared(Part part, Object state, Object copy) {
        return find(part, state, copy, true);
    }

    private static @Nullable String find(
            Part part, @Nullable Object original, @Nullable Object copy, boolean trustsViews) {
        if (part.isImmutable || original == null || copy == null) {
            return null;
        }
        if (part.kind == Part.Kind.SEALED) {
            int variant = part.variantOf(original);
            return variant == part.variantOf(copy) ? find(part.child(variant), original, copy, trustsViews) : null;
        }
        if (part.mayBeMutable() && isShared(original, copy, trustsViews)) {
            return part.path;
        }
        if (part.hasImmutableItems) {
            return null;
        }
        Iterator<?> originals = part.items(original);
        Iterator<?> copies = part.items(copy);
        for (int i = 0; originals.hasNext() && copies.hasNext(); i++) {
            String path = find(part.child(i), originals.next(), copies.next(), trustsViews);
            if (path != null && !(trustsViews && part.ignores(i))) {
                return path;
            }
        }
        return null;
    }

    /** A view in the place of a collection of another class may be a view of that collection. */
    @SuppressWarnings("ReferenceEquality")
    private static boolean isShared(Object original, Object copy, boolean trustsViews) {
        return switch (CollectionClasses.categoryOf(copy)) {
            case IMMUTABLE -> false;
            case PLAIN -> original == copy && !(copy.getClass().isArray() && Array.getLength(copy) == 0);
            case READ_ONLY_VIEW -> !trustsViews || original.getClass() != copy.getClass();
            case VIEW, OTHER -> original == copy || original.getClass() != copy.getClass();
        };
    }
}
