package io.balsa.typed.internal.model;

import io.balsa.typed.internal.schema.Definition;
import io.balsa.typed.internal.schema.Definition.Member;
import io.balsa.typed.internal.schema.Scalar;
import io.balsa.typed.internal.schema.SchemaText;
import io.balsa.typed.internal.schema.Shape;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Derives the shapes and definitions of one schema from types that {@link DeclaredTypes} has accepted. */
public final class Shapes {
    private final Map<DeclaredType, Shape.Named> named = new HashMap<>();
    private final Map<String, Definition> definitions = new TreeMap<>();

    /** The definitions that the shapes returned so far refer to. */
    public Map<String, Definition> definitions() {
        return definitions;
    }

    /** The classes of the definitions, by the same names. */
    public Map<String, Class<?>> classes() {
        Map<String, Class<?>> classes = new HashMap<>();
        named.forEach((type, shape) -> classes.put(shape.name(), type.raw()));
        return classes;
    }

    public Shape of(DeclaredType type) {
        Class<?> raw = type.raw();
        if (Scalar.of(raw) instanceof Scalar scalar) {
            return scalar;
        }
        if (raw.isArray() || raw == Optional.class) {
            return new Shape.Generic(
                    raw.isArray() ? Shape.Kind.ARRAY : Shape.Kind.OPTIONAL, List.of(of(type.content())));
        }
        if (Container.of(raw) instanceof Container container) {
            return new Shape.Generic(
                    container.kind(), type.arguments().stream().map(this::of).toList());
        }
        Shape.Named shape = named.get(type);
        if (shape == null) {
            shape = unusedName(StoredNames.of(raw));
            named.put(type, shape); // before its members, which may refer to it
            definitions.put(shape.name(), define(type));
        }
        return shape;
    }

    private Shape.Named unusedName(String name) {
        Shape.Named shape = new Shape.Named(name);
        for (int number = 2; named.containsValue(shape) || SchemaText.isReserved(shape.name()); number++) {
            shape = new Shape.Named(name + "-" + number);
        }
        return shape;
    }

    private Definition define(DeclaredType type) {
        Class<?> raw = type.raw();
        Definition.Kind kind;
        Stream<Member> members;
        if (raw.isEnum()) {
            kind = Definition.Kind.ENUM;
            members = StoredNames.ofConstants(raw).stream().map(name -> new Member(name, null, null));
        } else if (raw.isRecord()) {
            kind = Definition.Kind.RECORD;
            members = type.components().stream().map(this::memberOf);
        } else {
            kind = Definition.Kind.SEALED;
            members = type.variants().stream()
                    .map(variant -> new Member(StoredNames.of(variant.raw()), of(variant), null));
        }
        return new Definition(kind, StoredNames.hasCustomJson(raw), members.toList(), StoredNames.removedFrom(raw));
    }

    private Member memberOf(DeclaredType.Component component) {
        DefaultValue value = component.defaultValue();
        return new Member(component.name(), of(component.type()), value == null ? null : value.text());
    }
}
