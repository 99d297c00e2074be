package io.balsa.typed.internal.state;

import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** Finds out whether a state exceeds a rough size, in a time that depends on that size and not on the state. */
public final class SizeProbe {
    private static final int VALUE_BYTES = 32;

    private final boolean skipsShared;
    private long leftBytes;

    private SizeProbe(long bytes, boolean skipsShared) {
        this.leftBytes = bytes;
        this.skipsShared = skipsShared;
    }

    public static boolean exceeds(Part root, Object state, long bytes) {
        return !new SizeProbe(bytes, false).fits(root, state);
    }

    /** Omits what a snapshot can share with the live state: tables, and values that are immutable by their type. */
    public static boolean mutablePartsExceed(Part root, Object state, long bytes) {
        return !new SizeProbe(bytes, true).fits(root, state);
    }

    private boolean fits(Part part, @Nullable Object value) {
        if (value == null || (skipsShared && (part.isImmutable || part.isTable()))) {
            return true;
        }
        if (part.kind == Part.Kind.SEALED) {
            return fits(part.child(part.variantOf(value)), value);
        }
        leftBytes -= switch (value) {
            case String text -> text.length();
            case byte[] array -> array.length;
            default -> (long) VALUE_BYTES * part.itemCount(value);
        };
        if (part.kind != Part.Kind.LEAF && !(skipsShared && part.hasImmutableItems)) {
            Iterator<?> items = part.items(value);
            for (int i = 0; leftBytes >= 0 && items.hasNext(); i++) {
                fits(part.child(i), items.next());
            }
        }
        return leftBytes >= 0;
    }
}
