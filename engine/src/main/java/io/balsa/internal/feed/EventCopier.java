package io.balsa.internal.feed;

import io.balsa.codec.FeedMode;
import io.balsa.codec.FeedStatus;
import io.balsa.internal.client.feed.FeedFetch;
import io.balsa.spi.Checksum;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.EventStore.Place;
import io.balsa.spi.EventStore.Span;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Copies the events that cursors hold and this member lacks from the others: those before a snapshot that it has installed, and those of a damaged
 * file (Rule 43). It is one more local reader of the {@link FeedServer}, whose {@link Relay} finds a member that has them. Loop thread.
 */
final class EventCopier {
    /** The readers of users count from 1. */
    private static final long READER = -1;

    /** After so many election timeouts it asks again for events that no member had. */
    private static final int RETRY_TIMEOUTS = 20;

    private final FeedFetch fetch = new FeedFetch(() -> isAnswered = true);
    private final EventLog events;
    private final Consumer<FeedFetch> server;
    private final long retryNs;
    private boolean isFetching;
    private boolean isAnswered;
    private boolean hasCopied;

    /** No member had the missing events before this index. */
    private long skippedTo;

    private long skippedAtNs;
    private long lossesAtSkip;

    EventCopier(EventLog events, long electionTimeoutNs, Consumer<FeedFetch> server) {
        this.server = server;
        this.events = events;
        this.retryNs = RETRY_TIMEOUTS * electionTimeoutNs;
        fetch.reader = READER;
        fetch.mode = FeedMode.STORED_EVENTS;
    }

    /**
     * Once a turn.
     *
     * @param neededFrom the lowest index that a cursor holds; {@link Long#MAX_VALUE} if nothing is to be copied
     * @return whether it has more to do now
     */
    boolean poll(long neededFrom, long nowNs) {
        if (isFetching && !isAnswered) {
            return true;
        }
        if (isFetching) {
            isFetching = false;
            takeAnswer(neededFrom, nowNs);
        }
        if (events.losses() != lossesAtSkip || nowNs - skippedAtNs >= retryNs) {
            skippedTo = 0;
        }
        Place from = events.missingFrom(Math.max(neededFrom, skippedTo));
        if (from == null) {
            finish();
        } else if (!hasCopied || !events.hasUnwritten()) {
            fetch.from = from.index();
            fetch.fromEvents = from.events();
            fetch.previousIndex = from.firstWholeIndex() - 1;
            fetch.clear();
            isFetching = true;
            isAnswered = false;
            server.accept(fetch);
        }
        return from != null;
    }

    private void finish() {
        if (hasCopied) {
            hasCopied = false;
            events.syncLater();
        }
        fetch.clear();
        fetch.releaseBuffers();
    }

    private void takeAnswer(long neededFrom, long nowNs) {
        Place from = new Place(fetch.from, fetch.fromEvents);
        Place holeEnd = events.holeEnd(from.index(), from.events());
        if (neededFrom == Long.MAX_VALUE || holeEnd == null) {
            return;
        }
        Place next = fetch.status == FeedStatus.COMMANDS || fetch.status == FeedStatus.GAP
                ? new Place(fetch.next, fetch.nextEvents)
                : holeEnd;
        Place to = next.isBefore(holeEnd) ? next : holeEnd;
        // In a dispute, no member's events are known to be right.
        EventBlock block = fetch.status == FeedStatus.COMMANDS && !fetch.isDisputed ? readPage(from, next) : null;
        if (block != null) {
            events.fill(new Span(from, to, block.find(to.index(), to.events())), block);
            hasCopied = true;
            fetch.follow(fetch);
        } else {
            skippedTo = (fetch.isDisputed ? holeEnd : to).firstWholeIndex();
            skippedAtNs = nowNs;
            lossesAtSkip = events.losses();
        }
    }

    /** @return null if it is damaged */
    private @Nullable EventBlock readPage(Place from, Place to) {
        if (fetch.length() < EntryFrame.HEADER_LENGTH) {
            return null;
        }
        EntryFrame frame = new EntryFrame().wrap(fetch.page(), 0);
        if (!frame.isValid(fetch.length(), new Checksum())) {
            return null;
        }
        return EventBlock.of(fetch.storedEvents(), from, to);
    }
}
