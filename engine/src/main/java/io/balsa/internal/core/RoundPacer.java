package io.balsa.internal.core;

/**
 * Decides when a leader begins the next round of replication (Rule 79). With {@code fsync} a round costs messages, wake-ups and a sync on every
 * member, however few entries it has. So under a steady stream the leader holds new entries, also from its own journal, until an interval has passed
 * since the last round began.
 *
 * <p>Callers that await their results would only get slower. They show themselves once the leader holds entries: they run out of commands, and
 * their next ones arrive in a burst after the replies, whereas a stream keeps arriving. The leader therefore paces on credit, which short gaps
 * between arrivals earn and long ones cost. When the credit is spent, it tries again after a while.
 */
final class RoundPacer {
    /** The fixed cost of a round is small beside this many bytes. */
    private static final int ENOUGH_BYTES = 32 * 1024;

    /** From the end of the credit to the next trial, in multiples of the bound. A trial that fails holds about two rounds. */
    private static final int TRIAL_PERIOD = 128;

    /** The interval, in multiples of the time from the beginning of a round to its commit. */
    private static final int ROUND_TIMES = 2;

    /** A gap between arrivals is long if the leader sees none for this fraction of the interval. */
    private static final int PAUSE_DIVISOR = 2;

    /** A long gap costs this multiple of its length, up to the interval. So a stream may be interrupted for a third of the time. */
    private static final int PAUSE_COST = 2;

    // In intervals.
    private static final int TRIAL_CREDIT = 3;
    private static final int MAX_CREDIT = 32;

    private static final int SMOOTHING = 8;
    private static final long NOT_TIMED = Long.MAX_VALUE;

    private final RaftLog log;
    private final long boundNs;

    private long roundAtNs;
    private long polledAtNs;
    private long arrivedAtNs;
    private long arrivedIndex;
    private long creditNs;
    private long trialAtNs;

    // One round at a time is timed.
    private long timedIndex = NOT_TIMED;
    private long timedAtNs;
    private long roundNs;

    /** For one leadership. @param boundNs the longest interval */
    RoundPacer(RaftLog log, long boundNs, long nowNs) {
        this.log = log;
        this.boundNs = boundNs;
        arrivedIndex = log.lastIndex();
        trialAtNs = nowNs;
    }

    /** Once a turn, after its entries were appended: holds them, or releases all. */
    void poll(long nowNs, long commitIndex) {
        long releasedIndex = Math.min(log.releasedIndex(), arrivedIndex);
        // A command that finds all others committed is alone, and does not wait.
        boolean isAlone = commitIndex >= arrivedIndex;
        if (arrivedIndex < log.lastIndex()) {
            onArrival(nowNs);
        }
        polledAtNs = nowNs;
        if (releasedIndex == log.lastIndex()) {
            return;
        }
        if (!isAlone && waitNs(nowNs) > 0 && log.bytesAfter(releasedIndex) < ENOUGH_BYTES && hasCredit(nowNs)) {
            log.holdAfter(releasedIndex);
        } else {
            beginRound(nowNs);
        }
    }

    /** Until the interval is over; 0 or less when it is. */
    long waitNs(long nowNs) {
        return intervalNs() - (nowNs - roundAtNs);
    }

    void onCommitted(long commitIndex, long nowNs) {
        if (commitIndex >= timedIndex) {
            timedIndex = NOT_TIMED;
            roundNs += (Math.min(nowNs - timedAtNs, boundNs) - roundNs) / SMOOTHING;
        }
    }

    private long intervalNs() {
        return Math.min(boundNs, ROUND_TIMES * roundNs);
    }

    private void onArrival(long nowNs) {
        long gapNs = nowNs - arrivedAtNs;
        long intervalNs = intervalNs();
        // Only an earlier turn shows that nothing came: commands may have waited for this one while the loop had no
        // processor.
        long silentNs = polledAtNs - arrivedAtNs;
        long pauseNs = intervalNs / PAUSE_DIVISOR;
        arrivedAtNs = nowNs;
        arrivedIndex = log.lastIndex();
        if (creditNs > 0) {
            creditNs += silentNs < pauseNs ? Math.min(gapNs, pauseNs) : -PAUSE_COST * Math.min(gapNs, intervalNs);
            creditNs = Math.min(creditNs, MAX_CREDIT * intervalNs);
            trialAtNs = nowNs + TRIAL_PERIOD * boundNs;
        }
    }

    private boolean hasCredit(long nowNs) {
        if (creditNs <= 0 && nowNs - trialAtNs >= 0) {
            creditNs = TRIAL_CREDIT * intervalNs();
        }
        return creditNs > 0;
    }

    private void beginRound(long nowNs) {
        log.release();
        roundAtNs = nowNs;
        if (timedIndex == NOT_TIMED) {
            timedIndex = log.lastIndex();
            timedAtNs = nowNs;
        }
    }
}
