package io.balsa.typed;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.balsa.typed.internal.json.DefaultComponents;
import io.balsa.typed.internal.json.JsonPartReader;
import io.balsa.typed.internal.json.JsonValidator;
import io.balsa.typed.internal.json.MarkedRecords;
import io.balsa.typed.internal.json.PersistentCollections;
import io.balsa.typed.internal.json.SealedInterfaces;
import io.balsa.typed.internal.json.SortedReplies;
import io.balsa.typed.internal.json.StableOrder;
import io.balsa.typed.internal.json.Surrogates;
import io.balsa.typed.internal.json.TextualTimes;
import io.balsa.typed.internal.model.DeclaredType;
import io.balsa.typed.internal.model.DeclaredTypes;
import io.balsa.typed.internal.schema.Schema;
import io.balsa.typed.internal.state.PartReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.TSFBuilder;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.cfg.CoercionAction;
import tools.jackson.databind.cfg.CoercionInputShape;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.cfg.MapperBuilder;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.type.LogicalType;
import tools.jackson.databind.type.TypeFactory;

/**
 * Codecs built on Jackson 3.1 or later, which need {@code tools.jackson.core:jackson-databind} on the class path. They support records, sealed
 * interfaces, enums, arrays, lists, sets, maps, {@link java.util.Optional} and the common scalar types, without annotations. Any other
 * type is refused when the codec is created, so decoding instantiates only the declared types.
 */
public final class JacksonCodecs implements Codec.Factory {
    private static final JacksonCodecs JSON = new JacksonCodecs(new JsonFactory());

    private final TokenStreamFactory format;
    private final Map<Codec.Use, ObjectMapper> mappers = new ConcurrentHashMap<>();

    private JacksonCodecs(TokenStreamFactory format) {
        this.format = format;
    }

    /** Codecs that write JSON. */
    public static Codec.Factory json() {
        return JSON;
    }

    /** Codecs for another of Jackson's self-describing formats, such as {@code new CBORFactory()}. */
    public static Codec.Factory of(TokenStreamFactory format) {
        return new JacksonCodecs(format);
    }

    @Override
    public <T> Codec<T> create(Class<T> type, Codec.Use use) {
        JacksonDependency.require();
        return JacksonDependency.link(() -> newCodec(type, use));
    }

    private <T> Codec<T> newCodec(Class<T> type, Codec.Use use) {
        ObjectMapper mapper = mappers.computeIfAbsent(use, this::newMapper);
        // Jackson inspects a class at its first use, which would otherwise delay the event loop.
        for (DeclaredType each : DeclaredTypes.of(type, use == Codec.Use.STATE)) {
            JavaType declared = toJackson(each, mapper.getTypeFactory());
            mapper.readerFor(declared);
            mapper.writerFor(declared);
        }
        return new JacksonCodec<>(mapper.readerFor(type), mapper.writerFor(type), use);
    }

    private static JavaType toJackson(DeclaredType type, TypeFactory factory) {
        JavaType[] arguments = type.arguments().stream()
                .map(argument -> toJackson(argument, factory))
                .toArray(JavaType[]::new);
        return type.raw().isArray()
                ? factory.constructArrayType(arguments[0])
                : factory.constructParametricType(type.raw(), arguments);
    }

