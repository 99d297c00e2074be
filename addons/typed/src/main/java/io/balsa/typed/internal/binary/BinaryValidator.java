package io.balsa.typed.internal.binary;

import io.balsa.typed.internal.schema.Definition;
import io.balsa.typed.internal.schema.InvalidRequestException;
import io.balsa.typed.internal.schema.Scalar;
import io.balsa.typed.internal.schema.Schema;
import io.balsa.typed.internal.schema.Shape;
import java.util.HashSet;
import java.util.Set;
import org.agrona.DirectBuffer;

/**
 * Checks a binary command against a schema, without the application's classes. It checks what compatible schemas can differ in: names,
 * required components and the width of integers. The decoder checks the rest.
 */
public final class BinaryValidator {
    private final Schema schema;
    private final Input in;

    private BinaryValidator(Schema schema, Input in) {
        this.schema = schema;
        this.in = in;
    }

    /** @throws IllegalArgumentException if the command or query does not fit the schema */
    public static void validate(Schema schema, Schema.Root root, DirectBuffer request, int offset, int length) {
        validate(schema, root, new Input(request, offset, length, Purpose.REQUEST, Input.UNTYPED));
    }

    static void validate(Schema schema, Schema.Root root, Input in) {
        in.expect(Tags.MARKER);
        new BinaryValidator(schema, in).validate(schema.shapeOf(root));
        in.expectEnd();
    }

    private void validate(Shape shape) {
        if (!in.isRequest() && in.take(Tags.NULL)) {
            return;
        }
        in.enter();
        switch (shape) {
            case Scalar narrow
            when narrow.widensTo(Scalar.LONG) ->
                Input.require(narrow.holds(in.readInteger()), "an integer is out of range");
            case Scalar _ -> in.skip();
            case Shape.Generic generic -> {
                int items = in.readLength(Tags.LIST);
                for (int i = 0; i < items; i++) {
                    validate(generic.item(i));
                }
            }
            case Shape.Named named -> validate(schema.definitionOf(named));
        }
        in.leave();
    }

    private void validate(Definition definition) {
        switch (definition.kind()) {
            case ENUM -> {
                in.expect(Tags.CONSTANT);
                readMember(definition, in);
            }
            case SEALED -> {
                in.expect(Tags.VARIANT);
                validate(readMember(definition, in).valueShape());
            }
            case RECORD -> {
                in.expect(Tags.RECORD);
                Set<String> present = new HashSet<>();
                while (!in.take(Tags.END)) {
                    Definition.Member member = readMember(definition, in);
                    present.add(member.name());
                    try {
                        validate(member.valueShape());
                    } catch (RuntimeException e) {
                        throw InvalidRequestException.at(member.name(), e);
                    }
                }
                definition.requireComplete(present);
            }
        }
    }

    static Definition.Member readMember(Definition definition, Input in) {
        if (!in.isRequest() && in.takeKey(Tags.ORDER_KEY)) {
            in.skip();
        }
        Definition.Member member = definition.member(in.readInt());
        if (member == null) {
            throw new IllegalArgumentException("a type, component or constant is unknown");
        }
        return member;
    }
}
