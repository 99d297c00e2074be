package io.balsa.internal.client;

import io.balsa.api.Reason;
import io.balsa.codec.RepliesDecoder;
import io.balsa.codec.RepliesDecoder.ReplyDecoder;
import io.balsa.codec.ReplyStatus;
import io.balsa.codec.RequestsEncoder;
import io.balsa.config.LimitsConfig;
import io.balsa.internal.client.Request.Stage;
import io.balsa.internal.client.Request.State;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.FrameSink;
import io.balsa.internal.wire.ResultBlock;
import io.balsa.spi.Checksum;
import io.balsa.spi.WarmUpAwareLogger;
import java.util.Objects;
import java.util.function.Consumer;
import org.agrona.collections.LongArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Brings the requests of this process to the leader, in the order of their calls, handles the replies, and decides whether a refused or
 * lost request is sent again or ends. A client, a follower and a leader with callers of its own all use it; only the last step differs,
 * {@link #sendTo} or {@link #sendHere}.
 *
 * <p>A retry sends the same batch under a new token, so that a late reply to an earlier sending is ignored. Without that, such a reply could
 * end a call whose command is appended later. Requests are sent in epochs, which the owner of the connection counts up: an epoch bounds what may
 * have been lost. Loop thread.
 */
public final class Sender {
    /** The lower half of a token is never negative, so no request has the correlation id of a probe. */
    private static final long PROBE_MARK = 0xFFFF_FFFFL;

    /** So many calls of each {@link Throttle} are listed at a time, so that other requests do not wait behind all of them for a full link. */
    private static final int LISTED_CALLS = 1024;

    private static final System.Logger LOG = new WarmUpAwareLogger("io.balsa.client");
    private static final int LAST_REASON = Reason.values().length;
    private static final Listener NO_LISTENER = reason -> {};

    private final PendingCalls calls;
    private final OwnSession session;
    private final Sequencer sequencer;
    private final RequestFrame frame;
    private final Checksum checksum = new Checksum();
    private final ResultBlock results = new ResultBlock();
    private final long process;
    private final int ownBatchLimit;

    /** Tokens of what waits to be sent, from {@link #head} on. One whose request has ended finds nothing, and is skipped. */
    private LongArrayList unsent = new LongArrayList();

    private int head;

    /** Where the requests end in {@link #unsent} that {@link #listHeld} has listed. */
    private int heldEnd;

    /** Whether {@link #unsent} must be made anew from the pending requests. */
    private boolean isStale;

    private boolean waitsForSession;
    private boolean waitsForEarlier;
    /** Whether a node has fallen silent, and none has applied or answered anything since. */
    private boolean isAfterSilence;

    private boolean waitsForProbe;
    private boolean isProbeUrgent;
    /** {@link PendingCalls#endedRequests} when {@link #unsent} was last made. */
    private int listedAtEnded;
    /** The kinds of calls that the node at the other end takes. */
    private int takenKinds = -1;

    private int freshKinds;
    private int callLimit = Integer.MAX_VALUE;
    private int batchLimit;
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
        this.sequencer = calls.sequencer();
        this.frame = new RequestFrame(envelope, calls.pool());
        this.process = process;
        this.ownBatchLimit = PendingCalls.batchLimit(limits);
        this.batchLimit = ownBatchLimit;
    }

    /** Length of a frame that holds one request with a payload of that length. */
    public static int frameLength(int payloadLength) {
        return RequestFrame.length(payloadLength);
    }

    /** Takes over a request, to be sent. */
    public void add(Request request) {
        if (request.kind() == CallKinds.RESERVED && !session.useReserved(request)) {
            calls.unknown(request, Reason.FAILED);
            return;
        }
        calls.enqueue(request);
        request.onSubmitted();
        request.seal(checksum);
        if (request.kind() == CallKinds.SUBMIT) {
            sequencer.add(request);
        }
        // While no leader is known, requests expire and their tokens stay.
        isStale |= unsent.size() > 2 * calls.requestCount() + Long.SIZE;
        if (!isStale && !isHeld(request)) {
            list(request);
        }
    }

    private void list(Request request) {
        unsent.addLong(request.token());
        request.isListed = true;
    }

    /** Whether it is listed only when its turn comes, by {@link #listHeld} or {@link #listNextCommand}. */
    private static boolean isHeld(Request request) {
        return request.throttle != null
                && request.throttle.isLimiting()
                && (request.stage() == Stage.WAITING || !request.isChained());
    }

    /** The leader answers a read that the node was to answer itself, linearizably. */
    public void forward(Request query) {
        sendAgain(query);
    }

    /** The leader takes batches of this length; 0 for none (Rule 37). Longer ones that were made before are split. */
    public void limitBatches(int leadersLimit) {
        int limit = Math.clamp(leadersLimit, 0, ownBatchLimit);
        if (limit != batchLimit) {
            batchLimit = limit;
            calls.limitBatches(limit);
        }
    }

    /** The node takes commands and queries of this length; 0 if unknown. A longer one may exceed its frames, and would get no answer. */
    public void limitCalls(int nodesLimit) {
        callLimit = nodesLimit > 0 ? nodesLimit : Integer.MAX_VALUE;
    }

    /** The node takes only these kinds of calls, and the reads among {@code freshKinds} with their freshness. */
    public void limitKinds(int kinds, int freshKinds) {
        isStale |= kinds != takenKinds;
        takenKinds = kinds;
        this.freshKinds = freshKinds;
    }

    /** Sends what waits to another node, as far as the sink takes it. {@code epoch}: positive, and never lower than before. @return calls that left */
    public int sendTo(FrameSink sink, int nodeId, long epoch, long nowNs) {
        int sent = 0;
        // One peek for each frame: another could renew the list, and with it the meaning of a position.
        Request request = peek(nowNs);
        for (; request != null && sink.hasRoom(); request = peek(nowNs)) {
            int from = head;
            frame.begin(nodeId, sink.maxFrameLength(), roundTripNs(request, sink));
            for (; request != null && frame.fits(request); request = peekOn(nowNs)) {
                frame.add(request, sessionOf(request), sequenceOf(request), freshKinds, nowNs);
                head++;
            }
            if (!frame.send(sink)) {
                head = from;
                request = calls.find(unsent.getLong(from));
                break;
            }
            sent += markSent(from, epoch);
        }
        if (request != null) {
            calls.onDeferred(request);
        }
        return sent;
    }

    /** What a frame that begins with this request reports. */
    private long roundTripNs(Request request, FrameSink sink) {
        int needed = request.length() + RequestsEncoder.BLOCK_LENGTH;
        if (needed > callLimit || frameLength(needed) > sink.maxFrameLength()) {
            return -1;
        }
        return request.throttle == null ? 0 : request.throttle.refusalNs();
    }

    private int markSent(int from, long epoch) {
        int sent = 0;
        for (int i = from; i < head; i++) {
            Request request = calls.find(unsent.getLong(i));
            if (request != null) {
                request.onSent(epoch);
                sent += request.count();
            }
        }
        return sent;
    }

    /** Gives what waits to this node, which leads, as far as it takes it. @return calls that it took */
    public int sendHere(LocalLeader leader, long nowNs) {
        isAfterSilence = false;
        int sent = 0;
        for (Request request = peek(nowNs); request != null; request = peekOn(nowNs)) {
            int count = request.count();
            // First, because the leader may answer at once.
            Request.Event undo = request.onSentHere();
            if (!leader.take(request, sessionOf(request), sequenceOf(request))) {
                request.onDeclined(undo);
                break;
            }
            head++;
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
        if (request.isRead()) {
            return 0;
        }
        sequence += request.count();
        return sequence - request.count() + 1;
    }

    /** The next request that can leave, ready to be sent; null when there is none. It stays the next until {@link #head} moves. */
    private @Nullable Request peek(long nowNs) {
        isStale |= waitsForEarlier && listedAtEnded != calls.endedRequests();
        isStale |= waitsForProbe && !mustProbeFirst();
        Request request = peekWithHeld(nowNs);
        while (isStale || (waitsForSession && session.isReady())) {
            listUnsent();
            request = peekWithHeld(nowNs);
        }
        if (request == null) {
            unsent.clear();
            head = 0;
            heldEnd = 0;
        }
        return request;
    }

    private @Nullable Request peekWithHeld(long nowNs) {
        listHeld();
        Request request = peekOn(nowNs);
        // Those that were listed may all have been too late.
        while (request == null && listHeld()) {
            request = peekOn(nowNs);
        }
        return request;
    }

    /** As {@link #peek}, within the present list. Null also when that has become stale. */
    private @Nullable Request peekOn(long nowNs) {
        isStale |= waitsForSession && session.isReady();
        for (; !isStale && (head < unsent.size() || listNextCommand()); head++) {
            Request request = calls.find(unsent.getLong(head));
            if (request == null) {
                continue;
            }
            if ((request.kind() & takenKinds) == 0) {
                unsent.setLong(head, PROBE_MARK);
            } else if (request.deadlineNs() - nowNs <= 0) {
                calls.expire(request);
            } else if (calls.refuseIfLate(request)) {
                unsent.setLong(head, PROBE_MARK);
            } else if (mustSplit(request)) {
                // Head stays: what lies before it counts as sent.
                isStale = true;
                return null;
            } else if (isTooLong(request)) {
                calls.notAppended(request, Reason.TOO_LARGE);
            } else if (mayLeave(request)) {
                sequencer.onSending(request);
                return request;
            } else {
                unsent.setLong(head, PROBE_MARK);
            }
        }
        return null;
    }

    /** Lists a batch that had to wait for earlier ones, or that sending has gone back to. @return false when none may leave */
    private boolean listNextCommand() {
        Request request = (takenKinds & CallKinds.SUBMIT) == 0 ? null : sequencer.next(session);
        if (request == null) {
            return false;
        }
        if (!request.isUnsent()) {
            repeatIfHarmless(request);
        }
        list(request);
        return true;
    }

    /** Lists requests outside a chain that their throttle has held back, and now has room for. @return whether there are any */
    private boolean listHeld() {
        if (isStale || head < heldEnd) {
            return false;
        }
        for (Throttle throttle : calls.throttles) {
            for (long listed = 0; throttle != null && throttle.isLimiting() && listed < LISTED_CALLS; ) {
                Request request = throttle.next(listed);
                if (request == null) {
                    break;
                }
                if (!request.isListed && request.stage() != Stage.WAITING && !request.isChained()) {
                    list(request);
                    heldEnd = unsent.size();
                    listed += request.count();
                }
            }
        }
        return head < heldEnd;
    }

    private void listUnsent() {
        unsent.clear();
        head = 0;
        heldEnd = 0;
        waitsForProbe = false;
        isStale = false;
        waitsForSession = false;
        waitsForEarlier = false;
        listedAtEnded = calls.endedRequests();
        for (Request request = calls.first(); request != null; request = request.next) {
            if (request.isUnsent()) {
                request = mustSplit(request) ? calls.split(request) : request;
                request.isListed = false;
                if (!isHeld(request)) {
                    list(request);
                }
            }
        }
        for (Throttle throttle : calls.throttles) {
            if (throttle != null) {
                throttle.rewind();
            }
        }
    }

    private boolean isTooLong(Request request) {
        return request.length() > callLimit
                && request.count() == 1
                && request.state() == State.UNSENT
                && (request.kind() == CallKinds.SUBMIT || request.isRead());
    }

    /** Of a batch that is answered in part only the rest is asked for: all results together may be more than the leader can send. */
    private boolean mustSplit(Request request) {
        return request.count() > 1
                && (request.length() > batchLimit || request.state() == State.OVERSIZED || request.answered() > 0);
    }

    /** Commands wait while the session is opened, and get their numbers here. */
    private boolean mayLeave(Request request) {
        if (request.isSuspect() && mustProbeFirst()) {
            waitsForProbe = true;
            return false;
        }
        if (request.kind() != CallKinds.SUBMIT) {
            return true;
        }
        if (request.number() != 0 && !session.has(request.number())) {
            if (request.isInDoubt()) {
                calls.unknown(request, Reason.FORGOTTEN);
                return false;
            }
            if (request.isReserved()) {
                calls.notAppended(request, Objects.requireNonNullElse(session.refusal(), Reason.FORGOTTEN));
                return false;
            }
            sequencer.dropNumbers(request);
        }
        if (request.isCancelled() && !(request.isChained() && request.mayApply())) {
            calls.giveUp(request, Reason.STREAM_BROKEN, Reason.STREAM_BROKEN);
            return false;
        }
        if (!session.isReady()) {
            waitsForSession = true;
            return false;
        }
        Reason refusal = session.refusalOf(request);
        if (refusal != null) {
            calls.notAppended(request, refusal);
        }
        return refusal == null && admit(request);
    }

    /** A slow command silences one leader after another too. A leader that has answered a probe is past it, so it does not count against a read. */
    private boolean mustProbeFirst() {
        return isAfterSilence && (takenKinds & CallKinds.SUBMIT) != 0;
    }

    private boolean admit(Request request) {
        if (request.stage() == Stage.WAITING) {
            if (sequencer.next(session) != request) {
                return false;
            }
            sequencer.admit(request, session);
        }
        if (!request.isChained() && !sequencer.mayLeaveUnchained(request)) {
            waitsForEarlier = true;
            return false;
        }
        if (request.number() == 0 && session.isOpen()) {
            session.number(request);
        }
        return true;
    }

    /** A frame of replies came, and was found whole. A reply to nothing in flight is late or repeated, and ignored. */
    public void onReplies(RepliesDecoder replies, Listener listener) {
        for (ReplyDecoder reply = replies.reply(); reply.hasNext(); ) {
            reply.next();
            long token = reply.correlationId();
            Request request = calls.find(token);
            isAfterSilence &= reply.statusRaw() != ReplyStatus.APPLIED.value();
            boolean isUsed;
            if (reply.statusRaw() == ReplyStatus.RUNNING.value()) {
                isUsed = onRunning(reply, replies);
            } else if ((token & PROBE_MARK) == PROBE_MARK) {
                isUsed = reply.statusRaw() == ReplyStatus.APPLIED.value()
                        && onProbeAnswered(token, listener.firstEpoch());
            } else {
                isUsed = request != null
                        && request.isSentBefore(Long.MAX_VALUE)
                        && onReply(request, reply, replies, listener);
            }
            ignoredReplies += isUsed ? 0 : 1;
            reply.skipPayload();
        }
    }

    private boolean onRunning(ReplyDecoder reply, RepliesDecoder replies) {
        int offset = replies.limit() + ReplyDecoder.payloadHeaderLength();
        Request read = reply.payloadLength() == Long.BYTES
                ? calls.find(replies.buffer().getLong(offset, RepliesDecoder.BYTE_ORDER))
                : null;
        if (read == null || !read.isRead()) {
            return false;
        }
        read.onRunningLong();
        return true;
    }

    private boolean onReply(Request request, ReplyDecoder reply, RepliesDecoder replies, Listener listener) {
        int status = reply.statusRaw();
        int offset = replies.limit() + ReplyDecoder.payloadHeaderLength();
        int length = reply.payloadLength();
        if (status == ReplyStatus.APPLIED.value()
                && request.kind() == CallKinds.READ
                && reply.index() < request.leastIndex()) {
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
                onNotAppended(request, reason, reply.index(), isSlowStart, listener);
            } else {
                onUnknown(request, reason, listener);
            }
            return true;
        }
        listener.onApplied();
        listener.onResult(request, reply.index() + results.count() - 1, reply.term());
        return onApplied(request, results.at(reply.index(), reply.term(), reply.reason() != 0));
    }

    /** This node answers a request of its own process. */
    public void onApplied(long token, ResultBlock block) {
        Request request = calls.find(token);
        if (request != null) {
            onApplied(request, block);
        }
    }

    /** As {@link #onApplied(long, ResultBlock)}. */
    public void onNotAppended(long token, Reason reason) {
        Request request = calls.find(token);
        if (request != null && request.state() == State.LOCAL_READ && reason == Reason.DEADLINE) {
            calls.expire(request);
        } else if (request != null && request.state() == State.LOCAL_READ) {
            calls.notAppended(request, reason);
        } else if (request != null) {
            onNotAppended(request, reason, 0, false, NO_LISTENER);
        }
    }

    /** As {@link #onNotAppended(long, Reason)}, where only the slow start holds the request back (Rule 89). */
    public void onSlowStart(long token) {
        Request request = calls.find(token);
        if (request != null) {
            onNotAppended(request, Reason.BUSY, 0, true, NO_LISTENER);
        }
    }

    /** As {@link #onApplied(long, ResultBlock)}. */
    public void onUnknown(long token, Reason reason) {
        Request request = calls.find(token);
        if (request != null && request.state() == State.LOCAL_READ) {
            calls.unknown(request, reason);
        } else if (request != null) {
            onUnknown(request, reason, NO_LISTENER);
        }
    }

    /** Handles the refusals that concern the order, and passes the others on. {@code expected}: as for {@link Sequencer#onGap}. */
    private void onNotAppended(Request request, Reason reason, long expected, boolean isSlowStart, Listener listener) {
        boolean isAdmitted = request.stage() == Stage.ADMITTED;
        if (reason == Reason.BUSY && request.number() != 0) {
            session.onBusy();
        } else if (reason == Reason.SUPERSEDED) {
            request.markSuperseded();
        }
        if (request.isVoid() && reason != Reason.DISK_FULL && !OwnSession.isDenial(reason)) {
            sendAgain(request);
        } else if (!request.isChained() && reason == Reason.BUSY && request.throttle != null) {
            holdBack(request, request.throttle, isSlowStart);
        } else if (!request.isChained()) {
            onRefused(request, reason, listener);
        } else if (reason == Reason.OUT_OF_ORDER) {
            if (!request.followsPredecessor() && request.answered() == 0) {
                sequencer.voidFrom(request);
            } else if (isAdmitted) {
                sequencer.onGap(request, expected);
            }
            sendAgain(request);
        } else if (reason == Reason.BUSY) {
            calls.onSignOfLife();
            if (isAdmitted) {
                sequencer.onBusy(request, isSlowStart);
            }
            sendAgain(request);
            calls.onDeferred(request);
        } else if (reason == Reason.TOO_LARGE && request.count() == 1) {
            // Even in doubt: retries would hold up all later commands.
            calls.notAppended(request, reason);
        } else {
            if (reason == Reason.TOO_LARGE && isAdmitted) {
                sequencer.onRefused(request);
            }
            sequencer.rewind(request);
            onRefused(request, reason, listener);
        }
    }

    /** A request outside a chain has found a node busy, and waits for room. */
    private void holdBack(Request request, Throttle throttle, boolean isSlowStart) {
        // Later requests that are listed must wait too.
        isStale |= !throttle.hasWindow() || (request.state() != State.HERE && head < unsent.size());
        calls.retry(request, false);
        calls.onSignOfLife();
        throttle.onBusy(request);
        if (isSlowStart) {
            throttle.onSlowStart();
        }
        throttle.rewind();
    }

    /** An entry that another leader replaced is no reason to give up commands of a session. Neither is a refusal, once they may be applied. */
    private void onRefused(Request request, Reason reason, Listener listener) {
        boolean isOnce = request.number() != 0;
        boolean isElsewhere = reason == Reason.NO_LEADER || reason == Reason.NOT_LEADER || reason == Reason.CLOSED;
        if (!isOnce && request.answered() > 0) {
            calls.unknown(request, Reason.LEADER_LOST);
        } else if ((OwnSession.isDenial(reason) || reason == Reason.DISK_FULL) && request.isInDoubt()) {
            calls.unknown(request, reason);
        } else if (request.isReserved() && reason == Reason.DEADLINE) {
            // A lookup has settled its id. Retries would hold up all later commands.
            calls.notAppended(request, reason);
        } else if (reason == Reason.TOO_LARGE && request.count() > 1) {
            sendAgain(request);
            request.onTooLarge();
        } else if (isOnce && reason == Reason.FORGOTTEN) {
            session.onForgotten(request.number());
            sendAgain(request);
        } else if (isElsewhere || (isOnce && (reason == Reason.SUPERSEDED || request.isInDoubt()))) {
            sendAgain(request);
            listener.onRefused(reason);
        } else {
            calls.notAppended(request, reason);
        }
    }

    private void onUnknown(Request request, Reason reason, Listener listener) {
        if (request.isRead() && reason == Reason.BUSY && request.throttle != null) {
            // The link has no room for its result.
            holdBack(request, request.throttle, false);
        } else if (request.isRead()
                || request.kind() == CallKinds.LOOKUP
                || request.number() != 0
                || request.isVoid()) {
            repeatIfHarmless(request);
            listener.onRefused(Reason.NOT_LEADER);
        } else {
            calls.unknown(request, reason);
        }
    }

    private void sendAgain(Request request) {
        sendAgain(request, false);
    }

    private void sendAgain(Request request, boolean mayHaveApplied) {
        calls.retry(request, mayHaveApplied);
        // A batch that waits is listed when its turn comes.
        isStale |= request.stage() != Stage.WAITING;
    }

    /** Reading again changes nothing, and commands of a session nothing more. @return false for a request that might take effect twice */
    private boolean repeatIfHarmless(Request request) {
        if (request.isVoid()) {
            sendAgain(request);
            return true;
        }
        boolean isRead = request.isRead()
                || request.kind() == CallKinds.LOOKUP
                || (request.kind() == CallKinds.CLUSTER
                        && ClusterCalls.asksForMembers(request.buffer(), request.offset(), request.length()));
        if (!isRead && request.number() == 0) {
            return false;
        }
        sendAgain(request, !isRead);
        return true;
    }

    /** Sends a request once more under the same token, by which the same leader recognizes it. */
    private void retransmit(Request request) {
        request.onRepeat();
        isStale = true;
    }

    /** Whether a request of this process is pending. */
    public boolean isPending(long token) {
        return calls.find(token) != null;
    }

    /** Whether a request is pending, and takes effect once however often it is sent. */
    public boolean isIdempotent(long token) {
        Request request = calls.find(token);
        return request != null && request.number() != 0;
    }

    /** @return false when the results are not the next that the request waits for: a block before them was lost, and is asked for again */
    private boolean onApplied(Request request, ResultBlock block) {
        boolean isNext = block.isContinuation()
                ? request.answered() > 0 && block.index() == request.nextIndex()
                : request.answered() == 0;
        if (!isNext || block.count() == 0 || block.count() > request.unanswered()) {
            return false;
        }
        if (request.number() != 0) {
            session.onCommandApplied();
        }
        calls.applied(request, block);
        return true;
    }

    /** Whether any node owes a reply. */
    public boolean hasSent() {
        return hasSentBefore(Long.MAX_VALUE, true);
    }

    private boolean hasSentBefore(long epoch, boolean evenRepeated) {
        for (Request request = calls.first(); request != null; request = request.next) {
            if (request.isSentBefore(epoch) && (evenRepeated || request.state() != State.REPEATING)) {
                return true;
            }
        }
        return false;
    }

    /** For losses, which are rare. The action may end the request that it is given. */
    private void forEachSentBefore(long epoch, Consumer<Request> action) {
        for (Request request = calls.first(); request != null; ) {
            Request next = request.next;
            if (request.isSentBefore(epoch)) {
                action.accept(request);
            }
            request = next;
        }
    }

    /**
     * The cluster goes on from another log, which may apply entries that the lost one had replaced or refused. The session cannot recognize or
     * settle a command that has lost its number since, so both are given up.
     */
    public void onRecovery() {
        loseSentBefore(Long.MAX_VALUE);
        boolean isAnyGivenUp = false;
        for (Request request = calls.first(); request != null; ) {
            Request next = request.next;
            request.doubtIfSuperseded();
            if (request.hasVoidEntries()) {
                isAnyGivenUp = true;
                calls.unknown(request, Reason.FORGOTTEN);
            }
            request = next;
        }
        if (isAnyGivenUp) {
            session.onRecovered(false);
        }
    }

    /** Requests go to another node from now on, so what was measured on the way to the last one holds no longer. */
    public void onOtherNode() {
        for (Throttle throttle : calls.throttles) {
            if (throttle != null) {
                throttle.onOtherNode();
            }
        }
    }

    /** As {@link #loseSentBefore}, because the node has fallen silent. A read may be the cause, and must not stall member after member. */
    public void onSilence(long epoch) {
        isAfterSilence = true;
        int ended = calls.endedRequests();
        forEachSentBefore(epoch, request -> {
            if (request.isRead() && request.onSilence() > 1) {
                calls.notAppended(request, Reason.NODES_STALLED);
            }
        });
        if (ended != calls.endedRequests()) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "two nodes in turn fell silent while they had the same queries, so these are not sent to a third,"
                            + " and end with NODES_STALLED. One of them may take longer than the election timeout"
                            + " (docs/develop/calls.md#slow-queries)");
        }
        loseSentBefore(epoch);
    }

    /** What was sent in an earlier epoch is not answered any more. It is sent again where that is harmless, and else ends as unknown. */
    public void loseSentBefore(long epoch) {
        isProbeUrgent = true;
        forEachSentBefore(epoch, request -> {
            if (request.isRunningLong()) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "a node was lost while it ran a query that took much time or memory, so that query is not sent"
                                + " to another, and ends with NODES_STALLED (docs/develop/calls.md#slow-queries)");
                calls.notAppended(request, Reason.NODES_STALLED);
            } else if (!repeatIfHarmless(request)) {
                calls.unknown(request, Reason.LEADER_LOST);
            }
        });
    }

    /** What was sent in an earlier epoch may have been lost on its way, or be answered yet: what may be sent twice is sent again. */
    public void repeatSentBefore(long epoch) {
        forEachSentBefore(epoch, this::repeatIfHarmless);
    }

    /** Another leader would not recognize the changes and transfers that wait to be sent once more: they count as sent in that epoch. */
    public void cancelRetransmissions(long epoch) {
        for (Request request = calls.first(); request != null; request = request.next) {
            if (request.state() == State.REPEATING && request.kind() == CallKinds.CLUSTER) {
                request.onRepetitionCancelled(epoch);
                isStale = true;
            }
        }
    }

    /** Whether it is time for {@link #probe}. */
    public boolean isProbeDue(long nowNs, long electionTimeoutNs) {
        return probedEpoch == 0 || (waitsForProbe && isProbeUrgent) || nowNs - probedAtNs >= electionTimeoutNs / 2;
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
        if (waitsForProbe || hasSentBefore(covered, false)) {
            isProbeUrgent &= !waitsForProbe;
            frame.sendProbe(sink, nodeId, covered << Integer.SIZE | PROBE_MARK, process);
        }
    }

    /** A change or a transfer may still be in progress, so it is retransmitted. @return false when no such probe was sent */
    private boolean onProbeAnswered(long correlationId, long firstEpoch) {
        // Only the lower half of the epoch travels.
        int age = (int) probedEpoch - (int) (correlationId >>> Integer.SIZE);
        if (firstEpoch == 0 || age <= 0 || age >= probedEpoch) {
            return false;
        }
        forEachSentBefore(probedEpoch - age, request -> {
            if (request.isSentBefore(firstEpoch) || repeatIfHarmless(request)) {
                return;
            }
            if (request.kind() == CallKinds.CLUSTER) {
                retransmit(request);
            } else {
                calls.unknown(request, Reason.LEADER_LOST);
            }
        });
        return true;
    }

    /** Between turns: gives up memory that is not in use, also that of the pending calls. */
    public void releaseBuffers() {
        calls.releaseBuffers();
        frame.releaseBuffers();
        results.clear();
        if (unsent.isEmpty() && unsent.capacity() > LongArrayList.INITIAL_CAPACITY) {
            unsent = new LongArrayList();
        }
    }

    /** Replies that answered nothing in flight. */
    public long ignoredReplies() {
        return ignoredReplies;
    }
}
