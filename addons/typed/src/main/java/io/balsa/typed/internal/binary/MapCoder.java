package io.balsa.typed.internal.binary;

import io.balsa.typed.internal.model.Container;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A map: a list in which keys and values alternate. */
record MapCoder(Container container, KeyOrder order, Coder keys, Coder values) implements Coder {
    @Override
    public void write(Object value, Output out) {
        Map<?, ?> map = (Map<?, ?>) value;
        out.beforeCalling(value);
        out.enter();
        out.putHead(Tags.LIST, 2L * map.size());
        if (order.isKeptBy(map, out)) {
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                keys.writeNullable(entry.getKey(), out);
                values.writeNullable(entry.getValue(), out);
            }
        } else {
            Map<?, ?> copy = new HashMap<>(map); // a lookup would reorder a map that is kept in access order
            order.writeSorted(map.keySet(), keys, out, key -> values.writeNullable(copy.get(key), out));
        }
        out.leave();
    }

    @Override
    public Object read(Input in) {
        if (in.takePages()) {
            return readPages(in);
        }
        in.enter();
        int items = in.readLength(Tags.LIST);
        Map<@Nullable Object, @Nullable Object> map = container.newMap();
        Object previous = null;
        int previousAt = 0;
        for (int left = items / 2; left > 0; left--) {
            int at = in.position();
            Object key = keys.readNullable(in);
            order.check(in, previous, previousAt, key, at);
            map.put(key, RefusedValueException.readRow(key, values, in));
            previous = key;
            previousAt = at;
        }
        Input.require(2 * map.size() == items, "a map has a key twice, or a key without a value");
        in.leave();
        return container.finish(map);
    }

    /** The map has replaced a table. */
    private Object readPages(Input in) {
        in.enter();
        Map<@Nullable Object, @Nullable Object> map = container.newMap();
        PageReader pages = new PageReader(in, "a Table that is now a map");
        pages.readRows(row -> {
            Object key = keys.read(row);
            map.put(key, RefusedValueException.readRow(key, values, row));
        });
        Input.require(map.size() == pages.size, "a map has a key twice");
        in.leave();
        return container.finish(map);
    }
}