    private ObjectMapper newMapper(Codec.Use use) {
        boolean isRequest = use == Codec.Use.REQUEST;
        MapperBuilder<?, ?> builder = new ObjectMapper(formatFor(use)).rebuild();
        builder.annotationIntrospector(new SealedInterfaces(isRequest))
                .addModule(new DefaultComponents(use == Codec.Use.STATE))
                .addModule(new SimpleModule()
                        .setDeserializers(new PersistentCollections())
                        .setSerializerModifier(new StableOrder(use == Codec.Use.STATE, use == Codec.Use.REPLY))
                        .addAbstractTypeMapping(Set.class, LinkedHashSet.class)
                        .addAbstractTypeMapping(SequencedSet.class, LinkedHashSet.class)
                        .addAbstractTypeMapping(SequencedMap.class, LinkedHashMap.class)
                        .addAbstractTypeMapping(Deque.class, ArrayDeque.class))
                .enable(MapperFeature.INFER_RECORD_GETTERS_FROM_COMPONENTS_ONLY)
                .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
                .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
                .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                .enable(EnumFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
                .disable(EnumFeature.READ_ENUMS_USING_TO_STRING, EnumFeature.WRITE_ENUMS_USING_TO_STRING)
                .disable(StreamReadFeature.AUTO_CLOSE_SOURCE)
                .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
                .configure(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES, use != Codec.Use.REPLY)
                .configure(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES, use != Codec.Use.REPLY)
                .configure(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES, isRequest)
                .changeDefaultNullHandling(nulls -> isRequest ? JsonSetter.Value.forContentNulls(Nulls.FAIL) : nulls)
                // An empty Optional is left out, so that a record with a new one keeps its bytes until the Optional is
                // used.
                .changeDefaultPropertyInclusion(
                        _ -> JsonInclude.Value.construct(JsonInclude.Include.NON_ABSENT, JsonInclude.Include.ALWAYS));
        addModules(builder, use);
        return builder.build();
    }

    private static void addModules(MapperBuilder<?, ?> builder, Codec.Use use) {
        if (use == Codec.Use.REPLY) {
            builder.addModule(new SimpleModule("sorted replies").setDeserializers(new SortedReplies()))
                    .addModule(new MarkedRecords())
                    .addHandler(new StableOrder.NullKeys());
        } else if (use == Codec.Use.STATE) {
            // A snapshot of release 0.2.0 has no schema, so only its tokens can show that a type has changed.
            builder.addModule(new SimpleModule("textual times").setDeserializerModifier(new TextualTimes()))
                    .withCoercionConfig(
                            LogicalType.Textual,
                            text -> text.setCoercion(CoercionInputShape.Integer, CoercionAction.Fail)
                                    .setCoercion(CoercionInputShape.Float, CoercionAction.Fail)
                                    .setCoercion(CoercionInputShape.Boolean, CoercionAction.Fail));
        }
    }

    private TokenStreamFactory formatFor(Codec.Use use) {
        TSFBuilder<?, ?> builder = format.rebuild();
        // The table of names has a random seed, so it would overflow on one replica only.
        builder.disable(TokenStreamFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW);
        if (use != Codec.Use.REQUEST) {
            // Whatever could be written must be readable, above all a snapshot.
            builder.streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(Integer.MAX_VALUE)
                    .maxNameLength(Integer.MAX_VALUE)
                    .maxNumberLength(Integer.MAX_VALUE)
                    .build());
        }
        return builder.build();
    }

    private record JacksonCodec<T>(ObjectReader reader, ObjectWriter writer, Use use) implements ValidatingCodec<T> {
        @Override
        public String format() {
            return reader.parserFactory().getFormatName().toLowerCase(Locale.ROOT);
        }

        @Override
        public PartReader partReader(InputStream in) {
            return new JsonPartReader(reader, in, type -> toJackson(type, reader.typeFactory()));
        }

        @Override
        public void validate(Schema schema, Schema.Root root, byte[] bytes) {
            if (reader.parserFactory() instanceof JsonFactory) {
                JsonValidator.requireUtf8(bytes);
            }
            try (JsonParser parser = reader.createParser(bytes)) {
                JsonValidator.validate(schema, root, parser);
            }
        }

        @Override
        public T decodeValidated(byte[] bytes) {
            return present(reader.readValue(bytes));
        }

        @Override
        public T decodeWhole(byte[] bytes) {
            return new JacksonCodec<T>(reader.withHandler(MarkedRecords.ONLY_MARKS), writer, use)
                    .decode(bytes, 0, bytes.length);
        }

        @Override
        public byte[] encodeUnmarked(T reply) {
            return new JacksonCodec<T>(reader, writer.withAttribute(MarkedRecords.UNMARKED, true), use).encode(reply);
        }

        @Override
        public void write(T value, OutputStream out) throws IOException {
            try {
                writer.writeValue(out, value);
            } catch (JacksonException e) {
                throw checked(e);
            }
        }

        @Override
        public T read(InputStream in) throws IOException {
            try {
                if (use == Use.REQUEST) {
                    byte[] bytes = in.readAllBytes();
                    return decode(bytes, 0, bytes.length);
                }
                return present(reader.readValue(in));
            } catch (JacksonException | IllegalArgumentException e) {
                throw checked(e);
            }
        }

        @Override
        public T decode(byte[] bytes, int offset, int length) {
            try {
                if (use == Use.REQUEST) {
                    try (JsonParser parser = reader.createParser(bytes, offset, length)) {
                        Surrogates.requirePaired(parser);
                    }
                }
                return present(reader.readValue(bytes, offset, length));
            } catch (JacksonException e) {
                throw new IllegalArgumentException(e.getMessage(), e);
            }
        }

        @SuppressWarnings("NullAway") // a reply is null if the state machine returned that
        private T present(@Nullable T value) {
            if (value == null && use != Use.REPLY) {
                throw new IllegalArgumentException(
                        "null is not a value of " + reader.getValueType().toCanonical());
            }
            return value;
        }

        private static IOException checked(RuntimeException e) {
            return e instanceof JacksonIOException io && io.getCause() != null
                    ? io.getCause()
                    : new IOException(e.getMessage(), e);
        }
    }
}
