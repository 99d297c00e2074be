package io.balsa.typed.internal.json;

import io.balsa.typed.internal.model.Container;
import io.balsa.typed.internal.model.OrderMarks;
import io.balsa.typed.internal.model.SortOrder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.std.StdConvertingDeserializer;
import tools.jackson.databind.jsontype.TypeDeserializer;
import tools.jackson.databind.module.SimpleDeserializers;
import tools.jackson.databind.type.CollectionType;
import tools.jackson.databind.type.MapType;
import tools.jackson.databind.type.TypeFactory;
import tools.jackson.databind.util.StdConverter;

/** Reads the sorted sets and maps of a reply in the order in which they were written. */
public final class SortedReplies extends SimpleDeserializers {
    private static final long serialVersionUID = 1;

    @Override
    public @Nullable ValueDeserializer<?> findCollectionDeserializer(
            CollectionType type,
            DeserializationConfig config,
            BeanDescription.Supplier bean,
            TypeDeserializer elementTypes,
            ValueDeserializer<?> elements) {
        return ordered(type);
    }

    @Override
    public @Nullable ValueDeserializer<?> findMapDeserializer(
            MapType type,
            DeserializationConfig config,
            BeanDescription.Supplier bean,
            KeyDeserializer keys,
            TypeDeserializer valueTypes,
            ValueDeserializer<?> values) {
        return ordered(type);
    }

    private static @Nullable ValueDeserializer<?> ordered(JavaType type) {
        Container container = Container.of(type.getRawClass());
        if (container == null || !SortOrder.appliesTo(container)) {
            return null;
        }
        return new StdConvertingDeserializer<>(new StdConverter<Object, Object>() {
            @Override
            public Object convert(Object linked) {
                return SortOrder.restore(container, linked, OrderMarks.NONE);
            }

            @Override
            public Object convert(DeserializationContext context, Object linked) {
                return SortOrder.restore(container, linked, MarkedRecords.current(context));
            }

            @Override
            public JavaType getInputType(TypeFactory factory) {
                return type.isMapLikeType()
                        ? factory.constructMapType(LinkedHashMap.class, type.getKeyType(), type.getContentType())
                        : factory.constructCollectionType(ArrayList.class, type.getContentType());
            }
        });
    }
}
