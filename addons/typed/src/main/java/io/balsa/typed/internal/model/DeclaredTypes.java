package io.balsa.typed.internal.model;

import io.balsa.typed.annotation.Removed;
import io.balsa.typed.internal.schema.Scalar;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Every type that a value of a root type can contain. The set is closed: anything that lets the bytes choose a class ({@code Object},
 * {@code Class}, an open interface), or that would not survive a snapshot unchanged, is refused when the codec is created.
 */
public final class DeclaredTypes {
    private final Set<DeclaredType> types = new LinkedHashSet<>();
    private final boolean isState;

    private DeclaredTypes(boolean isState) {
        this.isState = isState;
    }

    /** @throws IllegalArgumentException with the path to the first type that is not supported */
    public static Set<DeclaredType> of(Class<?> root, boolean isState) {
        if (Container.of(root) != null) {
            throw refused(
                    root.getSimpleName(),
                    root,
                    "its type arguments are erased to java.lang.Object; make it a component of a record");
        }
        DeclaredTypes declared = new DeclaredTypes(isState);
        declared.add(DeclaredType.of(root), root.getSimpleName());
        return declared.types;
    }

    private void add(DeclaredType type, String path) {
        Class<?> raw = type.raw();
        if (!types.add(type) || Scalar.of(raw) != null) {
            return;
        }
        if (raw.isEnum()) {
            requireDistinct(path, raw, "constants", StoredNames.ofConstants(raw).stream());
        } else if (raw.isRecord()) {
            requireDistinct(path, raw, "components", type.components().stream().map(DeclaredType.Component::name));
            for (DeclaredType.Component component : type.components()) {
                add(component.type(), path + "." + component.source().getName());
                var _ = component.defaultValue(); // throws if it is invalid
            }
        } else if (type.isSealedInterface()) {
            requireDistinct(path, raw, "types", type.variants().stream().map(variant -> StoredNames.of(variant.raw())));
            type.variants()
                    .forEach(variant -> add(variant, path + "/" + variant.raw().getSimpleName()));
        } else if (raw.isArray() || raw == Optional.class) {
            add(type.content(), path + "[]");
        } else if (Container.of(raw) == Container.TABLE) {
            TableTypes.check(type, path);
            type.arguments().forEach(argument -> add(argument, path + "[]"));
        } else if (Container.of(raw) != null || Set.class.isAssignableFrom(raw) || Map.class.isAssignableFrom(raw)) {
            addCollection(type, path);
        } else {
            throw refused(path, raw, "use records, sealed interfaces, enums, collections and scalar types");
        }
    }

    private static void requireDistinct(String path, Class<?> type, String members, Stream<String> names) {
        Set<String> seen = new HashSet<>();
        names.forEach(name -> {
            if (!seen.add(name)) {
                throw refused(path, type, "it has two " + members + " named " + name + "; rename one");
            }
        });
        if (type.getAnnotation(Removed.class) instanceof Removed removed) {
            for (String name : removed.value()) {
                if (seen.contains(name)) {
                    throw refused(
                            path, type, "it lists " + name + " in @Removed, and uses it again; choose another name");
                }
            }
        }
    }

    private void addCollection(DeclaredType type, String path) {
        Container container = Container.of(type.raw());
        if (container == null || (isState && container.kind().isUnordered())) {
            String kind = Map.class.isAssignableFrom(type.raw()) ? "Map" : "Set";
            throw refused(
                    path,
                    type.raw(),
                    "its iteration order could differ between replicas; declare it as a Tree%s or a LinkedHash%s"
                            .formatted(kind, kind));
        }
        Class<?> first = type.arguments().getFirst().raw();
        if (container.kind().isMap() && !isKey(first)) {
            throw refused(
                    "the key of " + path,
                    first,
                    "use a String, an enum, a Short, Integer, Long or BigInteger, a UUID, an Instant or a LocalDate; a"
                            + " Table also takes records, Boolean, BigDecimal and the other time types");
        }
        if (container.kind().isSorted() && !Comparable.class.isAssignableFrom(first)) {
            throw refused(path + "[]", first, "the elements of a sorted set must implement Comparable");
        }
        type.arguments().forEach(argument -> add(argument, path + "[]"));
    }

    static boolean isKey(Class<?> type) {
        return type.isEnum() || (Scalar.of(type) instanceof Scalar scalar && scalar.isKey());
    }

    static IllegalArgumentException refused(String path, Class<?> type, String advice) {
        return new IllegalArgumentException(path + " has the unsupported type " + type.getName() + ": " + advice);
    }
}
