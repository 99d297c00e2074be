package io.balsa.examples.gateway;

import io.balsa.examples.gateway.Stock.Page;
import io.balsa.examples.gateway.Stock.Row;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Merges pages and changes by their log indexes. One thread. */
final class StockCopy {
    final NavigableMap<Long, Long> quantities = new TreeMap<>();

    /** By the last item of each page that was read since the last gap: the log index that the page reflects. */
    private final NavigableMap<Long, Long> pageIndexes = new TreeMap<>();

    /** Whether every page was read since the last gap. */
    boolean isComplete() {
        return pageIndexes.containsKey(Long.MAX_VALUE);
    }

    /** Where the next page begins. */
    long nextItem() {
        return pageIndexes.isEmpty() ? Long.MIN_VALUE : pageIndexes.lastKey() + 1;
    }

    /** Replaces the whole range, so that rows which were removed during a gap disappear. */
    void onPage(long index, Page page) {
        quantities.subMap(nextItem(), true, page.lastItem(), true).clear();
        page.rows().forEach(row -> quantities.put(row.item(), row.quantity()));
        pageIndexes.put(page.lastItem(), index);
    }

    /** Must not be called while a page is requested, because that page may be older than the change. */
    void onChange(long index, Row row) {
        Map.Entry<Long, Long> page = pageIndexes.ceilingEntry(row.item());
        if (page == null || index <= page.getValue()) {
            return; // its page will reflect it, or does already
        }
        if (row.quantity() == 0) {
            quantities.remove(row.item());
        } else {
            quantities.put(row.item(), row.quantity());
        }
    }

    /** The rows remain, and may be out of date until their page is read again. */
    void onGap() {
        pageIndexes.clear();
    }
}
