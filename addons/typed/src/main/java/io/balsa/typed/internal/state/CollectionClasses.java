package io.balsa.typed.internal.state;

import io.balsa.typed.internal.model.ClassCache;
import io.balsa.typed.internal.model.Container;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** What the runtime class of a collection says about its behaviour. A snapshot holds only the declared type and the content. */
final class CollectionClasses {
    private static final Pattern IMMUTABLE = Pattern.compile(
            "java\\.util\\.(ImmutableCollections\\$|Collections\\$(Empty|Singleton|Copies|\\w+\\$Empty)).*");
    private static final Pattern IMMUTABLE_OF_GUAVA = Pattern.compile(".*\\.collect\\.\\w*Immutable.*");
    private static final Pattern PLAIN =
            Pattern.compile("java\\.util\\.(ArrayList|LinkedList|Vector|Stack|ArrayDeque|(LinkedHash|Tree)(Map|Set)"
                    + "|concurrent\\.(CopyOnWriteArrayList|ConcurrentLinkedDeque|ConcurrentSkipList(Map|Set)))");
    private static final Pattern VIEW = Pattern.compile(
            "java\\.util\\.(Arrays\\$ArrayList|.*SubList|ReverseOrder(List|Deque)View.*|Collections\\$(Synchronized|Checked).*)");
    private static final @Nullable VarHandle ACCESS_ORDER = findAccessOrder();
    private static final ClassValue<Category> CATEGORIES = new ClassCache<>() {
        @Override
        protected Category computeValue(Class<?> type) {
            return categorize(type);
        }
    };

    enum Category {
        IMMUTABLE,
        /** Changes only if the collection behind it does. */
        READ_ONLY_VIEW,
        /** Owns its content, and behaves like the class that a codec creates. */
        PLAIN,
        /** Behaves like that class, but may be backed by another collection. */
        VIEW,
        OTHER
    }

    private CollectionClasses() {}

    static Category categoryOf(Object value) {
        return CATEGORIES.get(value.getClass());
    }

    /** Whether nothing can be changed through an object of this class. */
    static boolean isReadOnly(Class<?> type) {
        Category category = CATEGORIES.get(type);
        return category == Category.IMMUTABLE || category == Category.READ_ONLY_VIEW;
    }

    private static Category categorize(Class<?> type) {
        String name = type.getName();
        if (IMMUTABLE.matcher(name).matches() || isImmutableInLibrary(name)) {
            return Category.IMMUTABLE;
        }
        if (name.startsWith("java.util.Collections$Unmodifiable")) {
            return Category.READ_ONLY_VIEW;
        }
        if (type.isArray() || PLAIN.matcher(name).matches()) {
            return Category.PLAIN;
        }
        if (VIEW.matcher(name).matches()) {
            return Category.VIEW;
        }
        boolean addsNoBehaviour = Arrays.stream(type.getDeclaredMethods()).allMatch(Method::isSynthetic);
        return addsNoBehaviour ? categorize(type.getSuperclass()) : Category.OTHER;
    }

    /** Each string begins with its package, without escapes, so that a build that relocates the library rewrites it. */
    private static boolean isImmutableInLibrary(String name) {
        return name.startsWith("org.pcollections.")
                || name.startsWith("kotlin.collections.Empty")
                || (name.startsWith("com.google.common.collect.")
                        && IMMUTABLE_OF_GUAVA.matcher(name).matches());
    }

    /** Null if the value behaves like the collection that a codec creates for its declared type. */
    static @Nullable String describeIfUnusual(Part part, Object value) {
        if (part.container == null || part.isTable()) {
            return null;
        }
        String name = value.getClass().getName();
        if (value instanceof LinkedHashMap<?, ?> map && isInAccessOrder(map)) {
            return name + " in access order";
        }
        if (Container.hasComparator(value)) {
            return name + " with a Comparator";
        }
        Category category = categoryOf(value);
        boolean isWritable = category == Category.PLAIN || category == Category.VIEW;
        boolean losesSorting = (value instanceof SortedMap || value instanceof SortedSet)
                && !part.container.kind().isSorted();
        return category == Category.OTHER || (isWritable && losesSorting) ? name : null;
    }

    /** Without the flags of {@code jvm.args}, it tries an emptied clone. */
    @SuppressWarnings("unchecked")
    private static boolean isInAccessOrder(LinkedHashMap<?, ?> map) {
        if (ACCESS_ORDER != null) {
            return (boolean) ACCESS_ORDER.get(map);
        }
        if (categoryOf(map) != Category.PLAIN) {
            return false;
        }
        LinkedHashMap<Integer, Integer> probe = (LinkedHashMap<Integer, Integer>) map.clone();
        probe.clear();
        List.of(1, 2, 1).forEach(key -> probe.put(key, key));
        return probe.sequencedKeySet().getFirst() == 2;
    }

    private static @Nullable VarHandle findAccessOrder() {
        try {
            return MethodHandles.privateLookupIn(LinkedHashMap.class, MethodHandles.lookup())
                    .findVarHandle(LinkedHashMap.class, "accessOrder", boolean.class);
        } catch (ReflectiveOperationException notOpen) {
            return null;
        }
    }
}
