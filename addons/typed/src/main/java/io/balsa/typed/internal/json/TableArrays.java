package io.balsa.typed.internal.json;

import com.fasterxml.jackson.annotation.Nulls;
import io.balsa.typed.internal.model.Container;
import io.balsa.typed.internal.model.TableTypes;
import io.balsa.typed.internal.table.TableBuilder;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.function.Function;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.exc.ValueInstantiationException;
import tools.jackson.databind.jsontype.TypeSerializer;

/** A table whose keys no map could have is an array in which keys and values alternate. Any other is an object, like a map. */
final class TableArrays {
    private TableArrays() {}

    static boolean isArray(JavaType map) {
        JavaType key = map.getKeyType();
        return Container.of(map.getRawClass()) == Container.TABLE
                && (key.isRecordType() || TableTypes.isKeyOnlyOfTables(key.getRawClass()));
    }

    static final class Writer extends ValueSerializer<Map<?, ?>> {
        private final JavaType type;

        Writer(JavaType type) {
            this.type = type;
        }

        @Override
        public void serialize(Map<?, ?> table, JsonGenerator out, SerializationContext context) {
            JavaType content = type.getContentType();
            ValueSerializer<Object> keys = context.findContentValueSerializer(type.getKeyType(), null);
            TypeSerializer variants = context.findTypeSerializer(content);
            IdentityHashMap<Class<?>, ValueSerializer<Object>> writers = new IdentityHashMap<>();
            Function<Class<?>, ValueSerializer<Object>> find = actual ->
                    context.findContentValueSerializer(context.constructSpecializedType(content, actual), null);
            out.writeStartArray(table);
            table.forEach((key, value) -> {
                keys.serialize(key, out, context);
                if (value == null) {
                    out.writeNull();
                } else if (variants == null) {
                    writers.computeIfAbsent(value.getClass(), find).serialize(value, out, context);
                } else {
                    writers.computeIfAbsent(value.getClass(), find).serializeWithType(value, out, context, variants);
                }
            });
            out.writeEndArray();
        }
    }

    static final class Reader extends ValueDeserializer<Object> {
        private final JavaType type;

        Reader(JavaType type) {
            this.type = type;
        }

        @Override
        public Object deserialize(JsonParser parser, DeserializationContext context) {
            if (!parser.isExpectedStartArrayToken()) {
                return context.reportInputMismatch(type, "expected an array of alternating keys and values");
            }
            ValueDeserializer<Object> keys = context.findRootValueDeserializer(type.getKeyType());
            ValueDeserializer<Object> values = context.findRootValueDeserializer(type.getContentType());
            boolean refusesNull = context.getConfig().getDefaultNullHandling().getContentNulls() == Nulls.FAIL;
            TableBuilder table = new TableBuilder();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                Object key = keys.deserialize(parser, context);
                JsonToken token = parser.nextToken();
                if (token == JsonToken.END_ARRAY || (token == JsonToken.VALUE_NULL && refusesNull)) {
                    return context.reportInputMismatch(type, "a table has a key without a value");
                }
                try {
                    table.add(
                            key,
                            token == JsonToken.VALUE_NULL
                                    ? values.getNullValue(context)
                                    : values.deserialize(parser, context));
                } catch (ValueInstantiationException e) {
                    throw e.prependPath(type.getRawClass(), String.valueOf(key));
                }
            }
            return table.build();
        }
    }
}
