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

    /** In a request, null is a value of the wrong type. */
    default @Nullable Object readNullable(Input in) {
        return !in.isRequest() && in.take(Tags.NULL) ? null : read(in);
    }
}
