package io.balsa.typed.internal.table;

import io.balsa.typed.internal.model.Container;
import org.jspecify.annotations.Nullable;

/** What snapshots and state hashes need of a table, beyond its public methods. */
public final class Tables {
    private Tables() {}

    /** The sum of {@link #hashOfRow} over all rows, in constant time. */
    public static long hashOf(Object table) {
        return treeOf(table).hash;
    }

    public static long hashOfRow(@Nullable Object key, @Nullable Object value) {
        return RowType.hashOfRow(RowType.hashOf(key), RowType.hashOf(value));
    }

    /** A copy that another thread may read while the table changes, until the loan ends. Takes constant time. */
    public static Object copyOf(Object table, Loan loan) {
        Object copy = Container.TABLE.newMap();
        treeOf(copy).borrow(treeOf(table), loan);
        return copy;
    }

    /** An independent copy. Takes constant time. */
    public static Object copyOf(Object table) {
        Object copy = Container.TABLE.newMap();
        treeOf(copy).share(treeOf(table));
        return copy;
    }

    /** Adds a key to the {@link Hints} that this thread is running, if any. */
    public static void prefetch(Object table, Object key) {
        Hints.add(treeOf(table), key);
    }

    /** Makes a table hold its rows as a large one does, whatever its size. Changes neither its content nor its hash. */
    public static void holdAsLarge(Object table) {
        Tree tree = treeOf(table);
        if (tree.smallSize > 0) {
            tree.smallSize = 0;
            ((TableView<?, ?>) table).replaceAll((_, row) -> row);
        }
    }

    static Tree treeOf(Object table) {
        return ((TableView<?, ?>) table).tree;
    }
}
