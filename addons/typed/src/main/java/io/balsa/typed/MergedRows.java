package io.balsa.typed;

import io.balsa.typed.internal.model.KeyComparator;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The rows of a {@link TableCopy}, and the log index at which each range of keys was read. One thread. */
final class MergedRows<K, V> {
    private static final long UNREAD = Long.MAX_VALUE;

    /**
     * Keys that have not been read yet.
     *
     * @param after null if it begins with the table
     * @param last null if it ends with the table
     */
    record Range<K>(@Nullable K after, @Nullable K last) {}

    final Table<K, V> rows = new Table<>();

    /** By the last key of each page and of each unread range, except the one that has no end. */
    private final NavigableMap<K, Long> pageIndexes = new TreeMap<>(KeyComparator.INSTANCE);

    private final List<Range<K>> unread = new ArrayList<>(List.of(new Range<>(null, null)));
    private long lastPageIndex = UNREAD;

    boolean isComplete() {
        return unread.isEmpty();
    }

    List<Range<K>> unread() {
        return List.copyOf(unread);
    }

    /** Before the first page: makes each of these keys the end of a range. */
    void split(Collection<K> keys) {
        onGap();
        keys.forEach(key -> pageIndexes.put(key, UNREAD));
        unread.clear();
        K after = null;
        for (K last : pageIndexes.keySet()) {
            unread.add(new Range<>(after, last));
            after = last;
        }
        unread.add(new Range<>(after, null));
    }

    /** Replaces all that the page covers of its range, so that rows which were removed during a gap disappear. */
    void onPage(Range<K> range, long index, TablePage<K, V> page) {
        K after = range.after;
        if (!page.rows().isEmpty()
                && KeyComparator.compareNullable(after, page.rows().firstKey()) >= 0) {
            throw new IllegalStateException("the page after the key " + after + " begins with "
                    + page.rows().firstKey() + "; the query must return only later keys");
        }
        boolean endsRange = page.isLast()
                || (range.last != null
                        && KeyComparator.compareNullable(page.rows().lastKey(), range.last) >= 0);
        K last = endsRange ? range.last : page.rows().lastKey();
        upTo(last, after == null ? rows : rows.tailMap(after, false)).clear();
        rows.putAll(upTo(last, page.rows()));
        if (last == null) {
            lastPageIndex = index;
        } else {
            pageIndexes.put(last, index);
        }
        if (endsRange) {
            unread.remove(range);
        } else {
            unread.set(unread.indexOf(range), new Range<>(last, range.last));
        }
    }

    private NavigableMap<K, V> upTo(@Nullable K last, NavigableMap<K, V> map) {
        return last == null ? map : map.headMap(last, true);
    }

    /**
     * Whether a change is newer than the page of its key. If not, that page reflects it, or will when it is requested. Meaningless while a
     * page is in flight, which may be older than the change.
     */
    boolean lacks(K key, long index) {
        Map.Entry<K, Long> page = pageIndexes.ceilingEntry(key);
        return index > (page == null ? lastPageIndex : page.getValue());
    }

    /** The rows remain, and may be out of date until their page is read again. */
    void onGap() {
        pageIndexes.clear();
        lastPageIndex = UNREAD;
        unread.clear();
        unread.add(new Range<>(null, null));
    }
}
