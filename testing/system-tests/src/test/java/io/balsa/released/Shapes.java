package io.balsa.released;

import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What record patterns, exhaustive switches and subclasses rely on. A type's whole shape is one line of the list, so that an addition
 * changes a released line.
 */
final class Shapes {
    static final String PREFIX = "shape ";

    /** The compatibility promise lets these grow. Their constants are listed as fields. */
    private static final Set<String> OPEN = Set.of("io.balsa.api.Reason", "io.balsa.codec.EntryType");

    private static final Map<String, String> ADVICE = Map.of(
            "record",
            "Record patterns of released programs would not compile. Restore the components. Put a new key into an"
                + " internal record (see \"Adding a configuration key\" in CONTRIBUTING.md), and offer a new value by"
                + " a new method or a new final class.",
            "enum",
            "Exhaustive switches of released programs would break. Restore the constants and their order. Report a new"
                    + " case by a new method, or by a constant of Reason, which may grow.",
            "sealed",
            "Exhaustive switches of released programs would break. Restore the subtypes. Give a new operation a method"
                    + " of its own, and a new result a final class outside this hierarchy.",
            "extensible",
            "Released programs extend or implement it. Keep it neither final nor sealed, and keep its constructors.");

    private final Map<String, String> byType = new TreeMap<>();

    Shapes(Collection<Class<?>> types) {
        for (Class<?> type : types) {
            if (!OPEN.contains(type.getName())) {
                of(type).ifPresent(shape -> byType.put(type.getName(), shape));
            }
        }
    }

    /** The lines of the types that have none yet, such as {@code shape io.balsa.spi.LogEnd record long term, long index}. */
    List<String> newSince(Collection<String> released) {
        Set<String> listed = parse(released).map(words -> words[1]).collect(Collectors.toSet());
        return byType.entrySet().stream()
                .filter(entry -> !listed.contains(entry.getKey()))
                .map(entry -> PREFIX + entry.getKey() + " " + entry.getValue())
                .toList();
    }

    /** Describes each shape among these lines that its type no longer has, and what to do instead. */
    List<String> changesSince(Collection<String> released) {
        return parse(released)
                .filter(words -> !words[2].equals(byType.get(words[1])))
                .map(words -> describe(words[1], words[2]))
                .toList();
    }

    /** The prefix, the type and the shape. */
    private static Stream<String[]> parse(Collection<String> lines) {
        return lines.stream().filter(line -> line.startsWith(PREFIX)).map(line -> line.split(" ", 3));
    }

    private String describe(String type, String released) {
        return "%s has changed its shape.%n  released: %s%n  now:      %s%n  %s"
                .formatted(
                        type,
                        released,
                        byType.getOrDefault(type, "final, internal or gone"),
                        ADVICE.get(released.split(" ", 2)[0]));
    }

    private static Optional<String> of(Class<?> type) {
        if (type.isRecord()) {
            return shape(
                    "record",
                    Arrays.stream(type.getRecordComponents())
                            .map(component -> component.getGenericType().getTypeName() + " " + component.getName()));
        }
        if (type.isEnum()) {
            return shape("enum", Arrays.stream(type.getEnumConstants()).map(constant -> ((Enum<?>) constant).name()));
        }
        if (type.isSealed()) {
            return shape(
                    "sealed",
                    Arrays.stream(type.getPermittedSubclasses())
                            .map(Class::getName)
                            .sorted());
        }
        return isExtensible(type) ? Optional.of("extensible") : Optional.empty();
    }

    private static Optional<String> shape(String kind, Stream<String> parts) {
        return Optional.of((kind + " " + parts.collect(Collectors.joining(", "))).strip());
    }

    /** Whether a class of another package can extend or implement it. */
    static boolean isExtensible(Class<?> type) {
        boolean hasConstructor = Arrays.stream(type.getDeclaredConstructors())
                .anyMatch(constructor -> (constructor.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0);
        return !type.isSealed() && !Modifier.isFinal(type.getModifiers()) && (type.isInterface() || hasConstructor);
    }
}
