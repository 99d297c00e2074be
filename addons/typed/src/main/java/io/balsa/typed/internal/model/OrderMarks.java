package io.balsa.typed.internal.model;

import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * The comparators of the sorted sets and maps in one component of a reply, where their keys do not show them: one character for each
 * collection, inner ones first. The last one also stands for all that follow. A nested record has its own marks.
 *
 * <p>The codecs store the marks as an extra component, which a client that does not know them skips.
 */
public final class OrderMarks {
    public static final OrderMarks NONE = new OrderMarks("");

    static final char ASCENDING = 'a';
    static final char DESCENDING = 'd';
    /** The order of a table's record keys, and its reverse. */
    static final char BY_COMPONENTS = 'c';

    static final char BY_COMPONENTS_DESCENDING = 'r';
    static final char UNKNOWN = '?';

    private final String marks;
    private int position;

    /** For reading. {@code marks} is empty if none were stored. */
    public OrderMarks(String marks) {
        this.marks = marks;
    }

    char next() {
        return marks.isEmpty() ? ASCENDING : marks.charAt(Math.min(position++, marks.length() - 1));
    }

    /** Whether a component of this type can need marks. */
    public static boolean applyTo(DeclaredType type) {
        return SortOrder.appliesTo(Container.of(type.raw())) || (hasContent(type) && applyTo(type.content()));
    }

    private static boolean hasContent(DeclaredType type) {
        return type.raw().isArray() || type.raw() == Optional.class || Container.of(type.raw()) != null;
    }

    /** The marks of a component; empty if it needs none. */
    public static String of(DeclaredType type, @Nullable Object value) {
        Walk walk = new Walk();
        walk.visit(type, value);
        if (walk.needed.isEmpty() || walk.needed.equals(String.valueOf(ASCENDING))) {
            return "";
        }
        // A reader ignores this mark for a collection that has several keys.
        if (walk.needed.equals(String.valueOf(DESCENDING))
                || walk.all.chars().distinct().count() == 1) {
            return walk.needed;
        }
        // A plain set or map is not written in the order of its iteration.
        return walk.hasUnordered ? String.valueOf(UNKNOWN) : walk.all.toString();
    }

    private static final class Walk {
        private final StringBuilder all = new StringBuilder();
        /** The distinct marks of the collections whose order a reader cannot infer. */
        private String needed = "";

        private boolean hasUnordered;

        void visit(DeclaredType type, @Nullable Object value) {
            if (value == null) {
                return;
            }
            Container container = Container.of(type.raw());
            if (applyTo(type.content())) {
                hasUnordered |= container != null && container.kind().isUnordered();
                contentOf(value).forEach(each -> visit(type.content(), each));
            }
            if (SortOrder.appliesTo(container)) {
                char mark = markOf(value, type.arguments().getFirst().raw());
                all.append(mark);
                boolean isInferred = (mark == ASCENDING || mark == DESCENDING)
                        && contentOf(value).size() > 1;
                if (!isInferred && needed.indexOf(mark) < 0) {
                    needed += mark;
                }
            }
        }
    }

    private static Collection<?> contentOf(Object value) {
        return switch (value) {
            case Map<?, ?> map -> map.values();
            case Optional<?> optional -> optional.stream().toList();
            case Object[] array -> Arrays.asList(array);
            default -> (Collection<?>) value;
        };
    }

    private static char markOf(Object sorted, Class<?> key) {
        Comparator<?> comparator =
                sorted instanceof SortedMap<?, ?> map ? map.comparator() : ((SortedSet<?>) sorted).comparator();
        if (comparator == null || comparator.equals(Comparator.naturalOrder())) {
            return ASCENDING;
        }
        if (comparator instanceof KeyComparator) {
            return key.isRecord() ? BY_COMPONENTS : ASCENDING;
        }
        Comparator<?> reversed = comparator.reversed();
        if (reversed instanceof KeyComparator) {
            return key.isRecord() ? BY_COMPONENTS_DESCENDING : DESCENDING;
        }
        return reversed.equals(Comparator.naturalOrder()) ? DESCENDING : UNKNOWN;
    }
}
