package io.balsa.internal.request;

import io.balsa.core.ClockSteps;
import io.balsa.core.Raft;
import io.balsa.internal.statemachine.Service;
import io.balsa.internal.wire.Features;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.TimeStamps;

/**
 * Makes sessions age by the time that has passed (Rule 77). They go by the cluster time, so a leader compares how far that moves from one entry
 * to the next with its monotonic clock. Where the two differ, an entry {@code CLOCK_STEP} tells the replicas how much time has passed.
 *
 * <p>A process counts only time that it has seen pass: no client could reach it while it was down or paused. Loop thread.
 */
public final class SessionClock implements ClockSteps {
    private static final long NS_PER_MS = 1_000_000;

    /** A smaller difference is noise: the two clocks are not read at the same moment. */
    private static final long TOLERANCE_MS = 100;

    /**
     * A new leader tolerates this part of {@code sessions.timeout}, because its clock differs from its predecessor's. Sessions with a shorter
     * timeout get a whole one in each term.
     */
    private static final int NEW_TERM_DIVISOR = 100;

    private final LoopContext context;
    private final Raft raft;
    private final Service service;
    private final MemberVersions versions;

    private boolean isStarted;
    private long monotonicNs;
    private long hostLeapsNs;
    /** Follows the monotonic clock, but by at most an election timeout in one step. */
    private long steadyNs;

    /** Of the log's last entry, if that was applied by the end of the last turn; else {@link #NONE}. */
    private long appliedStamp = NONE;

    // The end of the log, and since when it has had no entry that a client may have caused.
    private long seenIndex;
    private long seenTerm;
    private long seenStamp;
    private long seenAtMs;

    // Leader: the time that it gave out last, and when.
    private long term;
    private int era;
    private long lastMs;
    private long lastAtMs;
    /** How much more sessions had aged by then than time had passed. */
    private int errorMs;

    /** Whether {@link #lastMs} may be that of a truncated entry, because the log's last one is neither in memory nor applied. */
    private boolean isUnsure;

    // A step that may not be recorded takes effect only with an entry, and the log may refuse that.
    private long unrecordedAfterIndex = NONE;
    private long unrecordedMs;
    private long unrecordedAtMs;

    private boolean isNewTerm;
    private boolean hasRecorded;

    SessionClock(LoopContext context, Service service, MemberVersions versions) {
        this.context = context;
        this.raft = context.raft();
        this.service = service;
        this.versions = versions;
        raft.recordClockSteps(this);
    }

    /** Before a turn on a host, where turns may be far apart. @param leapsNs the sum of the pauses that the host has seen */
    public void onResumed(long nowNs, long leapsNs) {
        steadyNs += isStarted ? Math.max(0, nowNs - monotonicNs - (leapsNs - hostLeapsNs)) : 0;
        monotonicNs = nowNs;
        hostLeapsNs = leapsNs;
        isStarted = true;
    }

    /** Once a turn, with the last index and the time stamp that the state machine has reached. */
    public void poll(long index, long stamp) {
        appliedStamp = index == raft.lastIndex() ? stamp : NONE;
        observe();
    }

    private void observe() {
        long nowNs = context.clock().nowNs();
        steadyNs += isStarted
                ? Math.clamp(nowNs - monotonicNs, 0, context.raftConfig().electionTimeoutNs())
                : 0;
        monotonicNs = nowNs;
        isStarted = true;
        long index = raft.lastIndex();
        if (index != seenIndex) {
            long lastTerm = raft.termAt(index);
            boolean onlyOpensTerm = index == seenIndex + 1 && lastTerm != seenTerm && raft.lastTimeStamp() == seenStamp;
            seenAtMs = onlyOpensTerm ? seenAtMs : steadyMs();
            seenIndex = index;
            seenTerm = lastTerm;
            seenStamp = raft.lastTimeStamp();
        }
    }

    /** Leader: starts from the log's last entry in a new term, and after a reset of the cluster time. */
    private void follow() {
        observe();
        if (unrecordedAfterIndex != NONE && unrecordedAfterIndex != raft.lastIndex()) {
            giveOut(unrecordedMs, unrecordedAtMs, 0);
        }
        if (term != raft.term() || era != TimeStamps.era(raft.lastTimeStamp())) {
            unrecordedAfterIndex = NONE;
            isNewTerm = term != raft.term();
            term = raft.term();
            long stamp = stampOfLastEntry();
            era = (int) TimeStamps.era(stamp);
            lastMs = TimeStamps.millis(stamp);
            lastAtMs = seenAtMs;
            errorMs = 0;
        }
    }

