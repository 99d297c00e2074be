package io.balsa.typed;

import io.balsa.typed.internal.model.KeyComparator;
import io.balsa.typed.internal.table.TableView;
import io.balsa.typed.internal.table.Tables;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A sorted map for a large replicated state. Declare it in the state of a {@link TypedStateMachine}, and modify it in place. The event
 * loop's work for a snapshot or a state hash does not depend on the number of rows.
 *
 * <p><b>Keys</b> are strings, enums, {@code Boolean}, {@code Short}, {@code Integer}, {@code Long}, {@code BigInteger}, {@code BigDecimal},
 * {@code UUID}, {@code Instant}, {@code Duration}, {@code LocalDate}, {@code LocalTime} and {@code LocalDateTime} in their natural order,
 * and records of them. A record is ordered component by component, with null first, even if it is {@link Comparable}. The key itself must
 * not be null.
 *
 * <p><b>Values</b> are scalars, enums and byte arrays, and records, sealed interfaces, optionals and lists of them. A row changes only when
 * it is written: the table stores an unmodifiable copy of a list, and copies a byte array both when it is written and when it is read. It
 * may return equal keys and values instead of the objects that were put, so never compare them by identity. A write hashes the old and the
 * new value. Methods that compare values, such as {@link #remove(Object, Object)} and {@link #equals}, compare byte arrays by their content.
 *
 * <p>A read may call the constructors of keys and values again, so they must depend only on their arguments.
 *
 * <p>Otherwise it behaves like a {@link java.util.TreeMap}, and each restores the snapshots of the other. It is not thread safe, and its iterators fail fast.
 *
 * @param <K> keys
 * @param <V> values
 */
public final class Table<K, V> extends TableView<K, V> implements NavigableMap<K, V> {
    /** Creates an empty table. */
    public Table() {}

    /** Creates a table with the rows of a map. Copying a table takes constant time, and neither sees the later changes of the other. */
    public Table(Map<? extends K, ? extends V> rows) {
        putAll(rows);
    }

    /**
     * As {@link #Table(Map)}, for a sorted map. A {@code TreeMap} would take over its order, and a table has only its own.
     *
     * @throws IllegalArgumentException if the map is descending, or its comparator puts its keys in another order than a table does
     */
    public Table(SortedMap<? extends K, ? extends V> rows) {
        if (!isInTableOrder(rows)) {
            throw new IllegalArgumentException(
                    "a Table is always in ascending order of its keys, and cannot keep the order of this map. Copy the"
                            + " rows with putAll, and use descendingMap() for the reverse order, or keep them in a"
                            + " TreeMap");
        }
        putAll(rows);
    }

    private static boolean isInTableOrder(SortedMap<?, ?> rows) {
        Comparator<?> order = rows.comparator();
        if (order == null || isAscending(order)) {
            return true;
        }
        Object previous = null;
        for (Object key : rows.keySet()) {
            if (previous != null && KeyComparator.INSTANCE.compare(previous, key) > 0) {
                return false;
            }
            previous = key;
        }
        // Refused with one row or none too, so that a small test shows the mistake.
        return !isAscending(order.reversed());
    }

    private static boolean isAscending(Comparator<?> order) {
        return order.equals(KeyComparator.INSTANCE) || order.equals(Comparator.naturalOrder());
    }

    /**
     * Announces that a command will read, write or remove the row with this key, which need not exist. Call it from
     * {@link TypedStateMachine#prefetch}. The table then finds the rows of many commands together, so that their cache misses overlap. It
     * does nothing anywhere else, for null, and in a table that is small enough for the processor's caches.
     */
    public void prefetch(@Nullable K key) {
        if (key != null) {
            Tables.prefetch(this, key);
        }
    }

    /**
     * A view of the rows whose key, a record, starts with these components. With keys {@code record Owned(String owner, long id)},
     * {@code prefixMap("ann")} has the rows of one owner in the order of their ids. Like {@link #subMap}, it reflects later changes, and can
     * be narrowed and written to. An {@code int} may stand for a {@code long}, or for a {@code short} if it fits, also
     * where the component is declared as a type variable.
     *
     * @param first the key's first component
     * @param more the following ones, in their order
     * @throws IllegalArgumentException if the keys are not records with such components; for an empty table, when the view meets a key
     */
    public NavigableMap<K, V> prefixMap(@Nullable Object first, @Nullable Object @Nullable ... more) {
        // A call with a literal null as its last argument passes no array.
        @Nullable Object[] components = new Object[more == null ? 2 : 1 + more.length];
        components[0] = first;
        for (int i = 0; more != null && i < more.length; i++) {
            components[1 + i] = more[i];
        }
        return viewOfPrefix(components);
    }
}
