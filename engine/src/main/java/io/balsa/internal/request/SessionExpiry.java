package io.balsa.internal.request;

import io.balsa.codec.EntryType;
import io.balsa.internal.core.Raft;
import io.balsa.internal.statemachine.Service;
import io.balsa.internal.statemachine.SessionDeadlines;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The leader ends silent sessions by {@code EXPIRY} entries (Rule 77). It goes by its monotonic clock, without the time for which it was
 * paused, because no client could reach it then. Loop thread.
 */
public final class SessionExpiry {
    private final LoopContext context;
    private final Raft raft;
    private final Service service;

    private long monotonicNs;
    private long hostLeapsNs;
    private long steadyNs;

    /** Of the last entry. The next one waits until this is applied. */
    private long appendedIndex;

    /** After the log had no room. */
    private long retryAtNs;

    SessionExpiry(LoopContext context, Service service) {
        this.context = context;
        this.raft = context.raft();
        this.service = service;
    }

    /** Before a turn on a host, whose groups sleep. @param leapsNs the sum of the pauses that the host has seen */
    public void onResumed(long nowNs, long leapsNs, boolean hasSlept) {
        if (hasSlept) {
            steadyNs += Math.max(0, nowNs - monotonicNs - (leapsNs - hostLeapsNs));
            monotonicNs = nowNs;
        }
        hostLeapsNs = leapsNs;
    }

    /** Brings the deadlines to the time of this turn. Null unless this node leads, and knows all earlier activity. */
    private @Nullable SessionDeadlines deadlines() {
        long passedNs = context.clock().nowNs() - monotonicNs;
        steadyNs += passedNs > 0 && passedNs <= context.raftConfig().electionTimeoutNs() ? passedNs : 0;
        monotonicNs += passedNs;
        if (!context.isLeader() || service.reachedTerm() != raft.term()) {
            appendedIndex = 0;
            service.dropDeadlines();
            return null;
        }
        return service.deadlines(steadyNs, context.raftConfig().heartbeatIntervalNs());
    }

    /** Once a turn, after requests were taken. */
    public void poll() {
        SessionDeadlines deadlines = deadlines();
        if (deadlines == null || !raft.takesCommands() || isWaiting() || deadlines.untilDueNs() > 0) {
            return;
        }
        DirectBuffer payload = deadlines.due(context.raft().maxCommandLength());
        raft.origin(0, 0, context.clock().stampMs());
        appendedIndex = raft.append(EntryType.EXPIRY, payload, 0, payload.capacity());
        retryAtNs = steadyNs + (appendedIndex < 0 ? context.raftConfig().heartbeatIntervalNs() : 0);
    }

    private boolean isWaiting() {
        return appendedIndex > service.reachedIndex() || steadyNs < retryAtNs;
    }

    /** A request of that session was refused, so its client lives. */
    void onRefused(long session) {
        if (deadlines() instanceof SessionDeadlines deadlines) {
            deadlines.renew(session);
        }
    }

    /** As {@link SessionDeadlines#takeElapsedMs}; 0 without deadlines. */
    long takeElapsedMs() {
        return deadlines() instanceof SessionDeadlines deadlines ? deadlines.takeElapsedMs() : 0;
    }

    /** Leader: how long until a session ends, or an ended one is forgotten; {@link Long#MAX_VALUE} for never. */
    long msUntilSessionEnds() {
        if (!(deadlines() instanceof SessionDeadlines deadlines)) {
            return Long.MAX_VALUE;
        }
        long untilNs = deadlines.untilDueNs();
        return untilNs == Long.MAX_VALUE ? untilNs : Math.ceilDiv(untilNs, TimeUnit.MILLISECONDS.toNanos(1));
    }

    /** Leader: how long until the state machine has to hear that a session has ended. A group sleeps through the end of other sessions. */
    public long msUntilEvent() {
        return service.needsTimeForSessions() ? msUntilSessionEnds() : Long.MAX_VALUE;
    }
}
