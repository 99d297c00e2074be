package io.balsa.typed.internal.binary;

import io.balsa.typed.internal.table.TableBuilder;
import java.util.Map;

/** A table, with the bytes of a sorted map. */
record TableCoder(Coder keys, Coder values) implements Coder {
    @Override
    public void write(Object value, Output out) {
        Map<?, ?> table = (Map<?, ?>) value;
        out.enter();
        out.putHead(Tags.LIST, 2L * table.size());
        table.forEach((key, row) -> {
            keys.write(key, out);
            values.writeNullable(row, out);
        });
        out.leave();
    }

    @Override
    public Object read(Input in) {
        in.enter();
        int items = in.readLength(Tags.LIST);
        Input.require(items % 2 == 0, "a map has a key without a value");
        TableBuilder table = new TableBuilder(items / 2);
        for (int left = items / 2; left > 0; left--) {
            boolean isInOrder = table.add(keys.read(in), values.readNullable(in));
            Input.require(isInOrder || !in.isRequest(), "a set or map is not in canonical order");
        }
        in.leave();
        return table.build();
    }
}
