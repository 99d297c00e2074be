package io.balsa.typed.internal.model;

import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A Java type with its type variables resolved.
 *
 * @param arguments one for each type parameter, or the element type of an array
 */
public record DeclaredType(Class<?> raw, List<DeclaredType> arguments) {
    /** A component of a record, with its stored name. */
    public record Component(String name, DeclaredType type, RecordComponent source) {
        /** Null if the component is required. */
        public @Nullable DefaultValue defaultValue() {
            return DefaultValue.of(source, type.raw());
        }
    }

    public static DeclaredType of(Class<?> type) {
        return resolve(type, Map.of());
    }

    /** The element of an array, optional or collection, or the value of a map. */
    public DeclaredType content() {
        return arguments.getLast();
    }

    public boolean isSealedInterface() {
        return raw.isInterface() && raw.isSealed();
    }

    /** The components of a record, in the order of their declaration. */
    public List<Component> components() {
        Map<Type, DeclaredType> bindings = new HashMap<>();
        TypeVariable<?>[] variables = raw.getTypeParameters();
        for (int i = 0; i < variables.length; i++) {
            if (arguments.get(i).raw != Object.class) {
                bindings.put(variables[i], arguments.get(i));
            }
        }
        return Arrays.stream(raw.getRecordComponents())
                .map(source ->
                        new Component(StoredNames.of(source), resolve(source.getGenericType(), bindings), source))
                .toList();
    }

    /** The types that a sealed interface permits, directly or through other sealed interfaces, in the order of their stored names. */
    public List<DeclaredType> variants() {
        return Arrays.stream(raw.getPermittedSubclasses())
                .map(this::specialize)
                .flatMap(type -> type.isSealedInterface() ? type.variants().stream() : Stream.of(type))
                .distinct()
                .sorted(Comparator.comparing(type -> StoredNames.of(type.raw)))
                .toList();
    }

    private DeclaredType specialize(Class<?> subtype) {
        Map<Type, DeclaredType> bindings = new HashMap<>();
        for (Type implemented : subtype.getGenericInterfaces()) {
            bind(implemented, bindings);
        }
        return new DeclaredType(subtype, resolveAll(subtype.getTypeParameters(), bindings));
    }

    /** Binds the variables of a pattern so that it equals this type. */
    private void bind(Type pattern, Map<Type, DeclaredType> bindings) {
        if (pattern instanceof TypeVariable<?>) {
            bindings.put(pattern, this);
        } else if (pattern instanceof ParameterizedType generic
                && generic.getRawType().equals(raw)) {
            for (int i = 0; i < arguments.size(); i++) {
                arguments.get(i).bind(generic.getActualTypeArguments()[i], bindings);
            }
        }
    }

    private static DeclaredType resolve(Type type, Map<Type, DeclaredType> bindings) {
        return switch (type) {
            case Class<?> array
            when array.isArray() -> of(array.getComponentType()).array();
            case Class<?> plain ->
                new DeclaredType(
                        plain,
                        Arrays.stream(plain.getTypeParameters())
                                .map(_ -> of(Object.class))
                                .toList());
            case ParameterizedType generic ->
                new DeclaredType(
                        (Class<?>) generic.getRawType(), resolveAll(generic.getActualTypeArguments(), bindings));
            case GenericArrayType array ->
                resolve(array.getGenericComponentType(), bindings).array();
            case WildcardType wildcard -> resolve(wildcard.getUpperBounds()[0], bindings);
            default ->
                Objects.requireNonNullElseGet(bindings.get(type), () -> boundOf((TypeVariable<?>) type, bindings));
        };
    }

    private static DeclaredType boundOf(TypeVariable<?> variable, Map<Type, DeclaredType> bindings) {
        Map<Type, DeclaredType> inner = new HashMap<>(bindings);
        inner.put(variable, of(Object.class)); // a bound may name its own variable
        return resolve(variable.getBounds()[0], inner);
    }

    private static List<DeclaredType> resolveAll(Type[] types, Map<Type, DeclaredType> bindings) {
        return Arrays.stream(types).map(type -> resolve(type, bindings)).toList();
    }

    private DeclaredType array() {
        return new DeclaredType(raw.arrayType(), List.of(this));
    }
}
