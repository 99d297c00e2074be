package io.balsa.internal.request;

import io.balsa.api.Membership;
import io.balsa.internal.membership.Quorum;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the clock that a leader writes to the log (Rule 33), from its own wall clock and those that the voters report:
 *
 * <ol>
 *   <li>its own, if the clocks of a majority are within the limit of it;
 *   <li>else the earliest clock that has a majority within the limit;
 *   <li>else the clock that is nearest to the last one that had a majority, or, if none is known, to the time of the log.
 * </ol>
 *
 * <p>A leader can outlast the reports: on a host, whose heartbeats stand in for replies, or on a slow link. The clocks that it still knows may
 * all be wrong, so it does not leave the time that it has chosen until a majority reports again.
 *
 * <p>Clocks are held as offsets from a steady time, so that they run on between reports. The steady time follows the monotonic clock, but by
 * at most an election timeout in one step: a monotonic clock may leap too, and must not carry the others' clocks along.
 *
 * <p>A pause of the process looks like such a leap, and the reports that waited through it look like clocks that are behind. Going by them only
 * holds the cluster time back until the next reports. But they are no evidence of a wrong clock, so they are marked. Loop thread.
 */
final class MajorityClock {
    private static final long NS_PER_MS = 1_000_000;
    private static final long UNKNOWN = Long.MIN_VALUE;
    /** An offset that moves by less is the same clock, seen with another delay. */
    private static final long JITTER_MS = 50;
    /** In election timeouts. A leader hears a majority more often, or steps down. */
    private static final int REPORT_LIFETIME = 4;

    private final Int2ObjectHashMap<Report> reports = new Int2ObjectHashMap<>();
    private final Quorum.Score agreement = this::agreementOf;
    private final int self;
    private final long limitMs;
    private final long electionTimeoutNs;
    private @Nullable Membership membership;
    private @Nullable Quorum quorum;
    /** This node may be among them, and never has a report. */
    private int[] voters = new int[0];

    private boolean isStarted;
    private long monotonicNs;
    private long steadyNs;
    private long hostLeapsNs;
    private long sleptNs;
    /** The steady time until which a frame that arrives may have waited through a pause. */
    private long waitedUntilNs;

    private boolean hasLeaderTimeWaited;
    private boolean isChosen;
    private long ownOffsetMs;
    private long chosenOffsetMs;
    private long agreedOffsetMs = UNKNOWN;
    private long candidateOffsetMs;
    private boolean hasMajority;
    private boolean isLeader;

    private static final class Report {
        private long offsetMs;
        private long atNs;
        private boolean hasWaited;
    }

    MajorityClock(int self, long limitMs, long electionTimeoutNs) {
        this.self = self;
        this.limitMs = limitMs;
        this.electionTimeoutNs = electionTimeoutNs;
    }

    /** The monotonic time of this turn. Before anything else of a turn, and in every turn. */
    void onTime(long nowNs) {
        steadyNs += isStarted ? Math.min(nowNs - monotonicNs, electionTimeoutNs) : 0;
        if (isPause(nowNs)) {
            onPause();
        }
        monotonicNs = nowNs;
        isStarted = true;
    }

    /**
     * Before a turn on a host, where turns may be far apart without a leap. Members of a sleeping group are not asked for reports, so those that
     * they gave last do not age.
     *
     * @param leapsNs the sum of the leaps that the host has seen between its rounds
     */
    void onResumed(long nowNs, long leapsNs, boolean hasSlept) {
        long passedNs = isStarted ? nowNs - monotonicNs - (leapsNs - hostLeapsNs) : 0;
        steadyNs += passedNs;
        sleptNs += hasSlept ? passedNs : 0;
        if (hasSlept ? leapsNs != hostLeapsNs : isPause(nowNs)) {
            onPause();
        }
        monotonicNs = nowNs;
        hostLeapsNs = leapsNs;
        isStarted = true;
    }

    /** Whether the last turn was so long ago that the reports may be off by more than the limit. */
    private boolean isPause(long nowNs) {
        return isStarted && limitMs > 0 && nowNs - monotonicNs > Math.min(electionTimeoutNs, limitMs * NS_PER_MS);
    }

    private void onPause() {
        waitedUntilNs = steadyNs + electionTimeoutNs;
        hasLeaderTimeWaited = true;
        for (Report report : reports.values()) {
            report.hasWaited = true;
        }
    }

    /** The configuration in force, and its majorities. Cheap while it is the same object. */
    void onMembership(Membership inForce, Quorum itsQuorum) {
        @SuppressWarnings("ReferenceEquality")
        boolean isSame = inForce == membership;
        if (!isSame) {
            membership = inForce;
            quorum = itsQuorum;
            voters = itsQuorum.voters();
            reports.keySet().removeIf(id -> inForce.find(id) == null);
            isChosen = false;
        }
    }

    void onRole(boolean leads) {
        isChosen &= leads == isLeader;
        isLeader = leads;
    }

    /** What a member's wall clock showed a moment ago. */
    void onReport(int member, long wallMs) {
        Report report = reports.get(member);
        long offsetMs = wallMs - steadyMs();
        if (report == null || !isFresh(report) || Math.abs(offsetMs - report.offsetMs) > JITTER_MS) {
            isChosen = false;
        }
        if (report == null) {
            report = new Report();
            reports.put(member, report);
        }
        report.offsetMs = offsetMs;
        report.atNs = steadyNs - sleptNs;
        report.hasWaited = steadyNs < waitedUntilNs;
    }

