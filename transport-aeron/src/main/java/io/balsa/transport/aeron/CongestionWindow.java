package io.balsa.transport.aeron;

import io.aeron.driver.CongestionControl;
import java.net.InetSocketAddress;
import java.util.function.Consumer;

/**
 * Congestion control for one incoming stream: the window that the receiver advertises, and when and how much it asks to be sent again.
 *
 * <p>The window starts at its maximum and stays there until a datagram is lost, so a link without loss pays nothing. From then on it follows
 * TCP: slow start, additive increase, and one multiplicative decrease for each window with losses. Aeron's own CUBIC does not do here, because
 * it starts small, decreases with every datagram of a retransmission, and leaves retransmissions outside the window.
 *
 * <p>The driver's conductor calls {@link #onTrackRebuild}, and its receiver everything else. They may be two threads. Neither takes the lock
 * while the window is at its maximum and nothing is missing.
 */
final class CongestionWindow implements CongestionControl {
    private static final long MS = 1_000_000;
    /** Slow start begins here, or at the smallest window if that is larger. */
    private static final int RESTART_BYTES = 16 * 1024;
    /** The smallest window, unless one datagram is longer. */
    private static final int MIN_BYTES = 4 * 1024;
    /** The unit of growth, about one Ethernet datagram, however long the stream's own datagrams are. */
    private static final int SEGMENT_BYTES = 1_400;

    private static final double DECREASE = 0.7;
    /** After every so many windows without loss the step grows by a segment: a fixed one takes too long to fill a long, fast path. */
    private static final int ROUNDS_PER_STEP = 4;
    /** A window that takes more round trips than this to arrive is not what limits the sender. */
    private static final int LIMITING_ROUND_TRIPS = 4;
    /** A gap that closes within this part of a round trip was reordering. */
    private static final int REORDERING_DIVISOR = 8;
    /** Added to timeouts, for the time that the loops at both ends may sleep. */
    private static final long SLACK_NS = 2 * MS;
    /** A sender may ignore a NAK for so long after its last retransmission, whatever the round trip: Aeron's default does. */
    private static final long IGNORED_NS = 2 * RoundTrips.INITIAL_NS;

    private static final long MIN_PROBE_INTERVAL_NS = 5 * MS;
    private static final long FIRST_PROBE_INTERVAL_NS = 100 * MS;
    private static final long IDLE_PROBE_INTERVAL_NS = 1_000 * MS;

    private final RoundTrips roundTrips = new RoundTrips();
    private final int termLength;
    private final int mtu;
    private final int minWindow;
    private final int maxWindow;
    private final Consumer<CongestionWindow> onClose;

    private volatile int window;
    /** Everything before this position has arrived. */
    private volatile long rebuiltPosition;
    /** The sender has sent at least up to here. */
    private volatile long highestPosition;
    /** A gap or a full window was seen since the last probe. */
    private volatile boolean wantsProbe;

    private long advertisedPosition;
    private long advertisedAtNs;
    /** Where the sender stays if the last status message was lost; -1 if it has room anyway. */
    private long blockedPosition = -1;

    private long probedAtNs;
    private boolean hasProbed;

    private int slowStartLimit;
    private boolean hasLost;
    private int roundsWithoutLoss;
    private long roundPosition;
    private long roundStartNs;
    private long gapPosition = -1;
    private long gapSinceNs;
    /** Gaps before this position belong to a loss that the window was reduced for already. */
    private long recoveryEnd;

    private long requestedFrom;
    private long requestedEnd;
    private long requestedAtNs;
    private long firstRequestedAtNs;

    /** @param mtu the sender's longest datagram, in bytes */
    CongestionWindow(int termLength, int mtu, int maxWindow, Consumer<CongestionWindow> onClose) {
        this.termLength = termLength;
        this.mtu = mtu;
        this.maxWindow = maxWindow;
        this.minWindow = Math.min(Math.max(mtu, MIN_BYTES), maxWindow);
        this.window = maxWindow;
        this.onClose = onClose;
    }

    @Override
    public long onTrackRebuild(
            long nowNs, long consumed, long advertised, long highest, long rebuiltBefore, long rebuilt, boolean loss) {
        if (highest != highestPosition) {
            highestPosition = highest;
        }
        if (rebuilt != rebuiltPosition) {
            rebuiltPosition = rebuilt;
            if (window < maxWindow) {
                grow(nowNs, rebuilt);
            }
        }
        // Aeron sends a status message after a quarter of the window. Of a small one, the rest may not hold the
        // sender's next datagram.
        int present = window;
        boolean mayBlockSender = present < 2 * mtu && consumed > advertised;
        return CongestionControl.packOutcome(present, isStatusOverdue(nowNs, advertised, highest) || mayBlockSender);
    }

    /**
     * Whether to repeat the last status message, once: the sender has used up the window before it, and has sent nothing for a round trip. Aeron
     * would repeat it after 200 ms. The sender's {@link TailProbe} wakes a sleeping loop for this.
     */
    private boolean isStatusOverdue(long nowNs, long advertised, long highest) {
        if (advertised != advertisedPosition) {
            boolean wasFull = window < maxWindow && highest + mtu > advertisedPosition + window;
            blockedPosition = wasFull ? highest : -1;
            advertisedPosition = advertised;
            advertisedAtNs = nowNs;
        }
        if (highest != blockedPosition || nowNs - advertisedAtNs < roundTrips.shorterNs() + MS / 2) {
            return false;
        }
        blockedPosition = -1;
        return true;
    }

