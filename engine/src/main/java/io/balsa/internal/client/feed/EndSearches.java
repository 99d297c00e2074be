package io.balsa.internal.client.feed;

import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * The feeds that begin at {@code END}, and do not know that index yet. Later calls of their process wait for them, or a feed could begin after
 * its own caller's command. Any thread.
 */
final class EndSearches {
    /** With a leader, calls wait no longer. A member that is slow to answer has fixed the index by then. */
    private static final long LONGEST_HOLD_NS = 2_000_000_000L;

    private final ConcurrentLinkedQueue<Search> searches = new ConcurrentLinkedQueue<>();

    /** No call that is made from now on gets a lower serial number. */
    private volatile long nextSerial;

    static final class Search {
        volatile boolean isOver;

        private final long firstSerial;
        private final long beganNs;

        private Search(long firstSerial, long beganNs) {
            this.firstSerial = firstSerial;
            this.beganNs = beganNs;
        }
    }

    Search begin(long nowNs) {
        Search search = new Search(nextSerial, nowNs);
        searches.add(search);
        return search;
    }

    /**
     * Loop thread.
     *
     * @param serial of the next call that the loop takes
     * @return the serial number from which calls must not leave yet; {@link Long#MAX_VALUE} if all may
     */
    long heldFrom(long serial, FeedSource source, long nowNs) {
        if (serial != nextSerial) {
            nextSerial = serial;
        }
        return removeEnded(source, nowNs) instanceof Search oldest ? oldest.firstSerial : Long.MAX_VALUE;
    }

    /** Loop thread. @return the oldest search that goes on; null for none */
    @Nullable
    Search removeEnded(FeedSource source, long nowNs) {
        Search oldest = searches.peek();
        while (oldest != null && (oldest.isOver || source.withLeaderNs(oldest.beganNs, nowNs) >= LONGEST_HOLD_NS)) {
            searches.remove();
            oldest = searches.peek();
        }
        return oldest;
    }
}