    /** The log's own stamp is higher where entries were truncated. */
    private long stampOfLastEntry() {
        EntryFrame entry = new EntryFrame();
        boolean isInMemory = raft.entryAt(raft.lastIndex(), entry);
        isUnsure = !isInMemory && appliedStamp == NONE;
        if (isInMemory) {
            return entry.clusterTimeMs();
        }
        return appliedStamp == NONE ? raft.lastTimeStamp() : appliedStamp;
    }

    @Override
    public long beforeEntry(long timeMs, boolean opensTerm) {
        follow();
        long stampMs = TimeStamps.millis(TimeStamps.advance(raft.lastTimeStamp(), timeMs));
        if (opensTerm && stampMs <= lastMs) {
            // A time that is ahead of the clock may never have reached the replicas, and would be a step for them.
            boolean mayBeStep = isUnsure && lastMs - context.clock().wallMs() > TOLERANCE_MS;
            // The whole timeout that sessions get in a term begins at its first new time, which may be this one.
            isNewTerm &= !isUnsure;
            return mayBeStep && mayRecord() ? steadyMs() - lastAtMs : NONE;
        }
        long error = errorAt(stampMs);
        boolean isBehind = isBehind(timeMs, error);
        long toleranceMs = isNewTerm
                ? Math.max(TOLERANCE_MS, service.limits().sessionTimeoutMs() / NEW_TERM_DIVISOR)
                : TOLERANCE_MS;
        boolean isStep = error > toleranceMs || (isBehind && error < -TOLERANCE_MS);
        // Before its first time, a log has no sessions.
        if (isStep && lastMs > 0 && mayRecord()) {
            return steadyMs() - lastAtMs - Math.min(0, errorMs);
        }
        if (isStep) {
            unrecordedAfterIndex = raft.lastIndex();
            unrecordedMs = stampMs;
            unrecordedAtMs = steadyMs();
        } else {
            // Without the floor, a step back would hide a later step forward.
            giveOut(stampMs, steadyMs(), isNewTerm && !isBehind ? 0 : Math.max(error, isBehind ? -TOLERANCE_MS : 0));
        }
        return NONE;
    }

    private void giveOut(long timeMs, long atMs, long error) {
        lastMs = timeMs;
        lastAtMs = atMs;
        errorMs = (int) error;
        isNewTerm = false;
        unrecordedAfterIndex = NONE;
    }

    @Override
    public void onRecorded() {
        giveOut(TimeStamps.millis(raft.lastTimeStamp()), steadyMs(), 0);
        hasRecorded = true;
        raft.members().requireVersion(Features.CLOCK_STEPS);
    }

    private long errorAt(long timeMs) {
        return errorMs + Math.max(0, timeMs - lastMs) - (steadyMs() - lastAtMs);
    }

    /** Whether the clocks were set back by more than members may differ. After a smaller step, sessions just last so much longer. */
    private boolean isBehind(long timeMs, long error) {
        return Math.max(lastMs - timeMs, -error)
                > Math.max(TOLERANCE_MS, context.raftConfig().maxClockSkewNs() / NS_PER_MS);
    }

    /** A member of an earlier release stops at the entry. One that no leader has heard is taken for new only if this release began the log. */
    private boolean mayRecord() {
        int version = Features.CLOCK_STEPS;
        boolean isAssumed = hasRecorded
                || (service.reachedTerm() == term
                        && service.lowestVersion() >= version
                        && !versions.isAnyHostBefore(version, raft));
        return (service.sessionConfig().maxOpen() > 0 || service.sessions() > 0)
                && (versions.areAllFrom(version, raft) || (isAssumed && !versions.isAnyBefore(version, raft)));
    }

    /** Leader: how long until an entry would end a session, or forget an ended one; exact if not positive. */
    long msUntilSessionEnds() {
        follow();
        long nowMs = context.clock().nowMs();
        long error = errorAt(nowMs);
        if (!isBehind(nowMs, error) || !mayRecord()) {
            return service.msUntilSessionEnds(nowMs);
        }
        return Math.max(service.msUntilSessionEnds(Math.max(lastMs, nowMs) - error), TOLERANCE_MS + 1 + error);
    }

    /** Leader: how long until the state machine needs an entry, for a timer or the end of a session; {@link Long#MAX_VALUE} for never. */
    public long msUntilEntry() {
        if (service.hasEvictions()) {
            return 0;
        }
        long timerMs = service.nextTimerMs();
        long untilMs =
                timerMs == Long.MAX_VALUE ? timerMs : timerMs - context.clock().nowMs();
        return service.needsTimeForSessions() ? Math.min(untilMs, msUntilSessionEnds()) : untilMs;
    }

    private long steadyMs() {
        return steadyNs / NS_PER_MS;
    }
}
