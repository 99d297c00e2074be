package io.balsa.internal.request;

import io.balsa.api.Reason;
import io.balsa.codec.RepliesDecoder;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.lane.Sender;
import io.balsa.internal.client.session.OwnSession;
import io.balsa.internal.eventloop.LoopPart;
import io.balsa.node.Counter;

/**
 * Connects the {@link Sender} of a node to the leader that the node knows, which may be the node itself. It counts the epochs of that
 * connection, and decides when what is unanswered counts as lost. Loop thread.
 */
public final class Forwards implements Sender.Listener, LoopPart {
    private final LoopContext context;
    private final PendingCalls calls;
    private final Sender sender;
    private final OwnSession session;
    private final Proposals proposals;
    private final PendingEntries pending;
    private long knownTerm;
    /** Rises whenever a leader is found, also the same one again: what was sent to it before may be lost. */
    private long epoch;

    private boolean wasLed;
    private long watchedAtNs;
    /** Epoch in which another leader was found last, or another term. */
    private long changedIn;
    /** Epoch in which a leader was found last. */
    private long foundIn;

    private int answering;
    private int knownLeader;
    private long pausedUntilNs;
    private long lossDueNs;
    private boolean isLossDue;

    public Forwards(
            LoopContext context,
            PendingCalls calls,
            Sender sender,
            OwnSession session,
            Proposals proposals,
            PendingEntries pending) {
        this.context = context;
        this.calls = calls;
        this.sender = sender;
        this.session = session;
        this.proposals = proposals;
        this.pending = pending;
    }

    /** Forwards, or appends, what waits. @return calls that went on their way */
    public int send() {
        int leader = context.leaderId();
        if (leader != 0) {
            sender.limitBatches(context.raft().diskSpace().advisedBatchLength());
        }
        if (calls.openCount() == 0) {
            return 0;
        }
        watchLeader();
        long nowNs = context.clock().nowNs();
        if (leader == 0 || nowNs - pausedUntilNs < 0) {
            return 0;
        }
        if (context.isLeader()) {
            return sender.sendHere(proposals, nowNs);
        }
        int sent = sender.sendTo(context.links().to(leader), leader, epoch, nowNs);
        context.counters().add(Counter.FORWARDED, sent);
        return sent;
    }

    /** A member answers what was forwarded to it while it led. */
    public void onReplies(int member, RepliesDecoder replies) {
        answering = member;
        sender.onReplies(replies, this);
    }

    /**
     * The log loses its entries from an index on. Commands of this process's session in them are sent to the present leader: their numbers keep
     * them from being applied twice. Other requesters keep waiting, because the entries may live elsewhere and be committed yet.
     */
    public void onTruncated(long fromIndex) {
        pending.removeIf((index, requester) -> {
            boolean isRetried = index >= fromIndex
                    && requester.kind == Requester.LOCAL
                    && sender.isIdempotent(requester.correlationId);
            if (isRetried) {
                sender.onUnknown(requester.correlationId, Reason.LEADER_LOST);
            }
            return isRetried;
        });
    }

    /** Who is still taken for the leader here is not asked again at once. What a former leader refuses goes to the present one. */
    @Override
    public void onRefused(Reason reason) {
        if (answering == context.leaderId()) {
            pausedUntilNs = context.clock().nowNs() + context.raftConfig().heartbeatIntervalNs();
        }
    }

    private void watchLeader() {
        long nowNs = context.clock().nowNs();
        long term = context.raft().term();
        int leader = context.leaderId();
        boolean isOther = leader != 0 && (leader != knownLeader || term != knownTerm);
        // After a long pause the links begin anew, and what was under way is gone.
        boolean stoodStill = nowNs - watchedAtNs > context.raftConfig().electionTimeoutNs();
        if (isOther || leader != 0 && (!wasLed || stoodStill)) {
            if (isOther) {
                sender.cancelRepetitions(epoch);
                sender.onOtherNode();
            }
            knownLeader = leader;
            knownTerm = term;
            epoch++;
            foundIn = epoch;
            pausedUntilNs = nowNs;
            changedIn = isOther ? epoch : changedIn;
            if (!isLossDue) {
                // The leader before may still answer: it learns the truth from its successor.
                isLossDue = true;
                lossDueNs = nowNs + context.raftConfig().electionTimeoutNs();
            }
        }
        wasLed = leader != 0;
        watchedAtNs = nowNs;
        if (isLossDue && nowNs - lossDueNs >= 0) {
            isLossDue = false;
            sender.onSilence(changedIn);
            sender.repeatSentBefore(foundIn);
        }
        // A link may lose requests and answers while the leader stays.
        if (leader != 0
                && !context.isLeader()
                && sender.isProbeDue(nowNs, context.raftConfig().electionTimeoutNs())) {
            sender.probe(context.links().to(leader), leader, ++epoch, nowNs);
        }
    }

    @Override
    public long firstEpoch() {
        return answering == knownLeader ? changedIn : 0;
    }

    @Override
    public boolean isIdle() {
        return !session.hasWork();
    }

    @Override
    public void releaseBuffers() {
        sender.releaseBuffers();
    }
}
