package io.balsa.transport.aeron;

/**
 * Detects that one long datagram of a stream is lost every time, while short ones pass. A path does that if its MTU is too small and no ICMP
 * message says so. Heartbeats would keep such a stream open for good.
 *
 * <p>A retransmission counts as lost if the receiver echoes a later probe, and then asks for the datagram again. So neither an outage nor a long
 * queue counts. Sender thread only.
 */
final class RepeatedLoss {
    /** A path that loses a tenth of its datagrams at random does this to one in 10^11. */
    static final int LOSSES = 10;

    /** A full queue also prefers short datagrams, but only briefly. */
    static final long MIN_DURATION_NS = 500_000_000;

    /** Every path of IPv4 carries this. */
    private static final int SHORT_LENGTH = 512;

    final long publicationId;

    private int termId;
    private int termOffset = -1;
    private int losses;
    private long firstSentAtNs;
    private long sentAtNs;
    private boolean wasOvertaken;

    RepeatedLoss(long publicationId) {
        this.publicationId = publicationId;
    }

    /** The first datagram of a retransmission is sent. Returns whether the stream is stuck at it. */
    boolean onRetransmission(int term, int offset, int length, long nowNs) {
        if (term != termId || offset != termOffset || length <= SHORT_LENGTH) {
            termId = term;
            termOffset = offset;
            losses = 0;
            firstSentAtNs = nowNs;
        } else if (wasOvertaken) {
            losses++;
        } else {
            return false;
        }
        wasOvertaken = false;
        sentAtNs = nowNs;
        boolean isStuck = losses >= LOSSES && nowNs - firstSentAtNs >= MIN_DURATION_NS;
        if (isStuck) {
            termOffset = -1;
        }
        return isStuck;
    }

    void onEcho(long probedAtNs) {
        wasOvertaken |= probedAtNs - sentAtNs > 0;
    }
}
