package io.balsa.typed.internal.table;

import io.balsa.typed.internal.model.KeyComparator;
import java.util.AbstractCollection;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.ConcurrentModificationException;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A range of a tree as a map, in either direction. A table is the ascending view of all its rows. */
@SuppressWarnings("unchecked") // the tree holds only what was put as a K and a V
public class TableView<K, V> extends AbstractMap<K, V> implements NavigableMap<K, V> {
    final Tree tree;

    private final KeyRange range;
    private final boolean isDescending;

    protected TableView() {
        this(new Tree(), KeyRange.ALL, false);
    }

    private TableView(Tree tree, KeyRange range, boolean isDescending) {
        this.tree = tree;
        this.range = range;
        this.isDescending = isDescending;
    }

    @Override
    public int size() {
        if (range.isAll()) {
            return tree.size;
        }
        int size = 0;
        Scan scan = start();
        for (boolean hasRow = scan != null; hasRow; hasRow = scan != null && scan.advance()) {
            size++;
        }
        return size;
    }

    @Override
    public boolean isEmpty() {
        return range.isAll() ? tree.size == 0 : start() == null;
    }

    @Override
    public boolean containsKey(Object key) {
        return range.contains(key) && tree.find(key).isFound();
    }

    @Override
    public boolean containsValue(@Nullable Object value) {
        return values().stream().anyMatch(each -> Content.areEqual(value, each));
    }

    private boolean hasRow(Object key, @Nullable Object value) {
        Cursor found = tree.find(key);
        return found.isFound() && range.contains(key) && Content.areEqual(found.value(), value);
    }

    @Override
    public boolean remove(Object key, @Nullable Object value) {
        boolean hasRow = hasRow(key, value);
        if (hasRow) {
            remove(key);
        }
        return hasRow;
    }

    @Override
    public boolean replace(K key, V oldValue, V newValue) {
        boolean hasRow = hasRow(key, oldValue);
        if (hasRow) {
            put(key, newValue);
        }
        return hasRow;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return Content.areEqual(this, other);
    }

    @Override
    public int hashCode() {
        return entrySet().hashCode();
    }

    @Override
    public @Nullable V get(Object key) {
        return getOrDefault(key, null);
    }

    @Override
    public @Nullable V getOrDefault(Object key, @Nullable V absent) {
        return range.contains(key) ? (V) tree.get(key, absent) : absent;
    }

    @Override
    public @Nullable V put(K key, V value) {
        requireInRange(key);
        Cursor found = tree.find(key);
        V old = found.isFound() ? (V) found.value() : null;
        tree.store(found, key, old, value);
        return old;
    }

    @Override
    public void putAll(Map<? extends K, ? extends V> rows) {
        if (tree.size == 0 && range.isAll() && rows instanceof TableView<?, ?> other && other.range.isAll()) {
            tree.fillFrom(other.tree);
        } else {
            super.putAll(rows);
        }
    }

    @Override
    public @Nullable V remove(Object key) {
        Cursor found = tree.find(key);
        if (!found.isFound() || !range.contains(key)) {
            return null;
        }
        V old = (V) found.value();
        tree.remove(found);
        return old;
    }

    @Override
    public @Nullable V compute(K key, BiFunction<? super K, ? super @Nullable V, ? extends @Nullable V> function) {
        Cursor found = tree.find(key);
        long version = tree.version();
        V old = valueAt(found, key);
        return update(found, key, old, function.apply(key, old), version);
    }

    @Override
    public @Nullable V merge(K key, V value, BiFunction<? super V, ? super V, ? extends @Nullable V> function) {
        Objects.requireNonNull(function);
        Objects.requireNonNull(value);
        Cursor found = tree.find(key);
        long version = tree.version();
        V old = valueAt(found, key);
        return update(found, key, old, old == null ? value : function.apply(old, value), version);
    }

    @Override
    public @Nullable V computeIfPresent(K key, BiFunction<? super K, ? super V, ? extends @Nullable V> function) {
        Objects.requireNonNull(function);
        Cursor found = tree.find(key);
        long version = tree.version();
        V old = valueAt(found, key);
        return old == null ? null : update(found, key, old, function.apply(key, old), version);
    }

