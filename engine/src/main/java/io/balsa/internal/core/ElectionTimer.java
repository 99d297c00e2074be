package io.balsa.internal.core;

import java.util.function.LongSupplier;

/**
 * Randomized election timeouts (Raft §5.2): the configured, and up to a sixteenth of it more, later for members of lower priority.
 * Who campaigned already waits up to twice the configured: others may have campaigned at the same time, and must not do so again.
 * Times are those of {@code onTick}, in nanoseconds of a monotonic clock.
 */
final class ElectionTimer {
    /** As far below the highest priority as a member can be that only campaigns when nobody else can win. */
    static final int LAST_RESORT = Integer.MAX_VALUE;

    /** Several times what a question takes to the others, so that two seldom cross; and no longer, for nobody leads meanwhile. */
    private static final int SPREAD_DIVISOR = 16;

    /** As long as a question for pre-votes may be under way, there and back. Meanwhile one of two that ask yields to the other. */
    private static final int YOUNG_DIVISOR = 8;

    /** About the time by which two followers differ in noticing a closed port. */
    private static final int REPETITION_DIVISOR = 128;

    private static final int MOST_STEPS = 4;
    private static final int LAST_RESORT_STEPS = 16;

    private final long timeoutNs;
    private final long spreadNs;
    private final LongSupplier random;
    private long deadlineNs;
    private long campaignNs;
    private long contactNs = Long.MIN_VALUE;
    private long leaderSpokeNs;
    private boolean isHeld;
    /** Whether the leader's port was reported closed since the last contact. */
    private boolean isLeaderSuspected;
    /** The early deadline (Rule 87) runs beside the regular one, so that a hint never delays a campaign. */
    private boolean hasEarlyDeadline;

    private long earlyDeadlineNs;

    ElectionTimer(long timeoutNs, LongSupplier random) {
        this.timeoutNs = timeoutNs;
        spreadNs = Math.max(1, timeoutNs / SPREAD_DIVISOR);
        this.random = random;
    }

    /** Starts over. {@code stepsBelow}: how far this node's priority lies below the highest, or {@link #LAST_RESORT}. */
    void reset(long nowNs, int stepsBelow) {
        start(nowNs, stepsBelow, spreadNs);
    }

    /** Starts over for a node that campaigns. */
    void resetForNextCampaign(long nowNs, int stepsBelow) {
        start(nowNs, stepsBelow, timeoutNs);
        campaignNs = nowNs;
    }

    /**
     * Starts over for a node that nobody led since it started: a living leader speaks up within {@code graceNs}. The timer never expires later
     * for it.
     */
    void hasten(long nowNs, int stepsBelow, long graceNs) {
        long beforeNs = deadlineNs;
        start(nowNs, stepsBelow, spreadNs);
        deadlineNs += graceNs - timeoutNs;
        if (deadlineNs - beforeNs > 0) {
            deadlineNs = beforeNs;
        }
    }

    /** Whether this node's campaign is as young as one that another node began at the same time may be. */
    boolean isCampaignYoung(long nowNs) {
        return nowNs - campaignNs < timeoutNs / YOUNG_DIVISOR;
    }

    private void start(long nowNs, int stepsBelow, long jitterBoundNs) {
        long jitterNs = Long.remainderUnsigned(random.getAsLong(), jitterBoundNs);
        long patienceNs = rankDelayNs(stepsBelow);
        deadlineNs = nowNs + timeoutNs + jitterNs + patienceNs;
        hasEarlyDeadline = false;
    }

    private long rankDelayNs(int stepsBelow) {
        return timeoutNs / 2 * (stepsBelow == LAST_RESORT ? LAST_RESORT_STEPS : Math.min(stepsBelow, MOST_STEPS));
    }

    private long drawSpreadNs() {
        return Long.remainderUnsigned(random.getAsLong(), spreadNs);
    }

