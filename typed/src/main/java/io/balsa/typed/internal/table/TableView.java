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
        for (Cursor cursor = start(); cursor != null; cursor = advance(cursor)) {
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
        return range.contains(key) && tree.search(tree.leafOf(key), key) >= 0;
    }

    @Override
    public @Nullable V get(Object key) {
        return getOrDefault(key, null);
    }

    @Override
    public @Nullable V getOrDefault(Object key, @Nullable V absent) {
        Page leaf = tree.leafOf(key);
        int at = tree.search(leaf, key);
        return at >= 0 && range.contains(key) ? (V) leaf.value(at) : absent;
    }

    @Override
    public @Nullable V put(K key, V value) {
        requireInRange(key);
        Page leaf = tree.leafOf(key);
        int at = tree.search(leaf, key);
        V old = at < 0 ? null : (V) leaf.value(at);
        tree.store(leaf, at, key, value);
        return old;
    }

    @Override
    public void putAll(Map<? extends K, ? extends V> rows) {
        if (tree.size == 0 && range.isAll() && rows instanceof TableView<?, ?> other && other.range.isAll()) {
            tree.share(other.tree);
        } else {
            super.putAll(rows);
        }
    }

    @Override
    public @Nullable V remove(Object key) {
        Page leaf = tree.leafOf(key);
        int at = tree.search(leaf, key);
        if (at < 0 || !range.contains(key)) {
            return null;
        }
        V old = (V) leaf.value(at);
        tree.remove(leaf, at, key);
        return old;
    }

    @Override
    public @Nullable V compute(K key, BiFunction<? super K, ? super @Nullable V, ? extends @Nullable V> function) {
        Page leaf = tree.leafOf(key);
        int at = tree.search(leaf, key);
        int modifications = tree.modifications;
        V value = function.apply(key, valueAt(leaf, at, key));
        return update(leaf, at, key, value, modifications);
    }

    @Override
    public @Nullable V merge(K key, V value, BiFunction<? super V, ? super V, ? extends @Nullable V> function) {
        Objects.requireNonNull(function);
        Objects.requireNonNull(value);
        Page leaf = tree.leafOf(key);
        int at = tree.search(leaf, key);
        int modifications = tree.modifications;
        V old = valueAt(leaf, at, key);
        return update(leaf, at, key, old == null ? value : function.apply(old, value), modifications);
    }

    @Override
    public @Nullable V computeIfPresent(K key, BiFunction<? super K, ? super V, ? extends @Nullable V> function) {
        Objects.requireNonNull(function);
        Page leaf = tree.leafOf(key);
        int at = tree.search(leaf, key);
        int modifications = tree.modifications;
        V old = valueAt(leaf, at, key);
        return old == null ? null : update(leaf, at, key, function.apply(key, old), modifications);
    }

    @Override
    public @Nullable V computeIfAbsent(K key, Function<? super K, ? extends @Nullable V> function) {
        Objects.requireNonNull(function);
        Page leaf = tree.leafOf(key);
        int at = tree.search(leaf, key);
        int modifications = tree.modifications;
        V old = valueAt(leaf, at, key);
        V value = old == null ? function.apply(key) : null;
        return value == null ? old : update(leaf, at, key, value, modifications);
    }

    private @Nullable V valueAt(Page leaf, int at, K key) {
        return at >= 0 && range.contains(key) ? (V) leaf.value(at) : null;
    }

    /**
     * Applies the result of a function, which may have replaced values, but must not have moved rows. Returns the value as it is stored, so
     * that adding to a returned list fails instead of being lost.
     */
    private @Nullable V update(Page leaf, int at, K key, @Nullable V value, int modifications) {
        if (tree.modifications != modifications) {
            throw new ConcurrentModificationException("the function added or removed a row of the same Table");
        }
        if (value != null) {
            requireInRange(key);
            return (V) tree.store(leaf, at, key, value);
        }
        if (at >= 0 && range.contains(key)) {
            tree.remove(leaf, at, key);
        }
        return null;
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
            tree.remove(cursor.leaf, cursor.at, cursor.key());
        }
    }

    @Override
    public void forEach(BiConsumer<? super K, ? super V> action) {
        Objects.requireNonNull(action);
        for (RowIterator<K> rows = keyIterator(); rows.hasNext(); ) {
            action.accept(rows.next(), (V) rows.value());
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
    Cursor start() {
        return start(isDescending);
    }

    private @Nullable Cursor start(boolean descends) {
        Cursor cursor = new Cursor(tree, descends);
        boolean isFound = descends
                ? cursor.seek(range.high(), range.includesHigh())
                : cursor.seek(range.low(), range.includesLow());
        return isFound ? unlessPastEnd(cursor, descends) : null;
    }

    @Nullable
    Cursor advance(Cursor cursor) {
        return cursor.advance() ? unlessPastEnd(cursor, isDescending) : null;
    }

    @Nullable
    Cursor after(Object key) {
        return seek(key, false, isDescending);
    }

    private @Nullable Cursor seek(Object key, boolean isInclusive, boolean descends) {
        Objects.requireNonNull(key);
        if (descends ? range.isAbove(key) : range.isBelow(key)) {
            return start(descends);
        }
        Cursor cursor = new Cursor(tree, descends);
        return cursor.seek(key, isInclusive) ? unlessPastEnd(cursor, descends) : null;
    }

    private @Nullable Cursor unlessPastEnd(Cursor cursor, boolean descends) {
        return !range.isAll() && (descends ? range.isBelow(cursor.key()) : range.isAbove(cursor.key())) ? null : cursor;
    }

    private @Nullable Entry<K, V> entryAt(@Nullable Cursor cursor) {
        return cursor == null ? null : new SimpleImmutableEntry<>((K) cursor.key(), (V) cursor.value());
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
            tree.remove(cursor.leaf, cursor.at, cursor.key());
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
            return new RowIterator<>(TableView.this, row -> new Row((K) row.key(), (V) row.value()));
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
            return other instanceof Entry<?, ?> entry
                    && containsKey(entry.getKey())
                    && Objects.equals(get(entry.getKey()), entry.getValue());
        }

        @Override
        public boolean remove(Object other) {
            return other instanceof Entry<?, ?> entry && TableView.this.remove(entry.getKey(), entry.getValue());
        }
    }

    @SuppressWarnings("serial")
    private final class Row extends SimpleEntry<K, V> {
        Row(K key, @Nullable V value) {
            super(key, value);
        }

        @Override
        public V setValue(V value) {
            replace(getKey(), value);
            return super.setValue(value);
        }
    }
}
