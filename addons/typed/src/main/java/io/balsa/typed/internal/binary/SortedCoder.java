package io.balsa.typed.internal.binary;

import io.balsa.typed.internal.model.Container;
import io.balsa.typed.internal.model.SortOrder;

/**
 * A sorted set or map, by the rules of {@link SortOrder}.
 *
 * @param natural writes and reads the keys in their natural order
 * @param linked  writes and reads them in the order of iteration
 */
record SortedCoder(Container container, Coder natural, Coder linked) implements Coder {
    @Override
    public void write(Object value, Output out) {
        if (out.purpose == Purpose.REQUEST) {
            SortOrder.requireNatural(value);
        }
        (out.purpose == Purpose.REPLY ? linked : natural).write(value, out);
    }

    @Override
    public Object read(Input in) {
        return in.purpose == Purpose.REPLY ? SortOrder.restore(container, linked.read(in), in.marks) : natural.read(in);
    }
}
