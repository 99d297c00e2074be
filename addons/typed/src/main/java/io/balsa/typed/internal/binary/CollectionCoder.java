package io.balsa.typed.internal.binary;

import io.balsa.typed.internal.model.Container;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** A list, deque or set: a list of its elements. */
record CollectionCoder(Container container, KeyOrder order, Coder element) implements Coder {
    @Override
    public void write(Object value, Output out) {
        Collection<?> elements = (Collection<?>) value;
        out.beforeCalling(value);
        out.enter();
        out.putHead(Tags.LIST, elements.size());
        if (order.isKeptBy(elements, out)) {
            for (Object each : elements) {
                element.writeNullable(each, out);
            }
        } else {
            order.writeSorted(elements, element, out, _ -> {});
        }
        out.leave();
    }

    @Override
    public Object read(Input in) {
        in.enter();
        Collection<@Nullable Object> elements = container.newCollection();
        Object previous = null;
        int previousAt = 0;
        for (int left = in.readLength(Tags.LIST); left > 0; left--) {
            int at = in.position();
            Object next = element.readNullable(in);
            Input.require(next != null || container != Container.DEQUE, "a Deque cannot hold a null");
            order.check(in, previous, previousAt, next, at);
            // Elements of a reply may differ only in components that this reader skips.
            Input.require(elements.add(next) || in.purpose == Purpose.REPLY, "a set has an element twice");
            previous = next;
            previousAt = at;
        }
        in.leave();
        return container.finish(elements);
    }
}