    @Override
    public @Nullable V computeIfAbsent(K key, Function<? super K, ? extends @Nullable V> function) {
        Objects.requireNonNull(function);
        Cursor found = tree.find(key);
        long version = tree.version();
        V old = valueAt(found, key);
        V value = old == null ? function.apply(key) : null;
        return value == null ? old : update(found, key, null, value, version);
    }

    private @Nullable V valueAt(Cursor found, K key) {
        return found.isFound() && range.contains(key) ? (V) found.value() : null;
    }

    /**
     * Applies the result of a function, which may have replaced values, but must not have moved rows. Returns the value as it is stored, so
     * that adding to a returned list fails instead of being lost.
     */
    private @Nullable V update(Cursor found, K key, @Nullable V old, @Nullable V value, long version) {
        boolean hasWritten = tree.version() != version;
        if (hasWritten) {
            catchUp(found, key, version);
        }
        if (value == null) {
            removeIfFound(found, key);
            return null;
        }
        requireInRange(key);
        return (V) tree.store(found, key, hasWritten ? null : old, value);
    }

    private void catchUp(Cursor found, K key, long version) {
        if (tree.hasMovedRowsSince(version)) {
            throw new ConcurrentModificationException("the function added or removed a row of the same Table");
        }
        if (tree.size > 0) {
            found.refresh(tree.layout.encode(key));
        }
    }

    private void removeIfFound(Cursor found, K key) {
        if (found.isFound() && range.contains(key)) {
            tree.remove(found);
        }
    }

    private void requireInRange(K key) {
        if (!range.contains(key)) {
            throw KeyRange.outOfRange(key);
        }
    }

    @Override
    public void clear() {
        if (range.isAll()) {
            tree.clear();
        }
        for (Cursor cursor = start(); cursor != null; cursor = start()) {
            tree.remove(cursor);
        }
    }

    @Override
    public void forEach(BiConsumer<? super K, ? super V> action) {
        Objects.requireNonNull(action);
        for (Entry<K, V> row : entrySet()) {
            action.accept(row.getKey(), row.getValue());
        }
    }

    @Override
    public Comparator<? super K> comparator() {
        return isDescending ? KeyComparator.INSTANCE.reversed() : KeyComparator.INSTANCE;
    }

    @Override
    public @Nullable Entry<K, V> lowerEntry(K key) {
        return entryAt(seek(key, false, !isDescending));
    }

    @Override
    public @Nullable K lowerKey(K key) {
        return keyAt(seek(key, false, !isDescending));
    }

    @Override
    public @Nullable Entry<K, V> floorEntry(K key) {
        return entryAt(seek(key, true, !isDescending));
    }

    @Override
    public @Nullable K floorKey(K key) {
        return keyAt(seek(key, true, !isDescending));
    }

    @Override
    public @Nullable Entry<K, V> ceilingEntry(K key) {
        return entryAt(seek(key, true, isDescending));
    }

    @Override
    public @Nullable K ceilingKey(K key) {
        return keyAt(seek(key, true, isDescending));
    }

    @Override
    public @Nullable Entry<K, V> higherEntry(K key) {
        return entryAt(seek(key, false, isDescending));
    }

    @Override
    public @Nullable K higherKey(K key) {
        return keyAt(seek(key, false, isDescending));
    }

    @Override
    public @Nullable Entry<K, V> firstEntry() {
        return entryAt(start(isDescending));
    }

    @Override
    public K firstKey() {
        return requireKey(start(isDescending));
    }

    @Override
    public @Nullable Entry<K, V> pollFirstEntry() {
        return poll(start(isDescending));
    }

    @Override
    public @Nullable Entry<K, V> lastEntry() {
        return entryAt(start(!isDescending));
    }

    @Override
    public K lastKey() {
        return requireKey(start(!isDescending));
    }

    @Override
    public @Nullable Entry<K, V> pollLastEntry() {
        return poll(start(!isDescending));
    }

    @Override
    public NavigableMap<K, V> descendingMap() {
        return new TableView<>(tree, range, !isDescending);
    }

