package io.balsa.typed.internal.binary;

import io.balsa.typed.internal.model.DeclaredType;
import io.balsa.typed.internal.table.PageScan;
import io.balsa.typed.internal.table.RowReader;
import io.balsa.typed.internal.table.RowWriter;
import io.balsa.typed.internal.table.TableBuilder;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A table, with the bytes of a sorted map. In a state, the rows of a large table are {@linkplain Transcoder transcoded}. */
final class TableCoder implements Coder {
    private final DeclaredType type;
    private final Coder keys;
    private final Coder values;
    private final Supplier<Transcoders> factories;

    /** Made for the first large table. */
    private volatile @Nullable Pair transcoders;

    private record Pair(Transcoder keys, Transcoders.Tagged values) {}

    TableCoder(DeclaredType type, Coder keys, Coder values, Supplier<Transcoders> factories) {
        this.factories = factories;
        this.type = type;
        this.keys = keys;
        this.values = values;
    }

    @Override
    public void write(Object value, Output out) {
        Map<?, ?> table = (Map<?, ?>) value;
        out.enter();
        out.putHead(Tags.LIST, 2L * table.size());
        if (out.purpose == Purpose.STATE && out instanceof Output.Buffered buffered && PageScan.suits(table)) {
            writePages(new PageScan(table), buffered);
        } else {
            table.forEach((key, row) -> {
                keys.write(key, out);
                values.writeNullable(row, out);
            });
        }
        out.leave();
    }

    private void writePages(PageScan rows, Output.Buffered out) {
        Pair pair = transcoders();
        Transcoder.Offsets offsets = new Transcoder.Offsets();
        boolean hasDeclaredKeys = rows.keyType() == type.arguments().getFirst().raw();
        while (rows.next()) {
            if (hasDeclaredKeys && rows.keyBytes() instanceof RowReader page) {
                pair.keys.store(page, out, offsets);
            } else {
                keys.write(rows.key(), out);
            }
            if (rows.valueBytes() instanceof RowReader page) {
                pair.values.storeAfter(rows.valueTag(), page, out, offsets);
            } else {
                values.writeNullable(rows.value(), out);
            }
        }
    }

    @Override
    public Object read(Input in) {
        int size = readSize(in);
        return readRows(in, size, new TableBuilder(size)).build();
    }

    /** Reads a table, but keeps only the sum of the hashes of its rows. */
    long hashRows(Input in) {
        return readRows(in, readSize(in), TableBuilder.onlyHashing()).hash();
    }

    private static int readSize(Input in) {
        int items = in.readLength(Tags.LIST);
        Input.require(items % 2 == 0, "a map has a key without a value");
        return items / 2;
    }

    private TableBuilder readRows(Input in, int size, TableBuilder table) {
        in.enter();
        Transcoder.Offsets offsets = in.isStream() ? new Transcoder.Offsets() : null;
        for (int left = size; left > 0; left--) {
            if (offsets == null || !tryLoad(in, table, offsets)) {
                boolean isInOrder = table.add(keys.read(in), values.readNullable(in));
                Input.require(isInOrder || !in.isRequest(), "a set or map is not in canonical order");
            }
        }
        in.leave();
        return table;
    }

    /** Returns false, with nothing read, if the row has to be built. That also reports what is wrong with malformed bytes. */
    private boolean tryLoad(Input in, TableBuilder table, Transcoder.Offsets offsets) {
        RowWriter key = table.beginKey();
        if (key == null) {
            return false;
        }
        Pair pair = transcoders();
        boolean isLoaded;
        in.mark();
        try {
            pair.keys.load(in, key, offsets);
            if (!key.isStopped()) {
                pair.values.load(in, table.beginValue(), offsets);
            }
            isLoaded = table.endRow();
        } catch (IllegalArgumentException malformed) {
            isLoaded = false;
        }
        if (isLoaded) {
            in.unmark();
        } else {
            in.reset();
            offsets.size = 0;
        }
        return isLoaded;
    }

    private Pair transcoders() {
        Pair pair = transcoders;
        if (pair == null) {
            Transcoders factory = factories.get();
            pair = new Pair(factory.plain(type.arguments().getFirst()), factory.tagged(type.content()));
            transcoders = pair;
        }
        return pair;
    }
}
