package io.balsa.typed.internal.json;

import io.balsa.typed.internal.model.DeclaredType;
import io.balsa.typed.internal.model.OrderMarks;
import io.balsa.typed.internal.model.UnknownComponents;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.TokenStreamContext;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.DeserializationProblemHandler;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.bean.BeanDeserializer;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.util.NameTransformer;

/** Writes and reads the {@link OrderMarks} of a reply's record, as its first property: {@code "@order":{"bids":"d"}}. */
public final class MarkedRecords extends SimpleModule {
    /** The attribute of a writer that writes no marks. */
    public static final String UNMARKED = "unmarked";

    private static final long serialVersionUID = 1;
    private static final String PROPERTY = "@order";

    /** Refuses every unknown property but the marks, which may be those of a removed component. */
    public static final DeserializationProblemHandler ONLY_MARKS = new DeserializationProblemHandler() {
        @Override
        public boolean handleUnknownProperty(
                DeserializationContext context,
                JsonParser parser,
                ValueDeserializer<?> reader,
                Object record,
                String name) {
            if (!name.equals(PROPERTY)) {
                throw UnknownComponents.refusal(reader.handledType());
            }
            return false;
        }
    };

    @Override
    public void setupModule(SetupContext context) {
        context.addSerializerModifier(new ValueSerializerModifier() {
            private static final long serialVersionUID = 1;

            @Override
            public List<BeanPropertyWriter> orderProperties(
                    SerializationConfig config, BeanDescription.Supplier bean, List<BeanPropertyWriter> writers) {
                Map<BeanPropertyWriter, DeclaredType> sorted = new LinkedHashMap<>();
                writers.forEach(writer -> sorted.put(writer, declared(writer.getType())));
                sorted.values().removeIf(type -> !OrderMarks.applyTo(type));
                if (!sorted.isEmpty()) {
                    writers.addFirst(new Writer(writers.getFirst(), sorted));
                }
                return writers;
            }
        });
        context.addDeserializerModifier(new ValueDeserializerModifier() {
            private static final long serialVersionUID = 1;

            @Override
            public ValueDeserializer<?> modifyDeserializer(
                    DeserializationConfig config, BeanDescription.Supplier bean, ValueDeserializer<?> plain) {
                boolean hasSorted = plain instanceof BeanDeserializer
                        && bean.get().findProperties().stream()
                                .anyMatch(property -> OrderMarks.applyTo(declared(property.getPrimaryType())));
                return hasSorted ? new Reader(plain) : plain;
            }
        });
    }

    /** The marks of the component that is being read. */
    static OrderMarks current(DeserializationContext context) {
        return context.getAttribute(Open.class) instanceof Open open
                        && open.marks.get(open.record.currentName()) instanceof OrderMarks marks
                ? marks
                : OrderMarks.NONE;
    }

    private static DeclaredType declared(JavaType type) {
        List<JavaType> arguments = type.isArrayType()
                ? List.of(type.getContentType())
                : type.isRecordType() || type.getRawClass().isSealed() || type.isEnumType()
                        ? List.of()
                        : type.getBindings().getTypeParameters();
        return new DeclaredType(
                type.getRawClass(),
                arguments.stream().map(MarkedRecords::declared).toList());
    }

    /** The innermost record with sorted components that is being read. */
    private record Open(TokenStreamContext record, Map<String, OrderMarks> marks) {}

    private static final class Writer extends BeanPropertyWriter {
        private final Map<BeanPropertyWriter, DeclaredType> sorted;

        Writer(BeanPropertyWriter any, Map<BeanPropertyWriter, DeclaredType> sorted) {
            super(any, PropertyName.construct(PROPERTY));
            this.sorted = sorted;
        }

        @Override
        public void serializeAsProperty(Object record, JsonGenerator out, SerializationContext context)
                throws Exception {
            if (context.getAttribute(UNMARKED) != null) {
                return;
            }
            Map<String, String> marks = new LinkedHashMap<>();
            for (Map.Entry<BeanPropertyWriter, DeclaredType> each : sorted.entrySet()) {
                marks.put(
                        each.getKey().getName(),
                        OrderMarks.of(each.getValue(), each.getKey().get(record)));
            }
            marks.values().removeIf(String::isEmpty);
            if (!marks.isEmpty()) {
                out.writeObjectPropertyStart(PROPERTY);
                marks.forEach(out::writeStringProperty);
                out.writeEndObject();
            }
        }

        /** A record that an annotation turns into an array has no place for marks. */
        @Override
        public void serializeAsElement(Object record, JsonGenerator out, SerializationContext context) {}

        @Override
        public BeanPropertyWriter rename(NameTransformer transformer) {
            return this;
        }
    }

    private static final class Reader extends DelegatingDeserializer {
        Reader(ValueDeserializer<?> plain) {
            super(plain);
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> plain) {
            return new Reader(plain);
        }

        @Override
        public @Nullable Object deserialize(JsonParser parser, DeserializationContext context) {
            Open open = new Open(parser.streamReadContext(), new HashMap<>());
            if (parser.isExpectedStartObjectToken() && PROPERTY.equals(parser.nextName())) {
                if (parser.nextToken() != JsonToken.START_OBJECT) {
                    return context.reportInputMismatch(this, PROPERTY + " is not an object");
                }
                for (String name; (name = parser.nextName()) != null; ) {
                    parser.nextToken();
                    open.marks.put(name, new OrderMarks(parser.getString()));
                }
                parser.nextToken();
            }
            Object outer = context.getAttribute(Open.class);
            context.setAttribute(Open.class, open);
            Object value = super.deserialize(parser, context);
            context.setAttribute(Open.class, outer);
            return value;
        }
    }
}
