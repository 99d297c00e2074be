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
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectReader;

/** Reads a state in one of Jackson's formats piece by piece. Between calls, the parser is at the first token of the next value. */
public final class JsonPartReader implements PartReader {
    private final Map<Part, ObjectReader> readers = new HashMap<>();
    private final ObjectReader base;
    private final Function<DeclaredType, JavaType> javaTypes;
    private final JsonParser parser;

    public JsonPartReader(ObjectReader stateReader, InputStream stream, Function<DeclaredType, JavaType> javaTypes) {
        this.javaTypes = javaTypes;
        base = stateReader.without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
        parser = base.createParser(stream);
        parser.nextToken();
    }

    @Override
    public @Nullable Object read(Part part) {
        Object value = parser.hasToken(JsonToken.PROPERTY_NAME)
                ? readKey(part)
                : readers.computeIfAbsent(part, _ -> base.forType(javaTypes.apply(part.type)))
                        .readValue(parser);
        parser.nextToken();
        return value;
    }

    /** Jackson decodes a key only as part of a map. */
    private Object readKey(Part part) {
        ObjectReader reader = readers.computeIfAbsent(
                part,
                _ -> base.forType(base.typeFactory().constructMapType(HashMap.class, part.type.raw(), Boolean.class)));
        Map<?, ?> single = reader.readValue(base.createObjectNode().put(parser.currentName(), true));
        return single.keySet().iterator().next();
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
