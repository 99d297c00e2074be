package io.balsa.typed;

import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.type.TypeFactory;

/**
 * Every type that a value of a root type can contain. The set is closed: anything that lets the bytes choose a class ({@code Object},
 * {@code Class}, an open interface), or that would not survive a snapshot unchanged, is refused when the codec is created.
 */
final class DeclaredTypes {
    private static final Set<Class<?>> KEYS = Set.of(
            String.class,
            Short.class,
            Integer.class,
            Long.class,
            BigInteger.class,
            UUID.class,
            Instant.class,
            LocalDate.class);
    private static final Set<Class<?>> OTHER_SCALARS = Set.of(
            Boolean.class,
            Byte.class,
            Character.class,
            Float.class,
            Double.class,
            BigDecimal.class,
            Duration.class,
            LocalTime.class,
            LocalDateTime.class);
    private static final Set<Class<?>> ORDERED = Set.of(
            List.class,
            ArrayList.class,
            Deque.class,
            ArrayDeque.class,
            SequencedSet.class,
            LinkedHashSet.class,
            SortedSet.class,
            NavigableSet.class,
            TreeSet.class,
            SequencedMap.class,
            LinkedHashMap.class,
            SortedMap.class,
            NavigableMap.class,
            TreeMap.class);

    private final Set<JavaType> types = new LinkedHashSet<>();
    private final TypeFactory factory;
    private final Codec.Use use;

    private DeclaredTypes(TypeFactory factory, Codec.Use use) {
        this.factory = factory;
        this.use = use;
    }

    /** @throws IllegalArgumentException with the path to the first type that is not supported */
    static Set<JavaType> of(Class<?> root, Codec.Use use, TypeFactory factory) {
        DeclaredTypes declared = new DeclaredTypes(factory, use);
        declared.add(factory.constructType(root), root.getSimpleName());
        return declared.types;
    }

    static boolean isSealedInterface(Class<?> type) {
        return type.isInterface() && type.isSealed();
    }

    /** The classes that a sealed interface permits, directly or through other sealed interfaces. */
    static List<Class<?>> variants(Class<?> sealed) {
        return Arrays.stream(sealed.getPermittedSubclasses())
                .flatMap(type -> isSealedInterface(type) ? variants(type).stream() : Stream.<Class<?>>of(type))
                .distinct()
                .toList();
    }

    private void add(JavaType type, String path) {
        Class<?> raw = type.getRawClass();
        if (!types.add(type) || raw.isPrimitive() || isKey(raw) || OTHER_SCALARS.contains(raw)) {
            return;
        }
        if (raw.isRecord()) {
            for (RecordComponent component : raw.getRecordComponents()) {
                add(
                        factory.resolveMemberType(component.getGenericType(), type.getBindings()),
                        path + "." + component.getName());
            }
        } else if (isSealedInterface(raw)) {
            addVariants(type, path);
        } else if (raw.isArray() || raw == Optional.class) {
            add(type.getContentType(), path + "[]");
        } else if (ORDERED.contains(raw) || Set.class.isAssignableFrom(raw) || Map.class.isAssignableFrom(raw)) {
            addCollection(type, path);
        } else {
            throw refused(path, raw, "use records, sealed interfaces, enums, collections and scalar types");
        }
    }

    private void addVariants(JavaType sealed, String path) {
        Set<String> names = new HashSet<>();
        for (Class<?> variant : variants(sealed.getRawClass())) {
            String name = SealedInterfaces.nameOf(variant);
            if (!names.add(name)) {
                throw refused(path, sealed.getRawClass(), "it permits two types named " + name + "; rename one");
            }
            add(factory.constructSpecializedType(sealed, variant), path + "/" + variant.getSimpleName());
        }
    }

    private void addCollection(JavaType type, String path) {
        Class<?> raw = type.getRawClass();
        boolean isUnordered = raw == Set.class || raw == Map.class;
        if (!ORDERED.contains(raw) && !(isUnordered && use != Codec.Use.STATE)) {
            String kind = type.isMapLikeType() ? "Map" : "Set";
            throw refused(
                    path,
                    raw,
                    "its iteration order could differ between replicas; declare it as a Tree%s or a LinkedHash%s"
                            .formatted(kind, kind));
        }
        if (type.isMapLikeType() && !isKey(type.getKeyType().getRawClass())) {
            throw refused(
                    "the key of " + path,
                    type.getKeyType().getRawClass(),
                    "use a String, an enum, a Short, Integer, Long or BigInteger, a UUID, an Instant or a LocalDate");
        }
        Class<?> element = type.getContentType().getRawClass();
        if (SortedSet.class.isAssignableFrom(raw) && !Comparable.class.isAssignableFrom(element)) {
            throw refused(path + "[]", element, "the elements of a sorted set must implement Comparable");
        }
        add(type.getContentType(), path + "[]");
    }

    private static boolean isKey(Class<?> type) {
        return type.isEnum() || KEYS.contains(type);
    }

    private static IllegalArgumentException refused(String path, Class<?> type, String advice) {
        return new IllegalArgumentException(path + " has the unsupported type " + type.getName() + ": " + advice);
    }
}
