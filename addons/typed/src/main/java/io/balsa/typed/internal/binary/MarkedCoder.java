package io.balsa.typed.internal.binary;

import io.balsa.typed.internal.model.DeclaredType;
import io.balsa.typed.internal.model.OrderMarks;
import org.jspecify.annotations.Nullable;

/** A component of a reply with sorted sets or maps. Its {@link OrderMarks}, if it needs any, precede it under {@link Tags#ORDER_KEY}. */
record MarkedCoder(DeclaredType type, Coder plain) implements Coder {
    /** Returns whether there were any. */
    boolean writeMarks(@Nullable Object value, Output out) {
        String marks = OrderMarks.of(type, value);
        if (!marks.isEmpty()) {
            out.putInt(Tags.ORDER_KEY);
            ScalarCoder.writeString(out, marks);
        }
        return !marks.isEmpty();
    }

    @Override
    public void write(Object value, Output out) {
        plain.write(value, out);
    }

    @Override
    public Object read(Input in) {
        OrderMarks outer = in.marks;
        in.marks = new OrderMarks(in.marksOfNextComponent);
        in.marksOfNextComponent = "";
        Object value = plain.read(in);
        in.marks = outer;
        return value;
    }
}
