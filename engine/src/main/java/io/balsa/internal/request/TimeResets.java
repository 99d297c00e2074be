package io.balsa.internal.request;

import io.balsa.api.ClusterRefusal;
import io.balsa.api.Reason;
import io.balsa.internal.core.Raft;
import io.balsa.spi.TimeStamps;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Requests to set a cluster time that stands in the future back to the majority's clock. The leader answers once that is committed. Loop thread. */
final class TimeResets {
    private final List<TrackedRequest> waiting = new ArrayList<>();
    private final LoopContext context;
    private final Answers answers;
    private final ClockMonitor clocks;
    private final Reply reply;
    private long index;
    private long term;
    private boolean keepsDeadlines;

    /** Sends the outcome of a request about the cluster. */
    interface Reply {
        /** @param refusal null when it was done */
        void send(TrackedRequest to, @Nullable ClusterRefusal refusal);
    }

    TimeResets(LoopContext context, Answers answers, ClockMonitor clocks, Reply reply) {
        this.context = context;
        this.answers = answers;
        this.clocks = clocks;
        this.reply = reply;
    }

    /** Takes a request on the leader. One that comes while a reset is in flight shares its outcome, unless it treats timers differently. */
    void take(TrackedRequest from, boolean keepDeadlines) {
        poll();
        if (!waiting.isEmpty() && keepDeadlines != keepsDeadlines) {
            reply.send(from, ClusterRefusal.TIME_NOT_AHEAD);
        } else if (!waiting.isEmpty() || append(from, keepDeadlines)) {
            waiting.add(from);
        }
    }

    /** @return false when nothing was appended, and the request is answered */
    private boolean append(TrackedRequest from, boolean keepDeadlines) {
        Raft raft = context.raft();
        long stamp = TimeStamps.reset(raft.lastTimeStamp(), context.clock().nowMs(), keepDeadlines);
        ClusterRefusal refusal = refusal(raft, stamp);
        if (refusal != null) {
            reply.send(from, refusal);
            return false;
        }
        index = raft.appendTimeReset(stamp);
        term = raft.term();
        keepsDeadlines = keepDeadlines;
        if (index < 0) {
            from.answer(to -> answers.notAppended(to, Reason.BUSY));
        }
        return index > 0;
    }

    private @Nullable ClusterRefusal refusal(Raft raft, long stamp) {
        if (!raft.takesCommands()) {
            return ClusterRefusal.TRANSFER_UNDER_WAY;
        }
        if (!clocks.hasMajority()) {
            return ClusterRefusal.CLOCKS_DISAGREE;
        }
        if (!clocks.isClusterTimeAhead()) {
            return ClusterRefusal.TIME_NOT_AHEAD;
        }
        return TimeStamps.isPlausible(stamp) ? null : ClusterRefusal.TIME_RESET_TOO_OFTEN;
    }

    /** Once a turn: answers when the reset is committed, or the leadership has ended. */
    void poll() {
        if (waiting.isEmpty()) {
            return;
        }
        Raft raft = context.raft();
        if (!context.isLeader() || raft.term() != term) {
            waiting.forEach(request -> request.answer(to -> answers.unknown(to, Reason.LEADER_LOST)));
            waiting.clear();
        } else if (raft.commitIndex() >= index) {
            waiting.forEach(to -> reply.send(to, null));
            waiting.clear();
        }
    }

    /** Whether nobody waits. */
    boolean isQuiet() {
        return waiting.isEmpty();
    }
}
