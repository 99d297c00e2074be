package io.balsa.typed.internal.binary;

import io.balsa.typed.internal.table.RowReader;
import io.balsa.typed.internal.table.RowWriter;
import java.util.Arrays;

/**
 * Converts the values of one declared type between the bytes in a table's pages and the bytes in a snapshot, without building them. The
 * results equal those of the type's {@link Coder} and its form in a page. Keeps nothing between calls.
 */
interface Transcoder {
    void store(RowReader page, Output.Buffered out, Offsets offsets);

    /** Stops the writer, or throws {@link IllegalArgumentException}, at anything that only a {@link Coder} can judge. */
    void load(Input in, RowWriter page, Offsets offsets);

    /** The length of every value in a page; 0 if it varies. */
    default int width() {
        return 0;
    }

    default void skip(RowReader page) {
        page.skip(width());
    }

    /** A stack of the offsets of components, for the records that are being converted. */
    final class Offsets {
        int[] values = new int[16];
        int size;

        void push(int offset) {
            if (size == values.length) {
                values = Arrays.copyOf(values, 2 * size);
            }
            values[size++] = offset;
        }
    }
}
