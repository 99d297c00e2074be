package io.balsa.typed.internal.schema;

import java.util.List;

/** A type in a {@link Schema}. Java types that are stored alike, such as {@code long} and {@code Long}, have the same shape. */
public sealed interface Shape permits Scalar, Shape.Named, Shape.Generic {
    /** A record, sealed interface or enum, which has a {@link Definition} of this name. The name itself is not stored in values. */
    record Named(String name) implements Shape {}

    /** A container, with the key and value of a map, or the element of any other kind. */
    record Generic(Kind kind, List<Shape> arguments) implements Shape {
        /** The shape of the item at a position, where keys and values alternate. */
        public Shape item(long position) {
            return arguments.get((int) (position % arguments.size()));
        }
    }

    /** Containers, by the order in which they are decoded. */
    enum Kind {
        OPTIONAL,
        ARRAY,
        LIST,
        SET,
        LINKED_SET,
        SORTED_SET,
        MAP,
        LINKED_MAP,
        SORTED_MAP;

        public boolean isMap() {
            return this == MAP || this == LINKED_MAP || this == SORTED_MAP;
        }

        public boolean isSorted() {
            return this == SORTED_SET || this == SORTED_MAP;
        }

        public boolean isUnordered() {
            return this == SET || this == MAP;
        }
    }
}
