package io.balsa.typed.internal.json;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.balsa.typed.annotation.Alias;
import io.balsa.typed.annotation.Removed;
import io.balsa.typed.internal.model.DeclaredType;
import io.balsa.typed.internal.model.StoredNames;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.AnnotatedParameter;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.jsontype.NamedType;

/**
 * Makes sealed interfaces, and nothing else, polymorphic: {@code {"Place":{...}}}. The name is looked up among the permitted classes.
 * {@code @JsonTypeInfo} and {@code @JsonSubTypes} are ignored, because they could let the bytes name any class. Also applies Balsa's own
 * annotations for names.
 */
public final class SealedInterfaces extends JacksonAnnotationIntrospector {
    private static final long serialVersionUID = 1;
    private static final JsonTypeInfo.Value BY_NAME =
            JsonTypeInfo.Value.from(ByName.class.getAnnotation(JsonTypeInfo.class));

    private final boolean requiresComponents;

    /** Carries the annotation that every sealed interface is treated as having. */
    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
    private interface ByName {}

    /** @param requiresComponents whether a record's components must be present, unless they have a default */
    public SealedInterfaces(boolean requiresComponents) {
        this.requiresComponents = requiresComponents;
    }

    @Override
    public JsonTypeInfo.@Nullable Value findPolymorphicTypeInfo(MapperConfig<?> config, Annotated annotated) {
        return isSealed(annotated) ? BY_NAME : null;
    }

    @Override
    public @Nullable List<NamedType> findSubtypes(MapperConfig<?> config, Annotated annotated) {
        if (!isSealed(annotated)) {
            return null;
        }
        return DeclaredType.of(annotated.getRawType()).variants().stream()
                .map(variant -> new NamedType(variant.raw(), StoredNames.of(variant.raw())))
                .toList();
    }

    @Override
    public Boolean hasRequiredMarker(MapperConfig<?> config, AnnotatedMember member) {
        return requiresComponents && member.getRawType() != Optional.class && !hasDefault(member);
    }

    private static boolean hasDefault(AnnotatedMember member) {
        Class<?> owner = member.getDeclaringClass();
        if (!owner.isRecord()) {
            return false;
        }
        List<DeclaredType.Component> components = DeclaredType.of(owner).components();
        return IntStream.range(0, components.size())
                .filter(i -> member instanceof AnnotatedParameter parameter
                        ? parameter.getIndex() == i
                        : components.get(i).source().getName().equals(member.getName()))
                .anyMatch(i -> components.get(i).defaultValue() != null);
    }

    @Override
    public @Nullable String findTypeName(MapperConfig<?> config, AnnotatedClass type) {
        return type.getRawType().getAnnotation(Alias.class) instanceof Alias alias
                ? alias.value()
                : super.findTypeName(config, type);
    }

    @Override
    public @Nullable PropertyName findNameForSerialization(MapperConfig<?> config, Annotated member) {
        return aliasOr(member, super.findNameForSerialization(config, member));
    }

    @Override
    public @Nullable PropertyName findNameForDeserialization(MapperConfig<?> config, Annotated member) {
        return aliasOr(member, super.findNameForDeserialization(config, member));
    }

    private static @Nullable PropertyName aliasOr(Annotated member, @Nullable PropertyName plain) {
        return member.getAnnotation(Alias.class) instanceof Alias alias ? PropertyName.construct(alias.value()) : plain;
    }

    @Override
    public String[] findEnumValues(MapperConfig<?> config, AnnotatedClass type, Enum<?>[] constants, String[] names) {
        String[] found = super.findEnumValues(config, type, constants, names);
        for (int i = 0; i < constants.length; i++) {
            String stored = StoredNames.of(constants[i]);
            if (!stored.equals(constants[i].name())) {
                found[i] = stored;
            }
        }
        return found;
    }

    @Override
    public JsonIgnoreProperties.Value findPropertyIgnoralByName(MapperConfig<?> config, Annotated annotated) {
        JsonIgnoreProperties.Value plain = super.findPropertyIgnoralByName(config, annotated);
        // From the class itself, because Jackson merges in the annotations of its interfaces.
        return !requiresComponents
                        && annotated instanceof AnnotatedClass
                        && annotated.getRawType().isAnnotationPresent(Removed.class)
                ? plain.withIgnored(Set.copyOf(StoredNames.removedFrom(annotated.getRawType())))
                : plain;
    }

    private static boolean isSealed(Annotated annotated) {
        return annotated instanceof AnnotatedClass
                && DeclaredType.of(annotated.getRawType()).isSealedInterface();
    }
}
