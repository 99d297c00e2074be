package io.balsa.typed.internal.state;

import io.balsa.typed.internal.model.Container;
import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import org.agrona.collections.ObjectHashSet;
import org.jspecify.annotations.Nullable;

/**
 * Stands in for a collection that is too large to build a second time: fails where adding the decoded elements or keys would reorder,
 * merge or reject them.
 */
final class KeyCheck {
    private final Part part;
    private final Container container;

    /** Null unless decoding can make different elements equal. */
    private final @Nullable Set<@Nullable Object> seen;

    private @Nullable Object previous;

    private KeyCheck(Part part, Container container, boolean remembers) {
        this.part = part;
        this.container = container;
        this.seen = remembers ? new HashSet<>() : null;
    }

    /** Null if the decoded keys need no check. */
    static @Nullable KeyCheck of(Part part, boolean omitsIgnored) {
        Container container = part.container;
        if (container == null) {
            return null;
        }
        boolean remembers = omitsIgnored
                && container == Container.LINKED_SET
                && part.reachable().stream()
                        .flatMap(each -> each.slots.stream())
                        .anyMatch(Part.Slot::isIgnored);
        return remembers || container.kind().isSorted() ? new KeyCheck(part, container, remembers) : null;
    }

    /** Checks the original, which needs no second copy of its elements. */
    static void checkOriginal(Part part, Object value) throws IOException {
        if (part.container == Container.DEQUE) {
            if (((Collection<?>) value).stream().anyMatch(Objects::isNull)) {
                throw new IOException(part.path + " holds null, which a restored Deque rejects");
            }
        } else if (part.container == Container.LINKED_SET && !part.hasImmutableItems) {
            Set<Object> distinct = new ObjectHashSet<>();
            for (Object element : (Collection<?>) value) {
                if (element != null && !distinct.add(element)) {
                    throw new IOException(problemOf(part));
                }
            }
        }
    }

    boolean isKey(int position) {
        return !container.kind().isMap() || position % 2 == 0;
    }

    /** Throws an unchecked exception, as a {@link PartReader} does. */
    void check(@Nullable Object key) {
        if (!(seen == null ? ascends(key) : seen.add(key))) {
            throw new IllegalArgumentException(problemOf(part));
        }
        previous = key;
    }

    @SuppressWarnings("unchecked")
    private boolean ascends(@Nullable Object key) {
        return key != null && (previous == null || ((Comparable<Object>) key).compareTo(previous) > 0);
    }

    private static String problemOf(Part part) {
        return part.path + " holds an element twice, or out of order. Do not change an element while it is in a set";
    }
}
