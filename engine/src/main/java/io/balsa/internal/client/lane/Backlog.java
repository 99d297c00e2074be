package io.balsa.internal.client.lane;

import io.balsa.internal.client.PendingCalls;

/**
 * Judges the calls that a {@link Throttle} holds back by their deadlines (Rule 90). A call is not sent if its answer would come too late.
 *
 * <p>Once that happens to a queue that has been served for half a timeout, the overload is <em>lasting</em>. New calls are then refused at once
 * if those before them would take half of their time. A burst, a failover or a pause never gets that far. Loop thread.
 */
final class Backlog {
    /** The rate of results is that of about so long. */
    private static final long RATE_OVER_NS = 1_000_000_000;

    /** From so many round trips on, one that met a stall no longer sets the usual time. */
    private static final int CREDIBLE_ROUNDS = 3;

    /** Whether calls have been waiting ever since a node or a link had no room. */
    private boolean exists;

    /** When that was last so. */
    private long waitedUntilNs;

    // Of the results that have arrived meanwhile.
    private long servedNs;
    private long servedAtNs;
    private double rateCalls;
    private double rateNs;
    private int rounds;

    /** Twice the longest time that was left to a call which had waited here, and then expired in flight. Such calls time no round trip. */
    private long tooShortNs;

    /** The longest timeout of a call that this backlog has made late; 0 unless the overload is lasting. */
    private long missedNs;

    /** When the queue was last long. The overload lasts for half a timeout more, even if the queue runs empty. */
    private long overloadedAtNs;

    boolean exists() {
        return exists;
    }

    boolean isLasting() {
        return missedNs != 0;
    }

    boolean hasBeenServed() {
        return servedNs != 0;
    }

    /** Whether calls have had to wait for the results of others since that time. */
    boolean hasHeldBackSince(long sinceNs) {
        return hasBeenServed() && waitedUntilNs - sinceNs > 0;
    }

    /** Calls have to wait. */
    void begin(long nowNs) {
        if (exists) {
            return;
        }
        exists = true;
        servedAtNs = nowNs;
        if (!isLasting() || nowNs - overloadedAtNs > missedNs / 2) {
            missedNs = 0;
            servedNs = 0;
            rounds = 0;
            tooShortNs = 0;
            rateCalls = 0;
            rateNs = 0;
        }
    }

    void onResults(long timeoutNs, int calls, long nowNs) {
        if (exists) {
            // An outage says nothing about the capacity. Neither does a gap of an eighth of a short timeout.
            long gapNs = Math.min(nowNs - servedAtNs, Math.min(PendingCalls.OUTAGE_NS, timeoutNs / 8));
            double kept = 1 - (double) gapNs / RATE_OVER_NS;
            servedAtNs = nowNs;
            servedNs += gapNs;
            rateCalls = kept * rateCalls + calls;
            rateNs = kept * rateNs + gapNs;
        }
    }

    /** A round trip was timed. */
    void onRound() {
        rounds = Math.min(CREDIBLE_ROUNDS, rounds + 1);
        tooShortNs /= 2;
    }

    void onOtherNode() {
        rounds = 0;
    }

    /** A request has expired in flight. It had waited here for so long, and left with so much time. */
    void onExpired(long waitedNs, long leftNs) {
        if (3 * leftNs < waitedNs) {
            tooShortNs = Math.max(tooShortNs, 2 * leftNs);
        }
    }

    /** Whether so many calls are more than a lasting overload allows, so that the oldest are to be refused. */
    boolean isTooLong(long timeoutNs, long openCalls) {
        return timeoutNs <= missedNs && waitNs(openCalls) > timeoutNs / 4 * 3;
    }

    /** The expected time until a result. The first timed rounds may have met a stall, so they count only as far as the rate of results agrees. */
    long responseNs(long timeoutNs, long roundNs, long callsInFlight) {
        long credibleNs = rounds < CREDIBLE_ROUNDS ? Math.max(timeoutNs / 16, waitNs(callsInFlight)) : roundNs;
        return Math.max(Math.min(roundNs, credibleNs), tooShortNs);
    }

    /**
     * With no more than this time left, a request that could leave now is to be refused instead.
     *
     * @param spareNs how long before its deadline the newest of the open requests would leave
     * @param leadNs how much more time that one has
     */
    long marginNs(long timeoutNs, boolean isChained, long spareNs, long leadNs, long responseNs) {
        boolean isLasting = timeoutNs <= missedNs;
        long marginNs = responseNs;
        // If some calls fail anyway, these should be the ones that are at risk. That helps only calls with more time,
        // which a burst lacks.
        if (isLasting || responseNs > spareNs) {
            long earlyNs = isLasting ? timeoutNs / 4 : Math.min(timeoutNs / 6, leadNs);
            marginNs = Math.max(2 * responseNs, earlyNs);
            marginNs = isChained ? marginNs / 4 * 3 : marginNs;
        }
        // Young calls always leave, or no result could ever correct the estimate.
        return Math.min(marginNs, timeoutNs / 4 * 3);
    }

    /** A request is refused, because it has waited here for too long. */
    void onMissed(long timeoutNs, long nowNs) {
        if (servedNs >= timeoutNs / 2) {
            // Deadlines of one timeout differ a little, because a batch has the latest of its commands.
            missedNs = Math.max(missedNs, timeoutNs + timeoutNs / 8);
            overloadedAtNs = nowNs;
        }
    }

    /** At the end of a turn. @return the timeout below which new calls are to be refused at once; 0 for none */
    long afterSending(long openCalls, boolean areAllInFlight, long nowNs) {
        waitedUntilNs = exists ? nowNs : waitedUntilNs;
        exists &= !areAllInFlight;
        if (!isLasting()) {
            return 0;
        }
        overloadedAtNs = exists && waitNs(openCalls) > missedNs / 4 ? nowNs : overloadedAtNs;
        missedNs = nowNs - overloadedAtNs > missedNs / 2 ? 0 : missedNs;
        return exists ? Math.min(missedNs, 2 * waitNs(openCalls)) : 0;
    }

    /** How many results arrive in that time; 0 while their rate is not known. They come in bunches, so a shorter time says nothing about a longer one. */
    long callsIn(long ns) {
        return rateNs == 0 ? 0 : (long) (ns * rateCalls / Math.max(rateNs, ns));
    }

    /** How long so many calls take at the rate of results; 0 while that is not known. */
    long waitNs(long calls) {
        return rateCalls == 0 ? 0 : (long) (calls * rateNs / rateCalls);
    }
}
