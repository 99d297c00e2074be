package io.balsa.internal.feed;

import io.balsa.codec.FeedMode;
import io.balsa.codec.FeedStatus;
import io.balsa.internal.client.feed.FeedFetch;
import io.balsa.spi.Checksum;
import io.balsa.spi.EntryFrame;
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
        long from = events.missingFrom(Math.max(neededFrom, skippedTo));
        if (from == Long.MAX_VALUE) {
            finish();
        } else if (!hasCopied || !events.hasUnwritten()) {
            fetch.from = from;
            fetch.previousIndex = from - 1;
            fetch.clear();
            isFetching = true;
            isAnswered = false;
            server.accept(fetch);
        }
        return from != Long.MAX_VALUE;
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
        long holeEnd = events.knownFrom(fetch.from);
        if (neededFrom == Long.MAX_VALUE || holeEnd == fetch.from) {
            return;
        }
        long next = fetch.status == FeedStatus.COMMANDS || fetch.status == FeedStatus.GAP ? fetch.next : holeEnd;
        long last = Math.min(next, holeEnd) - 1;
        // In a dispute, no member's events are known to be right.
        EventBlock block = fetch.status == FeedStatus.COMMANDS && !fetch.isDisputed ? readPage() : null;
        if (block != null) {
            events.keep(new Span(fetch.from, last, block.find(last + 1)), block);
            hasCopied = true;
            fetch.follow(fetch);
        } else {
            skippedTo = fetch.isDisputed ? holeEnd : last + 1;
            skippedAtNs = nowNs;
            lossesAtSkip = events.losses();
        }
    }

    /** @return null if it is damaged */
    private @Nullable EventBlock readPage() {
        if (fetch.length() < EntryFrame.HEADER_LENGTH) {
            return null;
        }
        EntryFrame frame = new EntryFrame().wrap(fetch.page(), 0);
        if (!frame.isValid(fetch.length(), new Checksum())) {
            return null;
        }
        byte[] bytes = new byte[frame.length()];
        frame.buffer().getBytes(frame.offset(), bytes);
        return EventBlock.of(bytes, fetch.from, fetch.next - 1);
    }
}
