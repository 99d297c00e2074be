package io.balsa.journal;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * Decides whether a sync waits for more writes. Under a steady stream that saves most syncs. Callers that wait for their results would only
 * get slower, and the way to tell the two apart is to try: a stream keeps writing during the wait, and they run out of commands. So syncs
 * wait during a short periodic trial, and after it only for as long as worthwhile waits pay for wasted ones.
 *
 * <p>Trials follow the wall clock, so that all members try at once. One that tried alone would see a stream, because the others commit without
 * it, and every commit would then need the slowest of them. That is also all that clocks which disagree can cost.
 *
 * <p>Belongs to the thread that syncs, except for {@link #onWrite}.
 */
final class SyncPacer {
    /** A wait ends when nothing was written for this fraction of the interval. */
    private static final int PAUSE_DIVISOR = 3;

    /** A wait was worthwhile if a write came in this last fraction of it, or during its sync. */
    private static final int END_DIVISOR = 8;

    /** The fixed cost of a sync is small beside this many bytes. */
    private static final int ENOUGH_BYTES = 32 * 1024;

    /** So many syncs in a row must have covered several writes. A single caller never gets there, even on a member that lags a little. */
    private static final int MIN_STREAK = 2;

    /** In intervals. The period is prime, so that trials do not keep meeting a periodic stall. */
    private static final int TRIAL_PERIOD = 499;

    private static final int TRIAL_LENGTH = 4;

    /** It takes this many worthwhile waits to pay for a wasted one. */
    private static final int WAITS_PER_WASTED = 4;

    /** In intervals. It lets a stream pause a few times in a row. */
    private static final int MAX_BUDGET = 3;

    private final long intervalNs;
    private final long pauseNs;
    private final long wallOffsetNs;
    private volatile long lastWriteNs;
    private volatile long lastWriteAt;
    /** Where the last write began that found all earlier ones durable. */
    private volatile long aloneAt = -1;

    private long budgetNs;
    private int streak;
    private long lastSyncNs;
    private long lastSyncFrom;
    private boolean isWaiting;
    private long waitBeganNs;
    /** The wait of the last sync, while it is not known whether that was worthwhile. */
    private long unsettledNs;

    SyncPacer(long intervalNs) {
        this(intervalNs, System.nanoTime(), ChronoUnit.NANOS.between(Instant.EPOCH, Instant.now()));
    }

    /**
     * @param intervalNs a sync waits at most until this long after the previous one began; 0 for never
     * @param wallNs the wall clock at {@code nowNs}
     */
    SyncPacer(long intervalNs, long nowNs, long wallNs) {
        this.wallOffsetNs = wallNs - nowNs;
        this.intervalNs = intervalNs;
        this.pauseNs = intervalNs / PAUSE_DIVISOR;
        this.lastSyncNs = nowNs - intervalNs;
    }

    /** A write that begins at {@code from} is about to be requested. Loop thread. */
    void onWrite(long nowNs, long from, long durable) {
        lastWriteNs = nowNs;
        lastWriteAt = from;
        if (from == durable) {
            aloneAt = from;
        }
    }

    /** How long to wait before asking again. After 0 the sync must begin. */
    long delayNs(long nowNs, long requested, long durable) {
        long quietNs = nowNs - lastWriteNs;
        long delayNs = Math.min(intervalNs - (nowNs - lastSyncNs), pauseNs - quietNs);
        if ((isWaiting || mayWait(nowNs, durable)) && delayNs > 0 && requested - durable < ENOUGH_BYTES) {
            waitBeganNs = isWaiting ? waitBeganNs : nowNs;
            isWaiting = true;
            return delayNs;
        }
        if (isWaiting) {
            isWaiting = false;
            unsettledNs = Math.min(nowNs - waitBeganNs, intervalNs);
            if (quietNs >= pauseNs) {
                settle(false);
            } else if (quietNs < unsettledNs / END_DIVISOR) {
                settle(true);
            }
        }
        lastSyncNs = nowNs;
        lastSyncFrom = durable;
        streak = lastWriteAt > durable ? Math.min(streak + 1, MIN_STREAK) : 0;
        return 0;
    }

    /** Once for each sync. */
    private boolean mayWait(long nowNs, long durable) {
        if (intervalNs == 0) {
            return false;
        }
        long sinceNs = nowNs - lastSyncNs;
        long phaseNs = Math.floorMod(nowNs + wallOffsetNs, TRIAL_PERIOD * intervalNs);
        settle(aloneAt != durable);
        boolean isNewPeriod = phaseNs < sinceNs;
        budgetNs = isNewPeriod ? Math.clamp(budgetNs, 0, intervalNs) : Math.min(budgetNs, MAX_BUDGET * intervalNs);
        boolean areSyncsSmallAndFrequent = sinceNs < intervalNs - pauseNs && durable - lastSyncFrom < ENOUGH_BYTES;
        return areSyncsSmallAndFrequent
                && streak >= MIN_STREAK
                && (budgetNs > 0 || phaseNs < TRIAL_LENGTH * intervalNs);
    }

    private void settle(boolean wasWorthwhile) {
        budgetNs += wasWorthwhile ? unsettledNs / WAITS_PER_WASTED : -unsettledNs;
        unsettledNs = 0;
    }
}
