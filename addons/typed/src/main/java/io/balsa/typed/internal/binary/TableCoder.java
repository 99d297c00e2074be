package io.balsa.typed.internal.binary;

import io.balsa.typed.internal.model.DeclaredType;
import io.balsa.typed.internal.table.PageScan;
import io.balsa.typed.internal.table.TableBuilder;
import java.util.Map;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** A table, with the bytes of a sorted map. A snapshot may hold a large one as its {@linkplain PageWriter pages} instead. */
final class TableCoder implements Coder {
    private final DeclaredType type;
    private final Coder keys;
    private final Coder values;

    /** Made for the first large table. */
    private volatile @Nullable TableDescription description;

    TableCoder(DeclaredType type, Coder keys, Coder values) {
        this.type = type;
        this.keys = keys;
        this.values = values;
    }

    @Override
    public void write(Object value, Output out) {
        Map<?, ?> table = (Map<?, ?>) value;
        out.enter();
        if (out.purpose == Purpose.STATE && out instanceof Output.Buffered buffered && PageScan.suits(table)) {
            writeLarge(table, buffered);
        } else {
            out.putHead(Tags.LIST, 2L * table.size());
            table.forEach((key, row) -> {
                keys.write(key, out);
                values.writeNullable(row, out);
            });
        }
        out.leave();
    }

    /** The copy for a snapshot cannot be read as a map. */
    private void writeLarge(Map<?, ?> table, Output.Buffered out) {
        if (out.allowsPages && new PageWriter(out, keys, values).tryWrite(table, description())) {
            return;
        }
        out.putHead(Tags.LIST, 2L * table.size());
        for (PageScan rows = new PageScan(table); rows.next(); ) {
            keys.write(rows.key(), out);
            values.writeNullable(rows.value(), out);
        }
    }

    @Override
    public Object read(Input in) {
        return readRows(in, TableBuilder::new).build();
    }

    /** Reads a table, but keeps only the sum of the hashes of its rows. */
    long hashRows(Input in) {
        return readRows(in, _ -> TableBuilder.onlyHashing()).hash();
    }

    private TableBuilder readRows(Input in, IntFunction<TableBuilder> forSize) {
        in.enter();
        TableBuilder table = in.takePages() ? readPages(in, forSize) : readList(in, forSize);
        in.leave();
        return table;
    }

    private TableBuilder readPages(Input in, IntFunction<TableBuilder> forSize) {
        TableDescription own = description();
        String name = "Table<%s, %s>"
                .formatted(own.keyType.getSimpleName(), type.content().raw().getSimpleName());
        PageReader pages = new PageReader(in, name);
        TableBuilder table = forSize.apply(pages.size);
        pages.copyIfSame(own, table);
        pages.readRows(row -> readRow(row, table));
        return table;
    }

    private TableBuilder readList(Input in, IntFunction<TableBuilder> forSize) {
        int items = in.readLength(Tags.LIST);
        Input.require(items % 2 == 0, "a map has a key without a value");
        TableBuilder table = forSize.apply(items / 2);
        for (int left = items / 2; left > 0; left--) {
            boolean isInOrder = readRow(in, table);
            Input.require(isInOrder || !in.isRequest(), "a set or map is not in canonical order");
        }
        return table;
    }

    /** Returns whether the keys so far were in order. */
    private boolean readRow(Input in, TableBuilder table) {
        Object key = keys.read(in);
        return table.add(key, RefusedValueException.readRow(key, values, in));
    }

    private TableDescription description() {
        TableDescription known = description;
        if (known == null) {
            known = new TableDescription(type);
            description = known;
        }
        return known;
    }
}