    /** The leader's port is closed: the vote is free, and only the delay of this node's rank remains. */
    void suspectLeader(long nowNs, int stepsBelow, boolean isSpread) {
        if (!isLeaderSuspected) {
            isLeaderSuspected = true;
            expireEarlyAt(nowNs + rankDelayNs(stepsBelow) + (isSpread ? drawSpreadNs() : 0));
        }
    }

    /** In place of {@link #resetForNextCampaign}. The regular deadline stays. */
    void beginEarlyCampaign(long nowNs) {
        campaignNs = nowNs;
        scheduleRepetition(nowNs);
    }

    /** Sets the early deadline for the next request of an early campaign. The intervals double, up to a limit. */
    void scheduleRepetition(long nowNs) {
        expireEarlyAt(
                nowNs + Math.clamp(nowNs - campaignNs, timeoutNs / REPETITION_DIVISOR, timeoutNs / YOUNG_DIVISOR));
    }

    /** Sets the early deadline after what may be a split vote. A winner has time to announce itself first. */
    void scheduleRetry(long nowNs) {
        expireEarlyAt(nowNs + timeoutNs / YOUNG_DIVISOR + drawSpreadNs());
    }

    private void expireEarlyAt(long atNs) {
        hasEarlyDeadline = true;
        earlyDeadlineNs = atNs;
    }

    boolean hasEarlyDeadline() {
        return hasEarlyDeadline;
    }

    /** Whether the early deadline has passed. It is then removed. */
    boolean takeEarlyExpiry(long nowNs) {
        boolean isDue = hasEarlyDeadline && nowNs - earlyDeadlineNs >= 0 && !isHeld;
        hasEarlyDeadline &= !isDue;
        return isDue;
    }

    /** Notes word from the current leader. */
    void onContact(long nowNs) {
        contactNs = nowNs;
        leaderSpokeNs = nowNs;
        isLeaderSuspected = false;
    }

    /** The leader's host stands in for a heartbeat that load delays (Rule 64). @return whether that extends the contact */
    boolean onHostContact(long atNs) {
        boolean isLater = contactNs != Long.MIN_VALUE && atNs - contactNs > 0;
        if (isLater) {
            contactNs = atNs;
            isLeaderSuspected = false;
        }
        return isLater;
    }

    /** The time of the last {@link #onContact}. */
    long leaderSpokeNs() {
        return leaderSpokeNs;
    }

    /** Forgets the leader, so that the next vote is free. */
    void forgetContact() {
        contactNs = Long.MIN_VALUE;
        hasEarlyDeadline = false;
    }

    /** Whether a leader spoke within the shortest election timeout: then no vote is granted (dissertation §4.2.3). */
    boolean hasContact(long nowNs) {
        return !isLeaderSuspected && hasContactWithin(nowNs, timeoutNs);
    }

    /** Whether the leader of the present term has spoken, however long ago. */
    boolean hasHadContact() {
        return contactNs != Long.MIN_VALUE;
    }

    boolean hasContactWithin(long nowNs, long ns) {
        return contactNs != Long.MIN_VALUE && nowNs - contactNs < ns;
    }

    /** Whether a leader did speak once, but not within the longest time that a member of the highest priority would wait. */
    boolean isLeaderSilent(long nowNs) {
        return contactNs != Long.MIN_VALUE && nowNs - contactNs >= timeoutNs + spreadNs;
    }

    /** Until the next deadline; 0 when that has passed. */
    long leftNs(long nowNs) {
        long leftNs = deadlineNs - nowNs;
        return Math.max(0, hasEarlyDeadline ? Math.min(leftNs, earlyDeadlineNs - nowNs) : leftNs);
    }

    /** While it is held it does not expire, so no campaign begins. */
    void hold(boolean holds) {
        isHeld = holds;
    }

    boolean isExpired(long nowNs) {
        return nowNs - deadlineNs >= 0 && !isHeld;
    }
}
