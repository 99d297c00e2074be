package io.balsa.internal.client.link;

import io.balsa.spi.Backoff;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Opens a client's spare links after random pauses, so that many clients do not reach a restarted member at once, and closes them when memory
 * is short. Loop thread.
 */
final class SpareLinks {
    /** A pause lasts between a quarter of this and all of it, and doubles with each failure. */
    private static final long PAUSE_NS = 1_000_000_000;

    private static final int DOUBLINGS = 2;
    /** For a node that is full or refuses the certificate. That lasts, and each attempt is logged. */
    private static final int DOUBLINGS_IF_REFUSED = 6;

    /** A client has two links for a moment when it replaces one. Spares leave room for those, also to other clients. */
    private static final int RESERVED_LINKS = 2;

    private static final long ROOM_CHECK_NS = 1_000_000_000;

    private final LinkSource source;
    private final LinkTimes times;
    private final SplittableRandom random;
    private long checkedRoomAtNs;

    SpareLinks(LinkSource source, LinkTimes times, long seed) {
        this.source = source;
        this.times = times;
        random = new SplittableRandom(seed);
        checkedRoomAtNs = times.nowNs;
    }

    void maintain(List<Link> links) {
        for (int i = 0; i < links.size(); i++) {
            if (!links.get(i).isOpen()) {
                openIfDue(links.get(i), links);
            }
        }
        if (times.nowNs - checkedRoomAtNs >= ROOM_CHECK_NS) {
            checkedRoomAtNs = times.nowNs;
            makeRoom(links, source);
        }
    }

    private void openIfDue(Link link, List<Link> all) {
        if (link.isScheduled && times.nowNs - link.opensAtNs < 0) {
            return;
        }
        // Twice the reserve, so that a spare does not come and go. A handshake must not add to a failover or an
        // overload.
        if (link.isScheduled && all.stream().noneMatch(Link::isWaiting) && source.hasRoomForLinks(2 * RESERVED_LINKS)) {
            link.open();
            return;
        }
        long longestNs = Backoff.doubled(
                PAUSE_NS, link.spareFailures, PAUSE_NS << (link.wasRefused ? DOUBLINGS_IF_REFUSED : DOUBLINGS));
        link.opensAtNs = times.nowNs + random.nextLong(longestNs / 4, longestNs);
        link.isScheduled = true;
    }

    /** Closes the unused links if a needed one might find no memory. */
    static void makeRoom(List<Link> links, LinkSource source) {
        if (!source.hasRoomForLinks(RESERVED_LINKS)) {
            links.stream().filter(link -> !link.isUsed()).forEach(Link::close);
        }
    }
}
