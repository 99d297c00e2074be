package io.balsa.typed.internal.json;

import io.balsa.typed.internal.model.DeclaredType;
import io.balsa.typed.internal.model.StoredNames;
import io.balsa.typed.internal.state.Part;
import io.balsa.typed.internal.state.PartReader;
import java.io.InputStream;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ValueDeserializer;

/** Reads a state in one of Jackson's formats piece by piece. Between calls, the parser is at the first token of the next value. */
public final class JsonPartReader implements PartReader {
    private final Map<Part, ValueDeserializer<Object>> values = new HashMap<>();
    private final Map<Part, KeyDeserializer> keys = new HashMap<>();
    private final DeserializationContext context;
    private final Function<DeclaredType, JavaType> javaTypes;
    private final JsonParser parser;

    public JsonPartReader(ObjectReader stateReader, InputStream stream, Function<DeclaredType, JavaType> javaTypes) {
        this.javaTypes = javaTypes;
        parser = stateReader.createParser(stream);
        // One context for all pieces: a call of the reader for each would allocate far more than the piece.
        context = (DeserializationContext) parser.objectReadContext();
        parser.nextToken();
    }

    @Override
    public @Nullable Object read(Part part) {
        Object value;
        if (parser.hasToken(JsonToken.PROPERTY_NAME)) {
            value = keys.computeIfAbsent(part, key -> context.findKeyDeserializer(javaTypes.apply(key.type), null))
                    .deserializeKey(parser.currentName(), context);
        } else {
            ValueDeserializer<Object> decoder =
                    values.computeIfAbsent(part, each -> context.findRootValueDeserializer(javaTypes.apply(each.type)));
            value = parser.hasToken(JsonToken.VALUE_NULL)
                    ? decoder.getNullValue(context)
                    : decoder.deserialize(parser, context);
        }
        parser.nextToken();
        return value;
    }

    @Override
    public boolean readItems(Part part, IntConsumer items) {
        if (part.kind == Part.Kind.OPTIONAL) {
            items.accept(0);
            return true;
        }
        boolean hasNames = part.kind == Part.Kind.RECORD || part.kind == Part.Kind.SEALED;
        if (!parser.currentToken().isStructStart() || (hasNames && StoredNames.hasCustomLayout(part.type.raw()))) {
            return false;
        }
        parser.nextToken();
        for (int position = 0; !parser.currentToken().isStructEnd(); position++) {
            items.accept(hasNames ? readMember(part) : position);
        }
        parser.nextToken();
        return true;
    }

    private int readMember(Part part) {
        int position = part.names().indexOf(parser.currentName());
        if (position < 0) {
            throw new IllegalArgumentException("the bytes have the unknown component or type " + parser.currentName());
        }
        parser.nextToken();
        return position;
    }

    @Override
    public void expectEnd() {
        try (parser) {
            if (parser.hasCurrentToken()) {
                throw new IllegalArgumentException("bytes follow the value");
            }
        }
    }
}