    @Override
    public NavigableMap<K, V> subMap(K from, boolean includesFrom, K to, boolean includesTo) {
        range.requireBound(from, includesFrom);
        range.requireBound(to, includesTo);
        if (comparator().compare(from, to) > 0) {
            throw new IllegalArgumentException("the range starts at " + from + ", after its end " + to);
        }
        KeyRange part = range.withBound(isDescending, from, includesFrom).withBound(!isDescending, to, includesTo);
        return new TableView<>(tree, part, isDescending);
    }

    @Override
    public SortedMap<K, V> subMap(K from, K to) {
        return subMap(from, true, to, false);
    }

    @Override
    public NavigableMap<K, V> headMap(K to, boolean isInclusive) {
        range.requireBound(to, isInclusive);
        return new TableView<>(tree, range.withBound(!isDescending, to, isInclusive), isDescending);
    }

    @Override
    public SortedMap<K, V> headMap(K to) {
        return headMap(to, false);
    }

    @Override
    public NavigableMap<K, V> tailMap(K from, boolean isInclusive) {
        range.requireBound(from, isInclusive);
        return new TableView<>(tree, range.withBound(isDescending, from, isInclusive), isDescending);
    }

    @Override
    public SortedMap<K, V> tailMap(K from) {
        return tailMap(from, true);
    }

    /** The rows of a whole table whose keys start with these components. The view keeps the array. */
    protected final NavigableMap<K, V> viewOfPrefix(@Nullable Object[] components) {
        Prefix prefix = new Prefix(components, tree.size == 0 ? null : tree.layout.keyType);
        TableView<K, V> view = new TableView<>(tree, new KeyRange(prefix, true, prefix, true), false);
        if (prefix.needsKeyToCheck()) {
            var _ = view.start(); // so that wrong components fail here
        }
        return view;
    }

    @Override
    public Set<K> keySet() {
        return navigableKeySet();
    }

    @Override
    public NavigableSet<K> navigableKeySet() {
        return new KeySet<>(this);
    }

    @Override
    public NavigableSet<K> descendingKeySet() {
        return descendingMap().navigableKeySet();
    }

    @Override
    public Collection<V> values() {
        return new Values();
    }

    @Override
    public Set<Entry<K, V>> entrySet() {
        return new Entries();
    }

    RowIterator<K> keyIterator() {
        return new RowIterator<>(this, row -> (K) row.key());
    }

    /** The stream of a range does not count its rows first, so taking the first few of a large one is cheap. */
    <T> Spliterator<T> spliteratorOf(Collection<T> view, int characteristics) {
        return range.isAll()
                ? Spliterators.spliterator(view, Spliterator.ORDERED | characteristics)
                : Spliterators.spliteratorUnknownSize(view.iterator(), Spliterator.ORDERED | characteristics);
    }

    /** The first row of this view. Like the methods below, it returns null if there is none. */
    @Nullable
    Scan start() {
        return start(isDescending);
    }

    @Nullable
    Cursor end() {
        return start(!isDescending);
    }

    private @Nullable Scan start(boolean descends) {
        return descends
                ? scan(range.high(), range.includesHigh(), true)
                : scan(range.low(), range.includesLow(), false);
    }

    private @Nullable Cursor seek(Object key, boolean isInclusive, boolean descends) {
        Objects.requireNonNull(key);
        return (descends ? range.isAbove(key) : range.isBelow(key))
                ? start(descends)
                : scan(key, isInclusive, descends);
    }

    @SuppressWarnings("ReferenceEquality") // a prefix is both bounds of its range, and is encoded once
    private @Nullable Scan scan(@Nullable Object from, boolean isInclusive, boolean descends) {
        Object to = descends ? range.low() : range.high();
        Object end = tree.encode(to);
        Scan scan = new Scan(tree, descends, end, descends ? range.includesLow() : range.includesHigh());
        return scan.seek(from == to ? end : tree.encode(from), isInclusive) ? scan : null;
    }

    private @Nullable Entry<K, V> entryAt(@Nullable Cursor cursor) {
        return cursor == null ? null : new FixedEntry<>((K) cursor.key(), (V) cursor.value());
    }

    private @Nullable K keyAt(@Nullable Cursor cursor) {
        return cursor == null ? null : (K) cursor.key();
    }

