package io.balsa.typed;

import io.balsa.typed.internal.model.KeyComparator;
import io.balsa.typed.internal.table.SplitKeys;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;

/**
 * Consecutive rows of a table. Declare it as a component of the reply from which a {@link TableCopy} reads.
 *
 * @param rows empty only in the last page
 * @param isLast whether the table has no row after these
 * @param <K> keys
 * @param <V> values
 */
public record TablePage<K, V>(Table<K, V> rows, boolean isLast) {
    /** @throws IllegalArgumentException if it is empty and not the last */
    public TablePage {
        if (rows.isEmpty() && !isLast) {
            throw new IllegalArgumentException(
                    "only the last page may be empty, because the next begins after its last key");
        }
    }

    /**
     * Copies the rows that follow a key.
     *
     * @param table a {@link Table}, or a view or another map with the same order
     * @param after the last key of the previous page, which need not exist any more; empty for the first page
     * @param maxRows few enough for {@code balsa.limits.max-result-length}
     * @throws IllegalArgumentException if {@code maxRows} is not positive, or the rows are in another order
     */
    public static <K, V> TablePage<K, V> of(NavigableMap<K, V> table, Optional<K> after, int maxRows) {
        if (maxRows < 1) {
            throw new IllegalArgumentException("maxRows must be positive, but is " + maxRows);
        }
        K previous = after.orElse(null);
        Iterator<Map.Entry<K, V>> rest = (previous == null ? table : table.tailMap(previous, false))
                .entrySet()
                .iterator();
        Table<K, V> rows = new Table<>();
        while (rows.size() < maxRows && rest.hasNext()) {
            Map.Entry<K, V> row = rest.next();
            if (KeyComparator.compareNullable(previous, row.getKey()) >= 0) {
                throw new IllegalArgumentException(
                        "the map must have the order of a Table, but " + row.getKey() + " follows " + previous);
            }
            previous = row.getKey();
            rows.put(previous, row.getValue());
        }
        return new TablePage<>(rows, !rest.hasNext());
    }

    /**
     * Keys that divide a table into ranges of similar size, for {@link TableCopy#inRanges}. It reads only those rows. Replicas may give
     * different keys for the same rows, so call it only in a query.
     *
     * @param ranges how many pages a copy is to keep in flight; a table with fewer rows gets fewer
     * @return at most {@code ranges - 1} keys, in ascending order
     * @throws IllegalArgumentException if {@code ranges} is not positive
     */
    @SuppressWarnings("unchecked") // the table holds only such keys
    public static <K> List<K> splitKeys(Table<K, ?> table, int ranges) {
        if (ranges < 1) {
            throw new IllegalArgumentException("ranges must be positive, but is " + ranges);
        }
        return (List<K>) SplitKeys.of(table, ranges);
    }
}
