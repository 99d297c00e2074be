package io.balsa.typed.internal.model;

import io.balsa.typed.internal.schema.Shape.Kind;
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
    PERSISTENT_MAP(Kind.SORTED_MAP);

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
        return kind.isSorted() ? new TreeMap<>() : new LinkedHashMap<>();
    }

    /** The decoded value with this content. */
    public Object finish(Object filled) {
        return isPersistent() ? Persistent.copyOf(filled) : filled;
    }

    Object empty() {
        return finish(kind.isMap() ? newMap() : newCollection());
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
