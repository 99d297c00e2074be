package io.balsa.typed.internal.binary;

import org.jspecify.annotations.Nullable;

/** Writes and reads the values of one declared type. Keeps nothing between calls. */
interface Coder {
    void write(Object value, Output out);

    Object read(Input in);

    default void writeNullable(@Nullable Object value, Output out) {
        if (value == null) {
            out.putByte(Tags.NULL);
        } else {
            write(value, out);
        }
    }

    /** A request cannot hold null. */
    default @Nullable Object readNullable(Input in) {
        if (!in.take(Tags.NULL)) {
            return read(in);
        }
        Input.require(!in.isRequest(), "a value is null");
        return null;
    }
}
