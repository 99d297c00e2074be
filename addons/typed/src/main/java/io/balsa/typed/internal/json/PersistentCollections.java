package io.balsa.typed.internal.json;

import io.balsa.typed.internal.model.Container;
import java.util.ArrayList;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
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

/** Reads a persistent collection as its counterpart in the JDK, and converts it. Also selects the reader of {@link TableArrays}. */
public final class PersistentCollections extends SimpleDeserializers {
    private static final long serialVersionUID = 1;

    @Override
    public @Nullable ValueDeserializer<?> findCollectionDeserializer(
            CollectionType type,
            DeserializationConfig config,
            BeanDescription.Supplier bean,
            TypeDeserializer elementTypes,
            ValueDeserializer<?> elements) {
        return converting(
                type,
                factory -> type.isTypeOrSubTypeOf(Set.class)
                        ? factory.constructCollectionType(TreeSet.class, type.getContentType())
                        : factory.constructCollectionType(ArrayList.class, type.getContentType()));
    }

    @Override
    public @Nullable ValueDeserializer<?> findMapDeserializer(
            MapType type,
            DeserializationConfig config,
            BeanDescription.Supplier bean,
            KeyDeserializer keys,
            TypeDeserializer valueTypes,
            ValueDeserializer<?> values) {
        if (TableArrays.isArray(type)) {
            return new TableArrays.Reader(type);
        }
        return converting(
                type, factory -> factory.constructMapType(TreeMap.class, type.getKeyType(), type.getContentType()));
    }

    private static @Nullable ValueDeserializer<?> converting(
            JavaType type, Function<TypeFactory, JavaType> counterpart) {
        Container container = Container.of(type.getRawClass());
        if (container == null || !container.isPersistent()) {
            return null;
        }
        return new StdConvertingDeserializer<>(new StdConverter<Object, Object>() {
            @Override
            public Object convert(Object filled) {
                return container.finish(filled);
            }

            @Override
            public JavaType getInputType(TypeFactory factory) {
                return counterpart.apply(factory);
            }
        });
    }
}
