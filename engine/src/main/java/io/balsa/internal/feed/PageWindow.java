package io.balsa.internal.feed;

import org.agrona.collections.IntArrayList;
import org.agrona.collections.LongArrayList;

/**
 * The pages that a client or a relaying member is sent before it asks for them, so that a round trip carries more than one. The request for such a page
 * acknowledges it, and widens the window by a page. Any other request closes the window, so a loss is made up for by sending again from there,
 * and a reader of a single page gets no more than that. Only positions are kept, not pages. Loop thread.
 */
final class PageWindow {
    /** A page of commands may be empty, so bytes alone are no limit. */
    private static final int MAX_PAGES = 256;

    /** At the end of the log, so that a new entry need not wait for a request. More would divide a stream into pages that each cost the reader a wake-up. */
    private static final int MAX_PAGES_AT_END = 1;

    // Of the pages that were begun unasked.
    private final LongArrayList positions = new LongArrayList();
    private final IntArrayList lengths = new IntArrayList();

    private final int maxBytes;
    private int maxPages;
    private long bytes;
    /** Whether the last answer has a successor that may be sent unasked. */
    private boolean hasMore;
    /** Whether that answer has ended at the end of the log, and not at the length of a page. */
    private boolean isAtEnd;

    PageWindow(int maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** @return false if the page at that position has not been begun unasked, or has been asked for before */
    boolean acknowledge(long from) {
        if (!positions.containsLong(from)) {
            return false;
        }
        do {
            bytes -= lengths.removeAt(0);
        } while (positions.removeAt(0) != from);
        maxPages = Math.min(maxPages + 1, MAX_PAGES);
        return true;
    }

    /** A request is served that was not foreseen. @param isNext whether it continues the last answer */
    void onRequest(boolean isNext) {
        maxPages = isNext ? Math.max(maxPages, 1) : 0;
        positions.clear();
        lengths.clear();
        bytes = 0;
        hasMore = false;
    }

    /** The reader takes no further pages unasked for now. */
    void close() {
        maxPages = 0;
    }

    void onAnswered(int length, boolean hasSuccessor, boolean isEndOfLog) {
        hasMore = hasSuccessor;
        isAtEnd = isEndOfLog;
        if (isAhead()) {
            lengths.setInt(lengths.size() - 1, length);
            bytes += length;
        }
    }

    /** @param isLogLonger whether entries have been applied since the last answer */
    boolean admitsNextPage(boolean isLogLonger) {
        int most = isAtEnd ? Math.min(maxPages, isLogLonger ? MAX_PAGES_AT_END : 0) : maxPages;
        return hasMore && positions.size() < most && bytes < maxBytes;
    }

    /** Whether the newest page has not been asked for yet. */
    boolean isAhead() {
        return !positions.isEmpty();
    }

    void add(long from) {
        positions.addLong(from);
        lengths.addInt(0);
        hasMore = false;
    }

    /** Whether the reader is in the middle of a transfer, so that forgetting it would cost pages or round trips. */
    boolean isInUse() {
        return (hasMore && !isAtEnd) || isAhead();
    }
}
