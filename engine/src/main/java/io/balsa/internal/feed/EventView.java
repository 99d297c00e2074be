package io.balsa.internal.feed;

import io.balsa.codec.FeedMode;
import io.balsa.internal.client.feed.FeedFetch;
import io.balsa.internal.wire.FeedEvent;
import io.balsa.internal.wire.StoredEvent;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One reader's place in the {@link EventLog}: the block for its next page, and the file that was loaded for it last. Loop thread. */
final class EventView {
    private @Nullable EventRange loadedRange;
    private @Nullable EventBlock loaded;

    private @Nullable EventBlock block;
    private long lastIndex;
    private int offset;

    /** Moves to the events of that index. The result holds until the turn ends. @return false if they are not in memory */
    boolean seek(EventLog log, long index) {
        EventRange range = log.rangeOf(index);
        if (range == null || !range.equals(loadedRange)) {
            release();
        }
        block = range == null ? log.tailOf(index) : range.block == null ? loaded : range.block;
        lastIndex = range == null ? Long.MAX_VALUE : range.lastIndex;
        offset = block == null ? 0 : block.find(index);
        return block != null;
    }

    void onLoaded(EventRange range, EventBlock events) {
        loadedRange = range;
        loaded = events;
    }

    /** Forgets the block of the last {@link #seek}, which the log may use again. */
    void endPage() {
        block = null;
    }

    void release() {
        loadedRange = null;
        loaded = null;
    }

    long heldBytes() {
        return loaded == null ? 0 : loaded.length();
    }

    /** The last index whose events it has. */
    long lastIndex() {
        return lastIndex;
    }

    /** Of the next event in its block. */
    int offset() {
        return offset;
    }

    /**
     * Appends those of the next events that the page's reader wants.
     *
     * @param toIndex at most {@link #lastIndex}, except in the mode {@code EVENTS}, whose events are all at the first index of their entry
     * @param maxBytes once it has passed so many, it stops at the end of an index, except in that mode
     * @return the last index that the page now covers
     */
    long copyTo(FeedFetch page, long toIndex, int maxBytes) {
        EventBlock events = Objects.requireNonNull(block);
        boolean isPlain = page.mode == FeedMode.EVENTS;
        int start = offset;
        for (long index = 0; offset < events.length() && events.indexAt(offset) <= toIndex; ) {
            if (!isPlain && offset - start >= maxBytes && index != 0 && events.indexAt(offset) != index) {
                return events.indexAt(offset) - 1;
            }
            index = events.indexAt(offset);
            int end = events.after(offset);
            if (isWanted(page, events)) {
                int from = isPlain ? offset + StoredEvent.EVENT : offset;
                page.append(events.bytes(), from, end - from);
            }
            offset = end;
        }
        return toIndex;
    }

    private boolean isWanted(FeedFetch page, EventBlock events) {
        int at = offset + StoredEvent.EVENT;
        if (page.mode == FeedMode.STORED_EVENTS) {
            return true;
        }
        return FeedEvent.kind(events.bytes(), at) == FeedEvent.Kind.PUBLISHED
                ? page.mode != FeedMode.EVENTS && FeedEvent.topic(events.bytes(), at, page.topics) != null
                : page.mode != FeedMode.TOPICS;
    }
}
