package io.balsa.internal.feed;

import java.util.ArrayDeque;

/**
 * The pages that a client or a relaying member is sent before it asks for them, so that a round trip carries more than one. The request for such a page
 * acknowledges it, and widens the window by a page. Any other request closes the window, so a loss is made up for by sending again from there,
 * and a reader of a single page gets no more than that. Only positions are kept, not pages. Loop thread.
 */
final class PageWindow {
    /** A page of commands may be empty, so bytes alone are no limit. */
    private static final int MAX_PAGES = 256;

    private static final class Page {
        final long from;
        int length;

        Page(long from) {
            this.from = from;
        }
    }

    private final ArrayDeque<Page> unasked = new ArrayDeque<>(0);
    private final int maxBytes;
    private int maxPages;
    private long bytes;
    /** Whether the last answer has ended at the length of a page, and not at the end of the log or snapshot. */
    private boolean hasMore;

    PageWindow(int maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** @return false if the page at that position has not been begun unasked, or has been asked for before */
    boolean acknowledge(long from) {
        if (unasked.isEmpty() || unasked.stream().noneMatch(page -> page.from == from)) {
            return false;
        }
        Page page;
        do {
            page = unasked.removeFirst();
            bytes -= page.length;
        } while (page.from != from);
        maxPages = Math.min(maxPages + 1, MAX_PAGES);
        return true;
    }

    /** A request is served that was not foreseen. @param isNext whether it continues the last answer */
    void onRequest(boolean isNext) {
        maxPages = isNext ? Math.max(maxPages, 1) : 0;
        unasked.clear();
        bytes = 0;
        hasMore = false;
    }

    /** The reader takes no further pages unasked for now. */
    void close() {
        maxPages = 0;
    }

    void onAnswered(int length, boolean isMoreLeft) {
        hasMore = isMoreLeft;
        if (!unasked.isEmpty()) {
            unasked.getLast().length = length;
            bytes += length;
        }
    }

    boolean admitsNextPage() {
        return hasMore && unasked.size() < maxPages && bytes < maxBytes;
    }

    /** Whether the newest page has not been asked for yet. */
    boolean isAhead() {
        return !unasked.isEmpty();
    }

    void add(long from) {
        unasked.add(new Page(from));
        hasMore = false;
    }

    /** Whether the reader is in the middle of a transfer, so that forgetting it would cost pages or round trips. */
    boolean isInUse() {
        return hasMore || !unasked.isEmpty();
    }
}
