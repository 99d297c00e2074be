package io.balsa.typed;

import io.balsa.typed.internal.table.TableView;
import java.util.Map;
import java.util.NavigableMap;

/**
 * A sorted map for a large replicated state. Declare it in the state of a {@link TypedStateMachine}, and modify it in place. The event
 * loop's work for a snapshot or a state hash does not depend on the number of rows.
 *
 * <p><b>Keys</b> are strings, enums, {@code Short}, {@code Integer}, {@code Long}, {@code BigInteger}, {@code BigDecimal}, {@code UUID},
 * {@code Instant} and {@code LocalDate} in their natural order, and records of them. A record is ordered component by component, with null
 * first, even if it is {@link Comparable}. The key itself must not be null.
 *
 * <p><b>Values</b> are immutable: scalars, enums, and records, sealed interfaces, optionals and lists of them. The table stores an
 * unmodifiable copy of a list that could change. It may return an equal value instead of the object that was put, so never compare values
 * by identity. A write hashes the old and the new value.
 *
 * <p>Otherwise it behaves like a {@link java.util.TreeMap}, and is stored like one. It is not thread safe, and its iterators fail fast.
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
}
