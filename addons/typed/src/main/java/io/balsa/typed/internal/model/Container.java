package io.balsa.typed.internal.model;

import io.balsa.typed.internal.schema.Shape.Kind;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;
import org.pcollections.TreePVector;

/** The supported collections and maps. A decoder fills {@link #newCollection} or {@link #newMap}, and passes it to {@link #finish}. */
public enum Container {
    LIST(Kind.LIST),
    DEQUE(Kind.LIST),
    SET(Kind.SET),
    LINKED_SET(Kind.LINKED_SET),
    SORTED_SET(Kind.SORTED_SET),
    MAP(Kind.MAP),
    LINKED_MAP(Kind.LINKED_MAP),
    SORTED_MAP(Kind.SORTED_MAP),
    PERSISTENT_LIST(Kind.LIST),
    PERSISTENT_SET(Kind.SORTED_SET),
    PERSISTENT_MAP(Kind.SORTED_MAP),
    TABLE(Kind.SORTED_MAP);

    /** By name, because the package of the API depends on this one. */
    private static final String TABLE_CLASS = "io.balsa.typed.Table";

    /** Not a {@code switch}: a build that relocates packages rewrites these strings, but not the hash codes that a switch compiles to. */
    private static final Map<String, Container> BY_NAME = Map.ofEntries(
            Map.entry("java.util.List", LIST),
            Map.entry("java.util.ArrayList", LIST),
            Map.entry("java.util.Deque", DEQUE),
            Map.entry("java.util.ArrayDeque", DEQUE),
            Map.entry("java.util.Set", SET),
            Map.entry("java.util.SequencedSet", LINKED_SET),
            Map.entry("java.util.LinkedHashSet", LINKED_SET),
            Map.entry("java.util.SortedSet", SORTED_SET),
            Map.entry("java.util.NavigableSet", SORTED_SET),
            Map.entry("java.util.TreeSet", SORTED_SET),
            Map.entry("java.util.Map", MAP),
            Map.entry("java.util.SequencedMap", LINKED_MAP),
            Map.entry("java.util.LinkedHashMap", LINKED_MAP),
            Map.entry("java.util.SortedMap", SORTED_MAP),
            Map.entry("java.util.NavigableMap", SORTED_MAP),
            Map.entry("java.util.TreeMap", SORTED_MAP),
            Map.entry("org.pcollections.PVector", PERSISTENT_LIST),
            Map.entry("org.pcollections.TreePVector", PERSISTENT_LIST),
            Map.entry("org.pcollections.PSortedSet", PERSISTENT_SET),
            Map.entry("org.pcollections.TreePSet", PERSISTENT_SET),
            Map.entry("org.pcollections.PSortedMap", PERSISTENT_MAP),
            Map.entry("org.pcollections.TreePMap", PERSISTENT_MAP),
            Map.entry(TABLE_CLASS, TABLE));

    private final Kind kind;

    Container(Kind kind) {
        this.kind = kind;
    }

    /** Null if a component cannot be declared as that class. Goes by name, because PCollections is optional. */
    public static @Nullable Container of(Class<?> declared) {
        return BY_NAME.get(declared.getName());
    }

    /** Whether the value is a sorted set or map with another order than the natural one. */
    public static boolean hasComparator(Object value) {
        Comparator<?> comparator = switch (value) {
            case SortedSet<?> set -> set.comparator();
            case SortedMap<?, ?> map -> map.comparator();
            default -> null;
        };
        if (comparator instanceof KeyComparator) {
            // Copied from a table. Its order is the natural one, except for records.
            return value instanceof SortedSet<?> set && !set.isEmpty() && set.first() instanceof Record;
        }
        return comparator != null && !comparator.equals(Comparator.naturalOrder());
    }

    /** @throws IllegalArgumentException if a snapshot would lose the value's order */
    public static void requireNoComparator(Object value) {
        if (hasComparator(value)) {
            throw new IllegalArgumentException("a snapshot cannot hold the Comparator of a sorted set or map;"
                    + " use the natural order, and make the elements Comparable");
        }
    }

    public Kind kind() {
        return kind;
    }

    public boolean isPersistent() {
        return this == PERSISTENT_LIST || this == PERSISTENT_SET || this == PERSISTENT_MAP;
    }

    public Collection<@Nullable Object> newCollection() {
        if (kind == Kind.LIST) {
            return this == DEQUE ? new ArrayDeque<>() : new ArrayList<>();
        }
        return kind.isSorted() ? new TreeSet<>() : new LinkedHashSet<>();
    }

    public Map<@Nullable Object, @Nullable Object> newMap() {
        if (this == TABLE) {
            return TableFactory.create();
        }
        return kind.isSorted() ? new TreeMap<>() : new LinkedHashMap<>();
    }

    /** The decoded value with this content. */
    public Object finish(Object filled) {
        return isPersistent() ? Persistent.copyOf(filled) : filled;
    }

    Object empty() {
        return finish(kind.isMap() ? newMap() : newCollection());
    }

    private static final class TableFactory {
        private static final MethodHandle CONSTRUCTOR = findConstructor();

        private static MethodHandle findConstructor() {
            try {
                return MethodHandles.lookup()
                        .findConstructor(Class.forName(TABLE_CLASS), MethodType.methodType(void.class));
            } catch (ReflectiveOperationException e) {
                throw new LinkageError(TABLE_CLASS, e);
            }
        }

        @SuppressWarnings("unchecked")
        static Map<@Nullable Object, @Nullable Object> create() {
            try {
                return (Map<@Nullable Object, @Nullable Object>) CONSTRUCTOR.invoke();
            } catch (Throwable e) {
                throw Records.unchecked(e);
            }
        }
    }

    /** Loaded only if an application declares a type of PCollections. */
    private static final class Persistent {
        static Object copyOf(Object filled) {
            return switch (filled) {
                case SortedMap<?, ?> map -> TreePMap.fromSortedMap(map);
                case SortedSet<?> set -> TreePSet.fromSortedSet(set);
                default -> TreePVector.from((List<?>) filled);
            };
        }
    }
}
