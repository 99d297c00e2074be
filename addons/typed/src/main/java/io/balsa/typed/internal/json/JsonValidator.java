package io.balsa.typed.internal.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.typed.internal.schema.Definition;
import io.balsa.typed.internal.schema.InvalidRequestException;
import io.balsa.typed.internal.schema.Scalar;
import io.balsa.typed.internal.schema.Schema;
import io.balsa.typed.internal.schema.Shape;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Checks a command or query against a schema and its limits, before any constructor sees it. It checks what compatible schemas can differ
 * in: names, required components and the width of integers. A value of the wrong type is left to the decoder.
 */
public final class JsonValidator {
    private final Schema schema;
    private final JsonParser parser;
    private int depth;

    private JsonValidator(Schema schema, JsonParser parser) {
        this.schema = schema;
        this.parser = parser;
    }

    /** Throws an unchecked exception if the parser's first value does not fit. */
    public static void validate(Schema schema, Schema.Root root, JsonParser parser) {
        JsonValidator validator = new JsonValidator(schema, parser);
        validator.next();
        validator.validate(schema.shapeOf(root));
    }

    /** Jackson's table of names matches some malformed UTF-8 with names that it has seen earlier, so replicas would disagree about it. */
    public static void requireUtf8(byte[] json) {
        for (byte each : json) {
            if (each < 0) {
                require(Arrays.equals(new String(json, UTF_8).getBytes(UTF_8), json), "the JSON is not UTF-8");
                return;
            }
        }
    }

    /** Starts at the value's first token, and ends at its last. Without a shape, only the limits are checked. */
    private void validate(@Nullable Shape shape) {
        if (shape instanceof Shape.Generic generic && generic.kind() == Shape.Kind.OPTIONAL) {
            validate(generic.item(0));
            return;
        }
        switch (parser.currentToken()) {
            case START_ARRAY -> {
                for (int i = 0; next() != JsonToken.END_ARRAY; i++) {
                    validate(shape instanceof Shape.Generic generic ? generic.item(i) : null);
                }
            }
            case START_OBJECT -> validateObject(shape);
            case VALUE_STRING -> validateText(shape);
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> validateNumber(shape);
            default -> {}
        }
    }

    private void validateObject(@Nullable Shape shape) {
        Definition definition = definitionOf(shape);
        if (definition == null) {
            Shape.Generic map = shape instanceof Shape.Generic generic ? generic : null;
            while (next() != JsonToken.END_OBJECT) {
                validateText(map == null ? null : map.item(0));
                next();
                validate(map == null ? null : map.item(1));
            }
            return;
        }
        Set<String> present = new HashSet<>();
        while (next() != JsonToken.END_OBJECT) {
            Definition.Member member = member(definition, parser.currentName());
            require(present.add(member.name()), "a record has a component twice");
            try {
                next();
                validate(member.shape());
            } catch (RuntimeException e) {
                throw InvalidRequestException.at(member.name(), e);
            }
        }
        if (definition.kind() == Definition.Kind.RECORD) {
            definition.requireComplete(present);
        }
    }

    private void validateText(@Nullable Shape shape) {
        String text = parser.getString();
        Surrogates.requirePaired(text);
        if (shape == Scalar.BIG_INTEGER) {
            require(text.length() <= schema.limits().maxDigits() + 1L, "a key has too many digits");
        } else if (definitionOf(shape) instanceof Definition definition && definition.member(text) == null) {
            member(definition, text.trim()); // as Jackson does for a constant
        }
    }

    private void validateNumber(@Nullable Shape shape) {
        if (shape instanceof Scalar narrow && narrow.widensTo(Scalar.LONG)) {
            require(
                    parser.hasToken(JsonToken.VALUE_NUMBER_INT) && narrow.holds(parser.getLongValue()),
                    "a number does not fit its integer type");
        } else if (shape != Scalar.LONG && shape != Scalar.FLOAT && shape != Scalar.DOUBLE && !parser.isNaN()) {
            schema.limits().check(parser.getDecimalValue());
        }
    }

    private @Nullable Definition definitionOf(@Nullable Shape shape) {
        Definition definition = shape instanceof Shape.Named named ? schema.definitionOf(named) : null;
        return definition == null || definition.isCustom() ? null : definition;
    }

    private static Definition.Member member(Definition definition, String name) {
        Definition.Member member = definition.member(name);
        if (member == null) {
            throw new IllegalArgumentException("the name %.100s is unknown".formatted(name));
        }
        return member;
    }

    private JsonToken next() {
        JsonToken token = parser.nextToken();
        if (token == null) {
            throw new IllegalArgumentException("the bytes end inside a value");
        }
        if (token.isStructStart()) {
            schema.limits().checkDepth(++depth);
        } else if (token.isStructEnd()) {
            depth--;
        }
        return token;
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }
}
