package io.balsa.internal.feed;

import io.balsa.codec.FeedMode;
import io.balsa.internal.client.feed.FeedFetch;
import io.balsa.internal.wire.FeedEvent;
import io.balsa.internal.wire.StoredEvent;
import io.balsa.spi.EventStore.Place;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One reader's place in the {@link EventLog}: the block for its next page, and the file that was loaded for it last. Loop thread. */
final class EventView {
    private @Nullable EventRange loadedRange;
    private @Nullable EventBlock loaded;

    private @Nullable EventBlock block;
    /** Null for the tail. */
    private @Nullable Place end;

    private int offset;

    /** Moves to where that page goes on. The result holds until the turn ends. @return false if those events are not in memory */
    boolean seek(EventLog log, FeedFetch page) {
        EventRange range = log.rangeOf(page.next, page.nextEvents);
        if (range == null || !range.equals(loadedRange)) {
            release();
        }
        block = range == null ? log.tailOf(page.next, page.nextEvents) : range.block == null ? loaded : range.block;
        end = range == null ? null : range.to;
        offset = block == null ? 0 : block.find(page.next, page.nextEvents);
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

    /** The last index whose events end in its block. */
    long lastIndex() {
        return end == null ? Long.MAX_VALUE : end.index() - 1;
    }

    /** Of the next event in its block. */
    int offset() {
        return offset;
    }

    /**
     * Appends those of the next events that the page's reader wants.
     *
     * @param toIndex at most {@link #lastIndex}
     * @param maxBytes once it has passed so many, it stops at the end of an index
     * @return the last index that the page now covers
     */
    long copyTo(FeedFetch page, long toIndex, int maxBytes) {
        EventBlock events = Objects.requireNonNull(block);
        int start = offset;
        for (long index = 0; offset < events.length() && events.indexAt(offset) <= toIndex; copyNext(page, events)) {
            if (offset - start >= maxBytes && index != 0 && events.indexAt(offset) != index) {
                return events.indexAt(offset) - 1;
            }
            index = events.indexAt(offset);
        }
        return toIndex;
    }

    /** As {@link #copyTo}, for the rest of a block that ends inside the page's index. The page then ends there too. */
    void copyRestTo(FeedFetch page) {
        EventBlock events = Objects.requireNonNull(block);
        Place last = Objects.requireNonNull(end);
        for (int endOffset = events.find(last.index(), last.events()); offset < endOffset; ) {
            copyNext(page, events);
        }
        page.nextEvents = last.events();
    }

    private void copyNext(FeedFetch page, EventBlock events) {
        int next = events.after(offset);
        if (isWanted(page, events)) {
            int from = page.mode == FeedMode.EVENTS ? offset + StoredEvent.EVENT : offset;
            page.append(events.bytes(), from, next - from);
        }
        offset = next;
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
