package io.balsa.typed;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.jsontype.NamedType;

/**
 * Makes sealed interfaces, and nothing else, polymorphic: {@code {"Place":{...}}}. The name is looked up among the permitted classes.
 * {@code @JsonTypeInfo} and {@code @JsonSubTypes} are ignored, because they could let the bytes name any class.
 */
final class SealedInterfaces extends JacksonAnnotationIntrospector {
    private static final long serialVersionUID = 1;
    private static final JsonTypeInfo.Value BY_NAME =
            JsonTypeInfo.Value.from(ByName.class.getAnnotation(JsonTypeInfo.class));

    private final boolean requiresComponents;

    /** Carries the annotation that every sealed interface is treated as having. */
    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
    private interface ByName {}

    /** @param requiresComponents whether a record's components must be present, unless they are {@link Optional} */
    SealedInterfaces(boolean requiresComponents) {
        this.requiresComponents = requiresComponents;
    }

    static String nameOf(Class<?> variant) {
        JsonTypeName name = variant.getAnnotation(JsonTypeName.class);
        return name == null || name.value().isEmpty() ? variant.getSimpleName() : name.value();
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
        return DeclaredTypes.variants(annotated.getRawType()).stream()
                .map(variant -> new NamedType(variant, nameOf(variant)))
                .toList();
    }

    @Override
    public Boolean hasRequiredMarker(MapperConfig<?> config, AnnotatedMember member) {
        return requiresComponents && member.getRawType() != Optional.class;
    }

    private static boolean isSealed(Annotated annotated) {
        return annotated instanceof AnnotatedClass && DeclaredTypes.isSealedInterface(annotated.getRawType());
    }
}
