package io.balsa.typed.internal.binary;

import io.balsa.typed.internal.schema.Definition;
import io.balsa.typed.internal.schema.Scalar;
import io.balsa.typed.internal.schema.Schema;
import io.balsa.typed.internal.schema.Shape;
import java.io.ByteArrayOutputStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Cuts the components that an earlier schema lacks out of a binary event. */
public final class EarlierEvent {
    private final Schema schema;
    private final byte[] event;
    private final Input in;
    private final ByteArrayOutputStream kept = new ByteArrayOutputStream();
    private int keptUpTo;

    private EarlierEvent(Schema schema, DirectBuffer whole) {
        this.schema = schema;
        this.event = new byte[whole.capacity()];
        whole.getBytes(0, event);
        this.in = new Input(new UnsafeBuffer(event), 0, event.length, Purpose.REPLY, Input.UNTYPED);
    }

    /**
     * @param event of types that have evolved safely from the schema
     * @return null if the schema has no events, or lacks a permitted type or a constant that remains in this one
     */
    public static byte @Nullable [] of(Schema schema, DirectBuffer event) {
        return schema.has(Schema.Root.EVENTS) ? new EarlierEvent(schema, event).cut() : null;
    }

    private byte @Nullable [] cut() {
        in.expect(Tags.MARKER);
        if (!visit(schema.shapeOf(Schema.Root.EVENTS))) {
            return null;
        }
        kept.write(event, keptUpTo, event.length - keptUpTo);
        return kept.toByteArray();
    }

    /** Whether the schema can hold the next value. */
    private boolean visit(Shape shape) {
        if (shape instanceof Scalar || in.peek() == Tags.NULL) {
            in.skip();
            return true;
        }
        if (shape instanceof Shape.Generic generic) {
            int items = in.readLength(Tags.LIST);
            for (int i = 0; i < items; i++) {
                if (!visit(generic.item(i))) {
                    return false;
                }
            }
            return true;
        }
        Definition definition = schema.definitionOf((Shape.Named) shape);
        if (in.readByte() == Tags.RECORD) {
            return visitComponents(definition);
        }
        Definition.Member member = definition.member(in.readInt());
        return member != null && (member.shape() == null || visit(member.valueShape()));
    }

    private boolean visitComponents(Definition record) {
        while (!in.take(Tags.END)) {
            int start = in.position();
            if (in.takeKey(Tags.ORDER_KEY)) {
                in.skip();
            }
            Definition.Member member = record.member(in.readInt());
            if (member == null) {
                in.skip();
                kept.write(event, keptUpTo, start - keptUpTo);
                keptUpTo = in.position();
            } else if (!visit(member.valueShape())) {
                return false;
            }
        }
        return true;
    }
}