    /** The time that another leader goes by. */
    void onLeaderTime(long timeMs) {
        agreedOffsetMs = timeMs - steadyMs();
        hasLeaderTimeWaited = steadyNs < waitedUntilNs;
    }

    /** Whether {@link #leaderTimeMs} may be from before a pause. */
    boolean hasLeaderTimeWaited() {
        return hasLeaderTimeWaited;
    }

    /** Whether the last {@link #timeMs} may go by a report from before a pause. */
    boolean haveReportsWaited() {
        for (Report report : reports.values()) {
            if (report.hasWaited && (isFresh(report) || hasOutlastedReports())) {
                return true;
            }
        }
        return false;
    }

    /** What the clock of {@link #onLeaderTime} shows now. */
    long leaderTimeMs() {
        return steadyMs() + agreedOffsetMs;
    }

    /**
     * The time to write. Chooses again only when a clock has moved.
     *
     * @param wallMs this node's wall clock
     * @param logMs  the time of the log's last entry
     */
    long timeMs(long wallMs, long logMs) {
        if (!isChosen || Math.abs(wallMs - steadyMs() - ownOffsetMs) > JITTER_MS) {
            choose(wallMs, logMs);
        }
        return wallMs + chosenOffsetMs - ownOffsetMs;
    }

    /** The next {@link #timeMs} chooses again: reports grow old, and clocks drift. */
    void invalidate() {
        isChosen = false;
    }

    /** Whether a majority agreed with the last {@link #timeMs}. */
    boolean hasMajority() {
        return hasMajority;
    }

    /** Whether this node has no other voter's clock to compare its own with. */
    boolean isAlone() {
        for (int voter : voters) {
            if (isReporting(voter)) {
                return false;
            }
        }
        return true;
    }

    /** Whether a member has reported its clock lately. */
    boolean isReporting(int member) {
        return offsetOf(member) != UNKNOWN;
    }

    /** Whether this node's clock, or that of a member that reports, is beyond the limit from the last {@link #timeMs}. */
    boolean isAnySkewed() {
        boolean isSkewed = Math.abs(ownOffsetMs - chosenOffsetMs) > limitMs;
        for (Report report : reports.values()) {
            isSkewed |= isFresh(report) && Math.abs(report.offsetMs - chosenOffsetMs) > limitMs;
        }
        return isSkewed;
    }

    private void choose(long wallMs, long logMs) {
        isChosen = true;
        ownOffsetMs = wallMs - steadyMs();
        long agreedMs = hasMajorityNear(ownOffsetMs) ? ownOffsetMs : earliestWithMajority();
        hasMajority = agreedMs != UNKNOWN;
        if (hasMajority) {
            agreedOffsetMs = agreedMs;
            chosenOffsetMs = agreedMs;
        } else {
            long nearestMs = nearestTo(agreedOffsetMs == UNKNOWN ? logMs - steadyMs() : agreedOffsetMs);
            if (Math.abs(nearestMs - chosenOffsetMs) <= limitMs || !hasOutlastedReports()) {
                chosenOffsetMs = nearestMs;
            }
        }
    }

    /** Whether a majority has reported, but not lately. Before its first reports a leader has no agreed time to keep. */
    private boolean hasOutlastedReports() {
        return isLeader
                && quorum != null
                && quorum.reached(voter -> voter == self || isReporting(voter) ? 1 : 0) == 0
                && quorum.reached(voter -> voter == self || reports.containsKey(voter) ? 1 : 0) == 1;
    }

    private long earliestWithMajority() {
        long earliestMs = UNKNOWN;
        for (int voter : voters) {
            long offsetMs = offsetOf(voter);
            if (offsetMs != UNKNOWN && (earliestMs == UNKNOWN || offsetMs < earliestMs) && hasMajorityNear(offsetMs)) {
                earliestMs = offsetMs;
            }
        }
        return earliestMs;
    }

    private long nearestTo(long referenceMs) {
        long nearestMs = ownOffsetMs;
        for (int voter : voters) {
            long offsetMs = offsetOf(voter);
            if (offsetMs != UNKNOWN && Math.abs(offsetMs - referenceMs) < Math.abs(nearestMs - referenceMs)) {
                nearestMs = offsetMs;
            }
        }
        return nearestMs;
    }

    private boolean hasMajorityNear(long offsetMs) {
        candidateOffsetMs = offsetMs;
        return quorum != null && quorum.reached(agreement) >= 1;
    }

    private long agreementOf(int voter) {
        long offsetMs = voter == self ? ownOffsetMs : offsetOf(voter);
        return offsetMs != UNKNOWN && Math.abs(offsetMs - candidateOffsetMs) <= limitMs ? 1 : 0;
    }

    private long offsetOf(int member) {
        Report report = reports.get(member);
        return report != null && isFresh(report) ? report.offsetMs : UNKNOWN;
    }

    private boolean isFresh(Report report) {
        return steadyNs - sleptNs - report.atNs <= REPORT_LIFETIME * electionTimeoutNs;
    }

    private long steadyMs() {
        return steadyNs / NS_PER_MS;
    }
}
