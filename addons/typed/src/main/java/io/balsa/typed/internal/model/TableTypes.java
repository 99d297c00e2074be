package io.balsa.typed.internal.model;

import io.balsa.typed.internal.schema.Scalar;
import java.lang.reflect.Array;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Checks the declared keys and values of a table. Another thread reads them during a snapshot, so they must be immutable, or copied. */
public final class TableTypes {
    /** Parts of the class names of the lists of the JDK, Guava, Kotlin and PCollections that refuse changes. */
    private static final List<String> UNMODIFIABLE =
            List.of("Immutable", "Unmodifiable", "EmptyList", "SingletonList", "org.pcollections.");

    private TableTypes() {}

    /** @throws IllegalArgumentException with the path to the first type that a table cannot hold */
    static void check(DeclaredType table, String path) {
        checkKey(table.arguments().getFirst(), "the key of " + path, new HashSet<>());
        checkValue(table.content(), path + "[]", new HashSet<>());
    }

    /** Whether a table takes this scalar as a key, although a map does not. */
    public static boolean isKeyOnlyOfTables(Class<?> type) {
        return switch (Scalar.of(type)) {
            case BOOLEAN, BIG_DECIMAL, DURATION, LOCAL_TIME, LOCAL_DATE_TIME -> true;
            case null, default -> false;
        };
    }

    private static void checkKey(DeclaredType type, String path, Set<DeclaredType> seen) {
        Class<?> raw = type.raw();
        if (!seen.add(type) || DeclaredTypes.isKey(raw) || isKeyOnlyOfTables(raw)) {
            return;
        }
        if (!raw.isRecord()) {
            throw DeclaredTypes.refused(
                    path,
                    raw,
                    "use a String, an enum, a Boolean, Short, Integer, Long, BigInteger or BigDecimal, a UUID, an"
                            + " Instant, Duration, LocalDate, LocalTime or LocalDateTime, or a record of them");
        }
        for (DeclaredType.Component component : type.components()) {
            String name = raw.getSimpleName() + "." + component.source().getName();
            if (StoredNames.isIgnored(component.source())) {
                throw DeclaredTypes.refused(
                        path, raw, "every component of a key must be stored, so do not ignore " + name);
            }
            checkKey(component.type(), name + " in " + path, seen);
        }
    }

    private static void checkValue(DeclaredType type, String path, Set<DeclaredType> seen) {
        Class<?> raw = type.raw();
        if (!seen.add(type) || raw == byte[].class) {
            return;
        }
        if (fixOf(raw) instanceof String fix) {
            throw new IllegalArgumentException(
                    "%s has the mutable type %s, but the values of a Table must be immutable: %s"
                            .formatted(path, raw.getTypeName(), fix));
        }
        if (raw.isRecord()) {
            type.components()
                    .forEach(component -> checkValue(
                            component.type(), path + "." + component.source().getName(), seen));
            tryConstructor(raw);
        } else if (type.isSealedInterface()) {
            type.variants()
                    .forEach(variant ->
                            checkValue(variant, path + "/" + variant.raw().getSimpleName(), seen));
        } else {
            type.arguments().forEach(argument -> checkValue(argument, path + "[]", seen));
        }
    }

    /** Refuses a constructor that is seen to make a list mutable, because its author may expect changes of that list to last. */
    private static void tryConstructor(Class<?> type) {
        List<RecordComponent> components = List.of(type.getRecordComponents());
        for (int i = 0; i < components.size(); i++) {
            if (components.get(i).getType() == List.class) {
                requireUnmodifiable(type, i, sampleOf(components.get(i)));
            }
        }
    }

    /** Null if the constructor rejects the sample. */
    private static @Nullable Object sampleOf(RecordComponent list) {
        Class<?> type = list.getDeclaringRecord();
        try {
            Object[] arguments = Arrays.stream(type.getRecordComponents())
                    .map(each -> argumentOf(each.getType()))
                    .toArray();
            return Records.getterOf(list).invoke(Records.create(type, arguments));
        } catch (RuntimeException | AssertionError rejected) {
            return null;
        } catch (Throwable e) {
            throw Records.unchecked(e);
        }
    }

    private static @Nullable Object argumentOf(Class<?> type) {
        if (type == List.class) {
            return List.of();
        }
        return type == String.class ? "a" : Array.get(Array.newInstance(type, 1), 0);
    }

    public static boolean isMutableList(@Nullable Object value) {
        if (!(value instanceof List)) {
            return false;
        }
        for (String part : UNMODIFIABLE) {
            if (value.getClass().getName().contains(part)) {
                return false;
            }
        }
        return true;
    }

    /** Checks what the constructor of a value has made of an unmodifiable argument. */
    private static void requireUnmodifiable(Class<?> record, int position, @Nullable Object component) {
        if (component != null && isMutableList(component)) {
            throw new IllegalArgumentException(
                    "the constructor of %s copies %s into a %s, but the values of a Table must be immutable: use List.copyOf"
                            .formatted(
                                    record.getSimpleName(),
                                    record.getRecordComponents()[position].getName(),
                                    component.getClass().getName()));
        }
    }

    /** Null unless the type is a mutable collection or an array. */
    private static @Nullable String fixOf(Class<?> type) {
        if (type == List.class || (Container.of(type) instanceof Container container && container.isPersistent())) {
            return null;
        }
        if (Map.class.isAssignableFrom(type) || Set.class.isAssignableFrom(type)) {
            return "move its content to another Table whose key is a record of both keys, or declare it as a "
                    + (Map.class.isAssignableFrom(type) ? "TreePMap" : "TreePSet");
        }
        return type.isArray() || Collection.class.isAssignableFrom(type)
                ? "declare it as a List, which the table makes unmodifiable"
                : null;
    }
}
