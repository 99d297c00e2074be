package io.balsa.typed;

import io.balsa.typed.internal.model.KeyComparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** The rows of a {@link TableCopy}, and the log index at which each range of keys was read. One thread. */
final class MergedRows<K, V> {
    private static final long UNREAD = Long.MAX_VALUE;

    final Table<K, V> rows = new Table<>();

    /** By the last key of each page, except the last page, whose range has no end. */
    private final NavigableMap<K, Long> pageIndexes = new TreeMap<>(KeyComparator.INSTANCE);

    private long lastPageIndex = UNREAD;

    boolean isComplete() {
        return lastPageIndex != UNREAD;
    }

    /** The key after which the next page begins. */
    Optional<K> position() {
        return pageIndexes.isEmpty() ? Optional.empty() : Optional.of(pageIndexes.lastKey());
    }

    /** Replaces the page's whole range, so that rows which were removed during a gap disappear. */
    void onPage(long index, TablePage<K, V> page) {
        K after = position().orElse(null);
        if (!page.rows().isEmpty()
                && KeyComparator.compareNullable(after, page.rows().firstKey()) >= 0) {
            throw new IllegalStateException("the page after the key " + after + " begins with "
                    + page.rows().firstKey() + "; the query must return only later keys");
        }
        NavigableMap<K, V> rest = after == null ? rows : rows.tailMap(after, false);
        if (page.isLast()) {
            rest.clear();
            lastPageIndex = index;
        } else {
            rest.headMap(page.rows().lastKey(), true).clear();
            pageIndexes.put(page.rows().lastKey(), index);
        }
        rows.putAll(page.rows());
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
    }
}
