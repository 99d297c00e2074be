package io.balsa.typed.internal.binary;

import io.balsa.typed.internal.schema.Definition;
import io.balsa.typed.internal.schema.Scalar;
import io.balsa.typed.internal.schema.Schema;
import io.balsa.typed.internal.schema.Shape;
import java.time.DateTimeException;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** Prints a binary command, reply or event as one line of JSON in ASCII, with the names of a schema and without the application's classes. */
public final class BinaryPrinter {
    private final Schema schema;
    private final Input in;

    private BinaryPrinter(Schema schema, Input in) {
        this.schema = schema;
        this.in = in;
    }

    /** The query that a typed state machine answers with its schema. No value has these bytes. */
    public static byte[] schemaQuery() {
        return new byte[] {(byte) Tags.MARKER};
    }

    /** Whether the bytes are a value of some type in the binary format. */
    public static boolean isWellFormed(DirectBuffer command, int offset, int length) {
        if (!BinaryCodec.isBinary(command, offset, length)) {
            return false;
        }
        try {
            Input in = new Input(command, offset + 1, length - 1, Purpose.REQUEST, Input.UNTYPED);
            in.skip();
            in.expectEnd();
            return true;
        } catch (IllegalArgumentException malformed) {
            return false;
        }
    }

    /** Null if the bytes are not a binary command of this schema. */
    public static @Nullable String print(Schema schema, DirectBuffer command, int offset, int length) {
        return print(schema, Schema.Root.COMMANDS, command, offset, length);
    }

    /** Null if the bytes are not a binary reply or message of this schema. */
    public static @Nullable String printReply(Schema schema, DirectBuffer reply, int offset, int length) {
        return print(schema, Schema.Root.REPLIES, reply, offset, length);
    }

    /** Null if the bytes are not a binary event of this schema. */
    public static @Nullable String printEvent(Schema schema, DirectBuffer event, int offset, int length) {
        return schema.has(Schema.Root.EVENTS) ? print(schema, Schema.Root.EVENTS, event, offset, length) : null;
    }

    private static @Nullable String print(Schema schema, Schema.Root root, DirectBuffer bytes, int offset, int length) {
        if (!BinaryCodec.isBinary(bytes, offset, length)) {
            return null;
        }
        Purpose purpose = root == Schema.Root.COMMANDS ? Purpose.REQUEST : Purpose.REPLY;
        try {
            BinaryValidator.validate(schema, root, new Input(bytes, offset, length, purpose, Input.UNTYPED));
            Input in = new Input(bytes, offset + 1, length - 1, purpose, schema.limits());
            return new BinaryPrinter(schema, in).print(schema.shapeOf(root));
        } catch (IllegalArgumentException | ArithmeticException | DateTimeException malformed) {
            return null;
        }
    }

    private String print(Shape shape) {
        if (in.take(Tags.NULL)) {
            return "null";
        }
        return switch (shape) {
            case Scalar scalar -> printScalar(ScalarCoder.of(scalar).read(in));
            case Shape.Generic generic -> printItems(generic);
            case Shape.Named named -> printMembers(schema.definitionOf(named));
        };
    }

    private static String printScalar(Object value) {
        return switch (value) {
            case byte[] bytes -> quoted(Base64.getEncoder().encodeToString(bytes));
            case Double number when !Double.isFinite(number) -> quoted(value.toString());
            case Float number when !Float.isFinite(number) -> quoted(value.toString());
            case Number _, Boolean _ -> value.toString();
            default -> quoted(value.toString());
        };
    }

    private String printItems(Shape.Generic shape) {
        int items = in.readLength(Tags.LIST);
        if (shape.kind() == Shape.Kind.OPTIONAL) {
            Input.require(items <= 1, "an optional has several values");
            return items == 0 ? "null" : print(shape.item(0));
        }
        boolean isMap = shape.kind().isMap();
        Input.require(!isMap || items % 2 == 0, "a map has a key without a value");
        StringJoiner text = new StringJoiner(",", isMap ? "{" : "[", isMap ? "}" : "]");
        for (int left = isMap ? items / 2 : items; left > 0; left--) {
            String first = print(shape.item(0));
            text.add(isMap ? (first.startsWith("\"") ? first : quoted(first)) + ":" + print(shape.item(1)) : first);
        }
        return text.toString();
    }

    private String printMembers(Definition definition) {
        in.readByte(); // the validator has checked the tag
        if (definition.kind() != Definition.Kind.RECORD) {
            Definition.Member member = BinaryValidator.readMember(definition, in);
            return member.shape() == null ? quoted(member.name()) : "{" + printMember(member) + "}";
        }
        Map<Definition.Member, String> printed = new HashMap<>();
        while (!in.take(Tags.END)) {
            Definition.Member member = BinaryValidator.readMember(definition, in);
            Input.require(printed.put(member, printMember(member)) == null, "a record has a component twice");
        }
        return definition.members().stream()
                .filter(printed::containsKey)
                .map(printed::get)
                .collect(Collectors.joining(",", "{", "}"));
    }

    private String printMember(Definition.Member member) {
        return quoted(member.name()) + ":" + print(member.valueShape());
    }

    private static String quoted(String text) {
        StringBuilder json = new StringBuilder("\"");
        for (int i = 0; i < text.length(); i++) {
            char each = text.charAt(i);
            if (each < ' ' || each > '~') {
                json.append("\\u").append(HexFormat.of().toHexDigits(each));
            } else {
                json.append(each == '"' || each == '\\' ? "\\" : "").append(each);
            }
        }
        return json.append('"').toString();
    }
}