    /** Once for each window that arrives. Light traffic proves nothing about the path, and opens nothing. */
    private synchronized void grow(long nowNs, long rebuilt) {
        int present = window;
        if (rebuilt - roundPosition < present) {
            return;
        }
        if (nowNs - roundStartNs <= LIMITING_ROUND_TRIPS * roundTrips.longerNs() + SLACK_NS) {
            long grown = present < slowStartLimit
                    ? Math.min(2L * present, slowStartLimit)
                    : (long) present + (long) SEGMENT_BYTES * (1 + roundsWithoutLoss++ / ROUNDS_PER_STEP);
            window = (int) Math.min(grown, maxWindow);
            wantsProbe = true;
        }
        roundPosition = Math.max(roundPosition + present, rebuilt - present / 2);
        roundStartNs = nowNs;
    }

    /**
     * Aeron reports the first gap of the stream whenever it changes, and every 100 µs while it stays.
     *
     * @return how many bytes to ask for from the start of the gap; 0 to send no NAK now
     */
    synchronized int onGap(long nowNs, int termOffset, int gapLength) {
        long position = rebuiltPosition;
        if ((position & (termLength - 1)) != termOffset) {
            // The conductor's thread is ahead or behind. It reports the gap again.
            return 0;
        }
        wantsProbe = true;
        if (position != gapPosition) {
            gapPosition = position;
            gapSinceNs = nowNs;
        }
        if (position < requestedEnd) {
            return isRetransmissionOverdue(nowNs) ? requestAgain(nowNs, gapLength) : 0;
        }
        if (position < recoveryEnd) {
            return request(nowNs, remainingLength(gapLength));
        }
        if (nowNs - gapSinceNs < roundTrips.shorterNs() / REORDERING_DIVISOR) {
            return 0;
        }
        onLoss(nowNs, gapLength);
        return request(nowNs, gapLength);
    }

    /** The initial window was a guess, and one that lost half of itself is wrong too: both start over. */
    private void onLoss(long nowNs, int gapLength) {
        int present = window;
        boolean startsOver = !hasLost || gapLength > present / 2;
        hasLost = true;
        recoveryEnd = Math.max(highestPosition, gapPosition + gapLength);
        slowStartLimit = present < slowStartLimit ? present / 2 : (int) (present * DECREASE);
        reduceTo(startsOver ? Math.min(RESTART_BYTES, slowStartLimit) : slowStartLimit, nowNs);
    }

    private boolean isRetransmissionOverdue(long nowNs) {
        long silentNs = Math.min(nowNs - gapSinceNs, nowNs - requestedAtNs);
        return silentNs >= retryNs();
    }

    private long retryNs() {
        return 2 * roundTrips.longerNs() + SLACK_NS;
    }

    private int requestAgain(long nowNs, int gapLength) {
        boolean isPartlyLost = gapPosition > requestedFrom;
        if (isPartlyLost || nowNs - firstRequestedAtNs > retryNs() + IGNORED_NS) {
            slowStartLimit = window / 2;
            reduceTo(slowStartLimit, nowNs);
        }
        return request(nowNs, remainingLength(gapLength));
    }

    /**
     * Aeron sees only the first gap, and so repairs one in a round trip, while a full queue leaves dozens in a window. From the second gap on
     * the request therefore covers what follows too, although some of that has arrived.
     */
    private int remainingLength(int gapLength) {
        long termEnd = (gapPosition | (termLength - 1)) + 1;
        return (int) Math.max(gapLength, Math.min(recoveryEnd, termEnd) - gapPosition);
    }

    /** The sender retransmits in one burst, so a request is no longer than the window. */
    private int request(long nowNs, int wanted) {
        int length = Math.min(wanted, Math.max(mtu, window / mtu * mtu));
        if (gapPosition != requestedFrom || requestedEnd == 0) {
            firstRequestedAtNs = nowNs;
        }
        requestedFrom = gapPosition;
        // A fragment that a shortened request covers only in part is not sent.
        requestedEnd = gapPosition + (length < wanted ? length - mtu + 1 : length);
        requestedAtNs = nowNs;
        return length;
    }

    private void reduceTo(int bytes, long nowNs) {
        window = Math.clamp(bytes, minWindow, maxWindow);
        roundsWithoutLoss = 0;
        roundPosition = gapPosition;
        roundStartNs = nowNs;
    }

    @Override
    public boolean shouldMeasureRtt(long nowNs) {
        long sinceNs = nowNs - probedAtNs;
        if (wantsProbe) {
            return !hasProbed
                    || sinceNs >= Math.clamp(roundTrips.shorterNs(), MIN_PROBE_INTERVAL_NS, FIRST_PROBE_INTERVAL_NS);
        }
        if (!roundTrips.isMeasured()) {
            return !hasProbed || sinceNs >= FIRST_PROBE_INTERVAL_NS;
        }
        return window < maxWindow && sinceNs >= IDLE_PROBE_INTERVAL_NS;
    }

    @Override
    public void onRttMeasurementSent(long nowNs) {
        hasProbed = true;
        probedAtNs = nowNs;
        wantsProbe = false;
    }

    @Override
    public void onRttMeasurement(long nowNs, long rttNs, InetSocketAddress source) {
        roundTrips.add(rttNs);
    }

    @Override
    public int initialWindowLength() {
        return maxWindow;
    }

    @Override
    public int maxWindowLength() {
        return maxWindow;
    }

    @Override
    public void close() {
        onClose.accept(this);
    }
}
