package io.balsa.typed.internal.state;

import io.balsa.typed.internal.table.Tables;
import java.util.Objects;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** Reads an encoded state piece by piece. Malformed bytes and failures of the stream throw unchecked exceptions. */
public interface PartReader {
    /** Decodes the next value as a restore would. */
    @Nullable
    Object read(Part part);

    /**
     * Reads the next value, which is neither null nor a leaf, without building it.
     *
     * @param items is given the position of each item, or the number of the permitted type, and must read that item
     * @return false, with nothing read, if this value can only be read whole
     */
    boolean readItems(Part part, IntConsumer items);

    /** Reads the next value, which is a table, without building it. Returns the sum of the hashes of its rows. */
    default long hashRows(Part table) {
        var rows = new IntConsumer() {
            @Nullable
            Object key;

            long hashes;

            @Override
            public void accept(int position) {
                Object item = read(table.child(position));
                if (position % 2 == 0) {
                    key = item;
                } else {
                    hashes += Tables.hashOfRow(key, item);
                }
            }
        };
        return readItems(table, rows) ? rows.hashes : Tables.hashOf(Objects.requireNonNull(read(table)));
    }

    /** Throws unless the bytes end here. */
    void expectEnd();
}
