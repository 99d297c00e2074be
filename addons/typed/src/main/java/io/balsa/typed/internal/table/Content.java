package io.balsa.typed.internal.table;

import io.balsa.typed.internal.model.ClassCache;
import io.balsa.typed.internal.model.ClassFiles;
import io.balsa.typed.internal.model.Records;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodType;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A value that is compared as by its {@code equals}, but with byte arrays by their content, because a table returns copies of them. */
record Content(@Nullable Object value) {
    private static final ClassValue<List<MethodHandle>> GETTERS = new ClassValue<>() {
        @Override
        protected List<MethodHandle> computeValue(Class<?> type) {
            return Arrays.stream(type.getRecordComponents())
                    .map(each -> Records.getterOf(each).asType(MethodType.genericMethodType(1)))
                    .toList();
        }
    };

    private static final ClassValue<Equals> EQUALS = new ClassCache<>() {
        @Override
        protected Equals computeValue(Class<?> type) {
            try {
                if (!Modifier.isFinal(type.getMethod("equals", Object.class).getModifiers())) {
                    return Equals.WRITTEN;
                }
            } catch (NoSuchMethodException e) {
                throw new LinkageError("equals", e);
            }
            return ClassFiles.hasPlainEquals(type) ? Equals.GENERATED : Equals.EITHER;
        }
    };

    /** The {@code equals} of a record. Without its class file a generated one is {@code EITHER}, so both must give the same results. */
    private enum Equals {
        GENERATED,
        WRITTEN,
        EITHER
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Content content && areEqual(value, content.value);
    }

    @Override
    public int hashCode() {
        return hashOf(value);
    }

    /** Recognizes what a collection contains, by its own rule or by content. */
    static Predicate<@Nullable Object> isIn(Collection<?> values) {
        Set<Content> withBytes =
                values.stream().filter(Content::holdsBytes).map(Content::new).collect(Collectors.toSet());
        return value -> (!withBytes.isEmpty() && withBytes.contains(new Content(value))) || values.contains(value);
    }

    /** Avoids the generated {@code equals} of a record, which takes a stack frame for each component. */
    @SuppressWarnings("ReferenceEquality")
    static boolean areEqual(@Nullable Object first, @Nullable Object second) {
        if (first == second || first == null || second == null) {
            return first == second;
        }
        return switch (first) {
            case byte[] bytes -> second instanceof byte[] others && Arrays.equals(bytes, others);
            case Record _
            when first.getClass() == second.getClass() ->
                areAllEqual(partsOf(first), partsOf(second)) || equalsByOwnRule(first, second);
            case List<?> list -> second instanceof List<?> others && areAllEqual(list, others);
            case Optional<?> _ -> second instanceof Optional && areAllEqual(partsOf(first), partsOf(second));
            case Map.Entry<?, ?> _ -> second instanceof Map.Entry && areAllEqual(partsOf(first), partsOf(second));
            case Map<?, ?> map -> second instanceof Map<?, ?> other && haveEqualRows(map, other);
            default -> first.equals(second);
        };
    }

    /** For records with a component that differs, which a generated {@code equals} never finds equal. */
    private static boolean equalsByOwnRule(Object record, @Nullable Object other) {
        return switch (EQUALS.get(record.getClass())) {
            case GENERATED -> false;
            case WRITTEN -> record.equals(other);
            case EITHER -> {
                try {
                    yield record.equals(other);
                } catch (StackOverflowError generatedEqualsOfADeepRecord) {
                    yield false;
                }
            }
        };
    }

    /** A generated {@code equals} compares arrays by identity, so it finds a record unequal to a copy with other arrays. */
    private static boolean answersForItsArrays(Object record) {
        Equals kind = EQUALS.get(record.getClass());
        return kind == Equals.WRITTEN || (kind == Equals.EITHER && equalsByOwnRule(record, ImmutableValues.of(record)));
    }

    private static boolean areAllEqual(Collection<?> first, Collection<?> second) {
        if (first.size() != second.size()) {
            return false;
        }
        Iterator<?> others = second.iterator();
        for (Object each : first) {
            if (!areEqual(each, others.next())) {
                return false;
            }
        }
        return true;
    }

    private static boolean haveEqualRows(Map<?, ?> first, Map<?, ?> second) {
        if (first.size() != second.size()) {
            return false;
        }
        for (Map.Entry<?, ?> row : first.entrySet()) {
            if (!hasKey(second, row.getKey()) || !areEqual(row.getValue(), second.get(row.getKey()))) {
                return false;
            }
        }
        return true;
    }

    private static boolean hasKey(Map<?, ?> map, @Nullable Object key) {
        try {
            return map.containsKey(key);
        } catch (ClassCastException | NullPointerException notItsKind) {
            return false;
        }
    }

    /** The value's own hash code, unless it holds a byte array. */
    static int hashOf(@Nullable Object value) {
        if (value == null || !holdsBytes(value)) {
            return Objects.hashCode(value);
        }
        if (value instanceof byte[] bytes) {
            return Arrays.hashCode(bytes);
        }
        int hash = 0;
        for (Object part : partsOf(value)) {
            hash = (value instanceof Map ? hash : 31 * hash) + hashOf(part);
        }
        return hash;
    }

    /** A record with its own {@code equals} answers for its arrays itself. */
    private static boolean holdsBytes(@Nullable Object value) {
        if (value == null || value instanceof byte[]) {
            return value != null;
        }
        for (Object part : partsOf(value)) {
            if (holdsBytes(part)) {
                return !(value instanceof Record) || !answersForItsArrays(value);
            }
        }
        return false;
    }

    private static Collection<?> partsOf(Object value) {
        return switch (value) {
            case Record _ -> componentsOf(value);
            case List<?> list -> list;
            case Optional<?> optional -> optional.isEmpty() ? List.of() : List.of(optional.get());
            case Map.Entry<?, ?> entry -> Arrays.asList(entry.getKey(), entry.getValue());
            case Map<?, ?> map -> map.entrySet();
            default -> List.of();
        };
    }

    private static List<?> componentsOf(Object record) {
        List<MethodHandle> getters = GETTERS.get(record.getClass());
        @Nullable Object[] components = new Object[getters.size()];
        try {
            for (int i = 0; i < components.length; i++) {
                components[i] = (Object) getters.get(i).invokeExact(record);
            }
        } catch (Throwable e) {
            throw Records.unchecked(e);
        }
        return Arrays.asList(components);
    }
}