    private K requireKey(@Nullable Cursor cursor) {
        if (cursor == null) {
            throw new NoSuchElementException();
        }
        return (K) cursor.key();
    }

    private @Nullable Entry<K, V> poll(@Nullable Cursor cursor) {
        Entry<K, V> entry = entryAt(cursor);
        if (cursor != null) {
            tree.remove(cursor);
        }
        return entry;
    }

    private final class Values extends AbstractCollection<V> {
        @Override
        public Iterator<V> iterator() {
            return new RowIterator<>(TableView.this, row -> (V) row.value());
        }

        @Override
        public Spliterator<V> spliterator() {
            return spliteratorOf(this, 0);
        }

        @Override
        public boolean contains(@Nullable Object value) {
            return containsValue(value);
        }

        @Override
        public boolean remove(@Nullable Object value) {
            for (Iterator<V> values = iterator(); values.hasNext(); ) {
                if (Content.areEqual(value, values.next())) {
                    values.remove();
                    return true;
                }
            }
            return false;
        }

        @Override
        public boolean removeAll(Collection<?> values) {
            return removeIf(Content.isIn(values));
        }

        @Override
        public boolean retainAll(Collection<?> values) {
            return removeIf(Content.isIn(values).negate());
        }

        @Override
        public int size() {
            return TableView.this.size();
        }

        @Override
        public boolean isEmpty() {
            return TableView.this.isEmpty();
        }

        @Override
        public void clear() {
            TableView.this.clear();
        }
    }

    private final class Entries extends AbstractSet<Entry<K, V>> {
        @Override
        public Iterator<Entry<K, V>> iterator() {
            return new RowIterator<>(TableView.this, row -> new LiveEntry((K) row.key(), (V) row.value()));
        }

        @Override
        public Spliterator<Entry<K, V>> spliterator() {
            return spliteratorOf(this, Spliterator.DISTINCT);
        }

        @Override
        public int size() {
            return TableView.this.size();
        }

        @Override
        public boolean isEmpty() {
            return TableView.this.isEmpty();
        }

        @Override
        public void clear() {
            TableView.this.clear();
        }

        @Override
        public boolean contains(Object other) {
            return other instanceof Entry<?, ?> entry && hasRow(entry.getKey(), entry.getValue());
        }

        @Override
        public boolean remove(Object other) {
            return other instanceof Entry<?, ?> entry && TableView.this.remove(entry.getKey(), entry.getValue());
        }

        @Override
        public boolean removeAll(Collection<?> entries) {
            return size() > entries.size() ? super.removeAll(entries) : removeIf(Content.isIn(entries));
        }

        @Override
        public boolean retainAll(Collection<?> entries) {
            return removeIf(Content.isIn(entries).negate());
        }
    }

    @SuppressWarnings("serial")
    private static class FixedEntry<K, V> extends SimpleEntry<K, V> {
        FixedEntry(K key, @Nullable V value) {
            super(key, value);
        }

        @Override
        public V setValue(V value) {
            throw new UnsupportedOperationException();
        }

        final void change(V value) {
            super.setValue(value);
        }

        @Override
        public final boolean equals(@Nullable Object other) {
            return Content.areEqual(this, other);
        }

        @Override
        public final int hashCode() {
            return getKey().hashCode() ^ Content.hashOf(getValue());
        }
    }

    /** Follows its row, as the entry of a {@code TreeMap} does. Once the row is removed, it keeps the last value that it has seen. */
    @SuppressWarnings("serial")
    private final class LiveEntry extends FixedEntry<K, V> {
        private long version = tree.version();

        LiveEntry(K key, @Nullable V value) {
            super(key, value);
        }

        @Override
        @SuppressWarnings("NullAway") // a row's value is null only if V allows that
        public V getValue() {
            if (version != tree.version()) {
                version = tree.version();
                change((V) tree.get(getKey(), super.getValue()));
            }
            return super.getValue();
        }

        @Override
        public V setValue(V value) {
            V old = getValue();
            replace(getKey(), value);
            change(value);
            return old;
        }

        @Override
        public String toString() {
            return getKey() + "=" + getValue();
        }
    }
}
