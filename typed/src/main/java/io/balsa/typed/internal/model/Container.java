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

    private final Kind kind;

    Container(Kind kind) {
        this.kind = kind;
    }

    /** Null if a component cannot be declared as that class. Goes by name, because PCollections is optional. */
    public static @Nullable Container of(Class<?> declared) {
        return switch (declared.getName()) {
            case "java.util.List", "java.util.ArrayList" -> LIST;
            case "java.util.Deque", "java.util.ArrayDeque" -> DEQUE;
            case "java.util.Set" -> SET;
            case "java.util.SequencedSet", "java.util.LinkedHashSet" -> LINKED_SET;
            case "java.util.SortedSet", "java.util.NavigableSet", "java.util.TreeSet" -> SORTED_SET;
            case "java.util.Map" -> MAP;
            case "java.util.SequencedMap", "java.util.LinkedHashMap" -> LINKED_MAP;
            case "java.util.SortedMap", "java.util.NavigableMap", "java.util.TreeMap" -> SORTED_MAP;
            case "org.pcollections.PVector", "org.pcollections.TreePVector" -> PERSISTENT_LIST;
            case "org.pcollections.PSortedSet", "org.pcollections.TreePSet" -> PERSISTENT_SET;
            case "org.pcollections.PSortedMap", "org.pcollections.TreePMap" -> PERSISTENT_MAP;
            case TABLE_CLASS -> TABLE;
            default -> null;
        };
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
