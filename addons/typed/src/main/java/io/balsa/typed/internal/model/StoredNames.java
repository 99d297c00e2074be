package io.balsa.typed.internal.model;

import io.balsa.typed.annotation.Alias;
import io.balsa.typed.annotation.Removed;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The names under which types, components and constants are stored. Jackson's annotations for names count too, so that an application has
 * one schema for both formats. They are found by name, because Jackson is optional.
 */
public final class StoredNames {
    private static final String JACKSON = "com.fasterxml.jackson.annotation.";
    private static final Set<String> WITHOUT_STRUCTURE = Set.of(
            "JsonTypeName",
            "JsonTypeInfo",
            "JsonSubTypes",
            "JsonPropertyOrder",
            "JsonPropertyDescription",
            "JsonClassDescription");

    private StoredNames() {}

    public static String of(Class<?> variant) {
        return nameOf(variant, "JsonTypeName", variant.getSimpleName());
    }

    static String of(RecordComponent component) {
        return nameOf(
                fieldOf(component.getDeclaringRecord(), component.getName()), "JsonProperty", component.getName());
    }

    public static String of(Enum<?> constant) {
        return nameOf(fieldOf(constant.getDeclaringClass(), constant.name()), "JsonProperty", constant.name());
    }

    /** By ordinal. */
    public static List<String> ofConstants(Class<?> type) {
        return Arrays.stream(type.getEnumConstants())
                .map(constant -> of((Enum<?>) constant))
                .toList();
    }

    /** The members that were removed from a type, and from the sealed interfaces that it permits. */
    public static List<String> removedFrom(Class<?> type) {
        Set<String> names = new TreeSet<>();
        if (type.getAnnotation(Removed.class) instanceof Removed removed) {
            names.addAll(List.of(removed.value()));
        }
        if (jacksonValue(type, "JsonIgnoreProperties") instanceof String[] ignored) {
            names.addAll(List.of(ignored));
        }
        if (type.isSealed()) {
            Arrays.stream(type.getPermittedSubclasses())
                    .filter(Class::isInterface)
                    .forEach(nested -> names.addAll(removedFrom(nested)));
        }
        return List.copyOf(names);
    }

    /** Whether a record, enum or interface has Jackson annotations whose effect a schema cannot describe. */
    public static boolean hasCustomJson(Class<?> type) {
        return hasCustomJson(type, Set.of());
    }

    /** Whether the JSON of a record or interface may be anything but an object with the stored names and plain values. */
    public static boolean hasCustomLayout(Class<?> type) {
        return hasCustomJson(type, Set.of("JsonIgnore", "JsonIgnoreProperties", "JsonAlias"));
    }

    /** Whether Jackson leaves a component out. */
    public static boolean isIgnored(RecordComponent component) {
        Class<?> owner = component.getDeclaringRecord();
        return Stream.<AnnotatedElement>of(fieldOf(owner, component.getName()), component.getAccessor())
                        .anyMatch(element -> jacksonValue(element, "JsonIgnore") instanceof Boolean isOn && isOn)
                || (jacksonValue(owner, "JsonIgnoreProperties") instanceof String[] names
                        && List.of(names).contains(of(component)));
    }

    private static boolean hasCustomJson(Class<?> type, Set<String> harmless) {
        List<AnnotatedElement> elements = new ArrayList<>(List.of(type));
        Collections.addAll(elements, type.getDeclaredFields());
        Stream.<Executable>concat(
                        Arrays.stream(type.getDeclaredMethods()), Arrays.stream(type.getDeclaredConstructors()))
                .forEach(executable -> {
                    elements.add(executable);
                    Collections.addAll(elements, executable.getParameters());
                });
        // The compiler copies the annotations of a component to its field, its accessor and its parameter.
        List<Annotation> names = Arrays.stream(type.getDeclaredFields())
                .flatMap(field -> Arrays.stream(field.getAnnotations()))
                .filter(annotation -> annotation.annotationType().getName().equals(JACKSON + "JsonProperty"))
                .toList();
        return elements.stream()
                        .flatMap(element -> Arrays.stream(element.getAnnotations()))
                        .filter(annotation ->
                                !harmless.contains(annotation.annotationType().getSimpleName()))
                        .anyMatch(annotation ->
                                !names.contains(annotation) && changesStructure(annotation.annotationType()))
                || Arrays.stream(type.getInterfaces()).anyMatch(parent -> hasCustomJson(parent, harmless));
    }

    /** Jackson marks its own annotations, and an application's bundles of them. */
    private static boolean changesStructure(Class<?> annotation) {
        return !WITHOUT_STRUCTURE.contains(annotation.getSimpleName())
                && Arrays.stream(annotation.getAnnotations())
                        .anyMatch(mark -> mark.annotationType().getName().startsWith(JACKSON));
    }

    static Field fieldOf(Class<?> type, String name) {
        try {
            return type.getDeclaredField(name);
        } catch (NoSuchFieldException e) {
            throw new IllegalArgumentException(type.getName() + " has no field " + name, e);
        }
    }

    private static String nameOf(AnnotatedElement element, String jacksonAnnotation, String declared) {
        if (element.getAnnotation(Alias.class) instanceof Alias alias) {
            if (alias.value().isBlank()) {
                throw new IllegalArgumentException("the @Alias of " + declared + " is empty: give its former name");
            }
            return alias.value();
        }
        return jacksonValue(element, jacksonAnnotation) instanceof String name && !name.isEmpty() ? name : declared;
    }

    private static @Nullable Object jacksonValue(AnnotatedElement element, String simpleName) {
        for (Annotation annotation : element.getAnnotations()) {
            if (annotation.annotationType().getName().equals(JACKSON + simpleName)) {
                try {
                    return annotation.annotationType().getMethod("value").invoke(annotation);
                } catch (ReflectiveOperationException e) {
                    throw new IllegalArgumentException(annotation + " cannot be read", e);
                }
            }
        }
        return null;
    }
}
