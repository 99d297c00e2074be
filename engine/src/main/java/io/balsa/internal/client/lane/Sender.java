package io.balsa.internal.client.lane;

import io.balsa.api.Reason;
import io.balsa.codec.RepliesDecoder;
import io.balsa.codec.RepliesDecoder.ReplyDecoder;
import io.balsa.codec.ReplyStatus;
import io.balsa.codec.RequestsEncoder;
import io.balsa.config.LimitsConfig;
import io.balsa.internal.client.CallKinds;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.Request;
import io.balsa.internal.client.session.OwnSession;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.FrameSink;
import io.balsa.internal.wire.ResultBlock;
import io.balsa.spi.Checksum;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Connects the lanes of this process to a node: sends what they offer in the order of the calls, and passes each reply and loss to its lane. A
 * client, a follower and a leader with callers of its own all use it; only the last step differs, {@link #sendTo} or {@link #sendHere}.
 *
 * <p>Requests are sent in epochs, which the owner of the connection counts up: an epoch bounds what may have been lost. Loop thread.
 */
public final class Sender {
    /** The lower half of a token is never negative, so no request has the correlation id of a probe. */
    private static final long PROBE_MARK = 0xFFFF_FFFFL;

    private static final int LAST_REASON = Reason.values().length;

    private final PendingCalls calls;
    private final OwnSession session;
    private final CommandLane commands;
    private final ReadLane reads;
    private final OtherLane withoutSession;

    /** Has a queue of its own, so that calls about the session and the cluster never wait for throttled commands. */
    private final OtherLane control;

    private final Lane[] lanes;
    private final RequestFrame frame;
    private final Checksum checksum = new Checksum();
    private final ResultBlock results = new ResultBlock();
    private final long process;
    private final int ownBatchLimit;
    private final boolean isMember;

    /** Whether the node at the other end is no leader. */
    private boolean takesOnlyReads;

    /** Whether this node has sent a request back that it will not take now. */
    private boolean isRefusedHere;

    private boolean isProbeUrgent;
    private int freshKinds;
    private long sequence;
    private long ignoredReplies;
    private long probedAtNs;

    /** Began at the last check for losses; 0 before the first. */
    private long probedEpoch;

    /** The owner of the connection, which decides when and where requests are sent again. */
    @FunctionalInterface
    public interface Listener {
        /** The node refused a request for a reason that another node, or the same a little later, may not have. */
        void onRefused(Reason reason);

        /** The node applied something. */
        default void onApplied() {}

        /** Results of a request have come, the last of them from that entry. */
        default void onResult(Request request, long index, long term) {}

        /** The first epoch in which requests went to the node that replies; 0 when none go there now. */
        default long firstEpoch() {
            return 1;
        }
    }

    /** This node as leader. */
    @FunctionalInterface
    public interface LocalLeader {
        /** @return false when it takes no commands now: the request waits */
        boolean take(Request request, long session, long sequence);
    }

    /** @param process drawn by chance: stands for the session in commands that have none */
    public Sender(PendingCalls calls, OwnSession session, Envelope envelope, long process, LimitsConfig limits) {
        this.calls = calls;
        this.session = session;
        this.process = process;
        isMember = envelope.nodeId() != 0;
        commands = new CommandLane(calls, session);
        reads = new ReadLane(calls);
        withoutSession = new OtherLane(calls, CallKinds.PLAIN);
        control = new OtherLane(calls, CallKinds.CLUSTER);
        lanes = new Lane[] {commands, reads, withoutSession, control};
        frame = new RequestFrame(envelope, calls.pool());
        ownBatchLimit = PendingCalls.batchLimit(limits);
    }

    /** Length of a frame that holds one request with a payload of that length. */
    public static int frameLength(int payloadLength) {
        return RequestFrame.length(payloadLength);
    }

    /** Takes over a request, to be sent. */
    public void add(Request request) {
        request.seal(checksum);
        Lane lane = switch (request.kind()) {
            case CallKinds.SUBMIT, CallKinds.RESERVED -> commands;
            case CallKinds.QUERY, CallKinds.READ -> reads;
            case CallKinds.PLAIN -> withoutSession;
            default -> control;
        };
        lane.add(request);
    }

    /** For a node, which answers reads itself. */
    public ReadLane reads() {
        return reads;
    }

    private static Lane laneOf(Request request) {
        return (Lane) Objects.requireNonNull(request.owner);
    }

    /** The leader takes batches of this length; 0 for none (Rule 37). Longer ones that were made before are split. */
    public void limitBatches(int leadersLimit) {
        calls.limitBatches(Math.clamp(leadersLimit, 0, ownBatchLimit));
    }

    /** The node takes all kinds of calls, or only these kinds of reads. It takes those among {@code freshKinds} with their freshness. */
    public void limitKinds(int kinds, int freshKinds) {
        takesOnlyReads = kinds != CallKinds.ALL;
        reads.limitKinds(kinds);
        this.freshKinds = freshKinds;
    }

    /** Of the requests that the lanes offer, the one that has waited longest; null for none. */
    private @Nullable Request peek(long nowNs) {
        if (takesOnlyReads) {
            return reads.peek(nowNs);
        }
        Request next = null;
        long earliest = Long.MAX_VALUE;
        long heldFrom = calls.forms().feeds().heldFrom(calls.takeSerials(0), nowNs);
        for (Lane lane : lanes) {
            Request request = lane.peek(nowNs);
            long serial = request == null || (request.serial >= heldFrom && lane != control)
                    ? Long.MAX_VALUE
                    : lane.placeOf(request);
            if (serial < earliest) {
                next = request;
                earliest = serial;
            }
        }
        return next;
    }

    /** Sends what waits to another node, as far as the sink takes it. {@code epoch}: positive, and never lower than before. @return calls that left */
    public int sendTo(FrameSink sink, int nodeId, long epoch, long nowNs) {
        int sent = 0;
        Request request = peek(nowNs);
        for (; request != null && sink.hasRoom(); request = peek(nowNs)) {
            frame.begin(nodeId, sink.maxFrameLength(), roundTripNs(request, sink));
            fillFrame(request, nowNs);
            boolean isSent = frame.send(sink);
            for (Request framed = request; framed != null; framed = framed.nextInFrame) {
                if (isSent) {
                    laneOf(framed).onSent(framed, Lane.SENT, epoch);
                    if (isMember) {
                        laneOf(framed).onForwarded(framed);
                    }
                    sent += framed.count();
                } else {
                    laneOf(framed).onUnframed(framed);
                }
            }
            if (!isSent) {
                break;
            }
        }
        if (request != null) {
            laneOf(request).onDeferred();
        }
        return sent;
    }

    private void fillFrame(Request first, long nowNs) {
        for (Request request = first; request != null; request = request.nextInFrame) {
            frame.add(request, sessionOf(request), sequenceOf(request), freshKinds, nowNs);
            laneOf(request).onFramed(request);
            request.nextInFrame = peek(nowNs) instanceof Request next && frame.fits(next) ? next : null;
        }
    }

    /** What a frame that begins with this request reports. */
    private long roundTripNs(Request request, FrameSink sink) {
        int needed = request.length() + RequestsEncoder.BLOCK_LENGTH;
        boolean fits = needed <= calls.callLimit() && frameLength(needed) <= sink.maxFrameLength();
        return fits ? laneOf(request).refusalNs() : -1;
    }

    /** Before each turn of a group: whether the groups of its host wait for their turns. */
    public void onHostLoad(boolean isBusy) {
        for (int i = 0; i < lanes.length; i++) {
            lanes[i].onHostLoad(isBusy);
        }
    }

    /** Gives what waits to this node, which leads, as far as it takes it. @return calls that it took */
    public int sendHere(LocalLeader leader, long nowNs) {
        reads.onAnswer();
        isRefusedHere = false;
        int sent = 0;
        while (!isRefusedHere && peek(nowNs) instanceof Request request) {
            Lane lane = laneOf(request);
            Request.State unsent = request.state;
            int count = request.count();
            // First, because the leader may answer at once.
            lane.onSent(request, Lane.HERE, 0);
            if (!leader.take(request, sessionOf(request), sequenceOf(request))) {
                lane.move(request, unsent);
                break;
            }
            sent += count;
        }
        return sent;
    }

    private long sessionOf(Request request) {
        return request.number() == 0 ? process : session.id();
    }

    /** A leader takes a request without a session whose sequence does not rise for a duplicate, so each sending has new ones. */
    private long sequenceOf(Request request) {
        if (request.number() != 0) {
            return session.sequence(request.number());
        }
        if (request.owner == reads) {
            return 0;
        }
        sequence += request.count();
        return sequence - request.count() + 1;
    }

    /** A frame of replies came, and was found whole. A reply to nothing in flight is late or repeated, and ignored. */
    public void onReplies(RepliesDecoder replies, Listener listener) {
        for (ReplyDecoder reply = replies.reply(); reply.hasNext(); ) {
            reply.next();
            long token = reply.correlationId();
            boolean isApplied = reply.statusRaw() == ReplyStatus.APPLIED.value();
            if (isApplied) {
                reads.onAnswer();
            }
            boolean isUsed;
            if (reply.statusRaw() == ReplyStatus.RUNNING.value()) {
                isUsed = onRunning(reply, replies);
            } else if (reply.statusRaw() == ReplyStatus.QUEUED.value()) {
                onQueued(reply.index());
                isUsed = true;
            } else if ((token & PROBE_MARK) == PROBE_MARK) {
                isUsed = isApplied && onProbeAnswered(token, listener.firstEpoch());
            } else {
                isUsed = calls.find(token) instanceof Request request
                        && request.owner instanceof Lane lane
                        && lane.isOwed(request, Long.MAX_VALUE)
                        && onReply(request, reply, replies, listener);
                if (!isUsed && (isApplied || reply.statusRaw() == ReplyStatus.RESULTS.value())) {
                    calls.onLateResult();
                }
            }
            ignoredReplies += isUsed ? 0 : 1;
            reply.skipPayload();
        }
    }

    /** The node reports that calls wait so long for its state machine. */
    public void onQueued(long waitNs) {
        for (int i = 0; waitNs > 0 && i < lanes.length; i++) {
            lanes[i].onQueued(waitNs);
        }
    }

    /** The node reports that a read takes much time or memory. */
    private boolean onRunning(ReplyDecoder reply, RepliesDecoder replies) {
        int offset = replies.limit() + ReplyDecoder.payloadHeaderLength();
        Request read = reply.payloadLength() == Long.BYTES
                ? calls.find(replies.buffer().getLong(offset, RepliesDecoder.BYTE_ORDER))
                : null;
        if (read == null || read.owner != reads) {
            return false;
        }
        read.isRunningLong = true;
        return true;
    }

    private boolean onReply(Request request, ReplyDecoder reply, RepliesDecoder replies, Listener listener) {
        int status = reply.statusRaw();
        int offset = replies.limit() + ReplyDecoder.payloadHeaderLength();
        int length = reply.payloadLength();
        if (status == ReplyStatus.APPLIED.value() && Math.max(0, reply.index()) < request.leastIndex()) {
            // It left as a query, without its index: forwarded by a node, or to a leader that names no history yet.
            calls.notAppended(request, Reason.FAILED);
            return true;
        } else if (status == ReplyStatus.APPLIED.value()) {
            results.single(replies.buffer(), offset, length);
        } else if (status == ReplyStatus.RESULTS.value()) {
            results.prefixed(replies.buffer(), offset, length, ResultBlock.count(replies.buffer(), offset, length));
        } else {
            // A code of a newer version means as much as that the node has no use for the request.
            Reason reason = reply.reason() >= 1 && reply.reason() <= LAST_REASON
                    ? Reason.of(reply.reason())
                    : Reason.LEADER_LOST;
            boolean isSlowStart = status == ReplyStatus.SLOW_START.value();
            if (status == ReplyStatus.NOT_APPENDED.value() || isSlowStart) {
                if (laneOf(request).onNotAppended(request, reason, reply.index(), isSlowStart)) {
                    listener.onRefused(reason);
                }
            } else if (laneOf(request).onUnknown(request, reason)) {
                listener.onRefused(Reason.NOT_LEADER);
            }
            return true;
        }
        listener.onApplied();
        listener.onResult(request, reply.index() + results.count() - 1, reply.term());
        return onApplied(request, results.at(reply.index(), reply.term(), reply.reason() != 0));
    }

    /** @return false when the results are not the next that the request waits for: a block before them was lost, and is asked for again */
    private static boolean onApplied(Request request, ResultBlock block) {
        boolean isNext = block.isContinuation()
                ? request.answered() > 0 && block.index() == request.nextIndex()
                : request.answered() == 0;
        if (!isNext || block.count() == 0 || block.count() > request.unanswered()) {
            return false;
        }
        laneOf(request).onApplied(request, block);
        return true;
    }

    /** This node answers a request of its own process. */
    public void onApplied(long token, ResultBlock block) {
        if (calls.find(token) instanceof Request request) {
            onApplied(request, block);
        }
    }

    /** As {@link #onApplied(long, ResultBlock)}. The last two are as in {@link Lane#onNotAppended}. */
    public void onNotAppended(long token, Reason reason, long detail, boolean isSlowStart) {
        if (calls.find(token) instanceof Request request) {
            isRefusedHere |= laneOf(request).onNotAppended(request, reason, detail, isSlowStart);
            // A busy leader has a batch split. In the same turn it would refuse most parts, and so close the window.
            isRefusedHere |= reason == Reason.TOO_LARGE;
        }
    }

    /** As {@link #onApplied(long, ResultBlock)}. */
    public void onUnknown(long token, Reason reason) {
        if (calls.find(token) instanceof Request request) {
            isRefusedHere |= laneOf(request).onUnknown(request, reason);
        }
    }

    /** Whether a request of this process is pending. */
    public boolean isPending(long token) {
        return calls.find(token) != null;
    }

    /** Whether a request is pending, and takes effect once however often it is sent. */
    public boolean isIdempotent(long token) {
        return calls.find(token) instanceof Request request && request.number() != 0;
    }

    /** Whether any node owes a reply. */
    public boolean hasSent() {
        for (Request request = calls.first(); request != null; request = request.next) {
            if (request.owner instanceof Lane lane && lane.isOwed(request, Long.MAX_VALUE)) {
                return true;
            }
        }
        return false;
    }

    /** As {@link CommandLane#onRecovery}. */
    public void onRecovery() {
        loseSentBefore(Long.MAX_VALUE);
        commands.onRecovery();
    }

    /** Requests go to another node from now on, so what was measured on the way to the last one holds no longer. */
    public void onOtherNode() {
        for (Lane lane : lanes) {
            lane.onOtherNode();
        }
    }

    /** As {@link #loseSentBefore}, because the node has fallen silent. */
    public void onSilence(long epoch) {
        reads.onSilence(epoch);
        loseSentBefore(epoch);
    }

    /** What was sent in an earlier epoch is not answered any more. It is sent again where that is harmless, and else ends as unknown. */
    public void loseSentBefore(long epoch) {
        isProbeUrgent = true;
        for (Lane lane : lanes) {
            lane.forEachOwed(epoch, lane::onLost);
        }
    }

    /** What was sent in an earlier epoch may have been lost on its way, or be answered yet: what may be sent twice is sent again. */
    public void repeatSentBefore(long epoch) {
        for (Lane lane : lanes) {
            lane.forEachOwed(epoch, lane::repeatIfHarmless);
        }
    }

    /** As {@link OtherLane#cancelRepetitions}. */
    public void cancelRepetitions(long epoch) {
        control.cancelRepetitions(epoch);
    }

    /** Whether it is time for {@link #probe}. */
    public boolean isProbeDue(long nowNs, long electionTimeoutNs) {
        return probedEpoch == 0 || (isProbeUrgent && reads.needsProbe()) || nowNs - probedAtNs >= electionTimeoutNs / 2;
    }

    /**
     * Finds requests and replies that were lost although the leader stays. If a request from before the last check is unanswered, this sends a
     * probe, which the leader answers after everything that it received before. So what is still unanswered then was lost, and a slow leader is
     * never sent anything twice. A probe that finds no room is made up for by the next.
     *
     * @param epoch a new one, in which nothing was sent yet
     */
    public void probe(FrameSink sink, int nodeId, long epoch, long nowNs) {
        long covered = probedEpoch;
        probedEpoch = epoch;
        probedAtNs = nowNs;
        if (reads.needsProbe() || hasSentBefore(covered)) {
            isProbeUrgent &= !reads.needsProbe();
            frame.sendProbe(sink, nodeId, covered << Integer.SIZE | PROBE_MARK, process);
        }
    }

    private boolean hasSentBefore(long epoch) {
        for (Request request = calls.first(); request != null; request = request.next) {
            if (request.isSentBefore(epoch)) {
                return true;
            }
        }
        return false;
    }

    /** @return false when no such probe was sent */
    private boolean onProbeAnswered(long correlationId, long firstEpoch) {
        // Only the lower half of the epoch travels.
        int age = (int) probedEpoch - (int) (correlationId >>> Integer.SIZE);
        if (firstEpoch == 0 || age <= 0 || age >= probedEpoch) {
            return false;
        }
        for (Lane lane : lanes) {
            lane.forEachOwed(probedEpoch - age, request -> {
                if (!lane.isOwed(request, firstEpoch)) {
                    lane.onOvertaken(request);
                }
            });
        }
        return true;
    }

    /** Until calls that are held back may leave without a further reply; {@link Long#MAX_VALUE} for never. */
    public long throttledNs() {
        return Math.min(commands.throttledNs(), Math.min(reads.throttledNs(), withoutSession.throttledNs()));
    }

    /** Ends a turn, also that of the pending calls. */
    public void flush(long nowNs) {
        Lane.endTurn(lanes);
        calls.flush(nowNs);
    }

    /** Between turns: gives up memory that is not in use, also that of the pending calls. */
    public void releaseBuffers() {
        calls.releaseBuffers();
        frame.releaseBuffers();
        results.clear();
        for (int i = 0; calls.first() == null && i < lanes.length; i++) {
            lanes[i].releaseThrottle();
        }
    }

    /** Replies that answered nothing in flight. */
    public long ignoredReplies() {
        return ignoredReplies;
    }
}
