package io.balsa.internal.request;

import io.balsa.api.Reason;
import io.balsa.codec.MessageHeaderEncoder;
import io.balsa.codec.RepliesDecoder;
import io.balsa.codec.RepliesDecoder.ReplyDecoder;
import io.balsa.codec.RepliesEncoder;
import io.balsa.codec.RepliesEncoder.ReplyEncoder;
import io.balsa.codec.ReplyStatus;
import io.balsa.internal.statemachine.Service;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.ResultBlock;
import io.balsa.node.Counter;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.LongArrayList;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the replies of one turn to one client or member, several in a frame. When the receiver is too slow even for the channel's queue,
 * results are dropped and only the requests are remembered. They are reported as lost once there is room, so that the receiver retries and
 * does not wait for its timeout. Loop thread.
 */
public final class ReplyBatch {
    private static final int FRAME_OVERHEAD = Envelope.LENGTH + RepliesEncoder.BLOCK_LENGTH + ReplyEncoder.HEADER_SIZE;
    private static final int REPLY_OVERHEAD = ReplyEncoder.sbeBlockLength() + ReplyEncoder.payloadHeaderLength();
    private static final int MAX_REPLIES = ReplyEncoder.countMaxValue();

    /** So many dropped replies are remembered however scarce memory is. */
    private static final int MIN_LOST = 1024;

    private static final UnsafeBuffer NOTHING = new UnsafeBuffer(0, 0);

    private ExpandableArrayBuffer frame = new ExpandableArrayBuffer(0);
    private final RepliesEncoder replies = new RepliesEncoder();
    private final ResultBlock rest = new ResultBlock();
    private final ResultBlock part = new ResultBlock();
    private final LoopContext context;
    private final @Nullable Service service;
    final ReplyChannel channel;

    /** Correlation ids of the dropped replies. */
    private final LongArrayList lost = new LongArrayList();
    /** Status and reason that each of them gets instead. */
    private final LongArrayList verdicts = new LongArrayList();

    private ReplyEncoder reply = replies.wrap(frame, Envelope.LENGTH).replyCount(0);
    private int count;

    /** The highest index of a result in the frame. */
    private long lastIndex;

    private boolean isListed;
    private boolean isClosed;

    /** @param service null unless a remote client gets results, and must know their terms (Rule 82) */
    ReplyBatch(LoopContext context, @Nullable Service service, int kind, long source) {
        this.service = service;
        this.context = context;
        this.channel = new ReplyChannel(
                context, kind, source, context.limits().backlogs().maxReplyBacklogBytes());
    }

    /** Least bytes of a frame that holds one reply with a payload of that length. */
    public static int frameLength(int payloadLength) {
        return FRAME_OVERHEAD + REPLY_OVERHEAD + payloadLength - RepliesEncoder.lastTermEncodingLength();
    }

    /** One reply for all of these results, or several where they are longer than a usual frame. */
    void applied(long correlationId, ResultBlock results) {
        rest.firstOf(results, Integer.MAX_VALUE, Integer.MAX_VALUE);
        for (; rest.count() > 0; rest.skip(part.count())) {
            part.firstOf(rest, Integer.MAX_VALUE, channel.usualFrameLength() - FRAME_OVERHEAD - REPLY_OVERHEAD);
            begin(correlationId, part.length())
                    .index(part.index())
                    .term(part.term())
                    .status(part.count() == 1 ? ReplyStatus.APPLIED : ReplyStatus.RESULTS)
                    .reason((short) (part.isContinuation() ? 1 : 0))
                    .putPayload(part.buffer(), part.offset(), part.length());
            lastIndex = Math.max(lastIndex, part.index());
        }
        if (frame.capacity() > ClientMemory.SMALL_BUFFER && !channel.mayKeepEncoder(frame.capacity())) {
            seal();
            frame = new ExpandableArrayBuffer(0);
            reply = replies.wrap(frame, Envelope.LENGTH).replyCount(0);
        }
    }

    /** Tells the caller of a read that it is running, and takes much time or memory. */
    void running(long correlationId) {
        UnsafeBuffer id = new UnsafeBuffer(new byte[Long.BYTES]);
        id.putLong(0, correlationId, RepliesEncoder.BYTE_ORDER);
        begin(-1, Long.BYTES)
                .index(0)
                .term(0)
                .status(ReplyStatus.RUNNING)
                .reason((short) 0)
                .putPayload(id, 0, Long.BYTES);
    }

    /** Tells the receiver how long calls wait for the state machine, unless that is 0. It would otherwise blame its link (Rule 90). */
    void queued(long waitNs) {
        if (waitNs > 0) {
            begin(-1, 0)
                    .index(waitNs)
                    .term(0)
                    .status(ReplyStatus.QUEUED)
                    .reason((short) 0)
                    .putPayload(NOTHING, 0, 0);
        }
    }

    void outOfOrder(long correlationId, long expectedNumber) {
        refuse(correlationId, ReplyStatus.NOT_APPENDED, Reason.OUT_OF_ORDER);
        reply.index(expectedNumber);
    }

    /** @param stalledNs with {@link Reason#BUSY}, the {@link Standstill} of the request's queue; else 0 */
    void putOff(long correlationId, Reason reason, long stalledNs, boolean isSlowStart) {
        refuse(correlationId, isSlowStart ? ReplyStatus.SLOW_START : ReplyStatus.NOT_APPENDED, reason);
        reply.index(stalledNs);
    }

    void unknown(long correlationId, Reason reason) {
        refuse(correlationId, ReplyStatus.UNKNOWN, reason);
    }

    /** Whether it is in a list of batches with something to send; kept for the owner of that list. */
    boolean isListed() {
        return isListed;
    }

    void listed(boolean listed) {
        isListed = listed;
    }

    /** Whether results go on their way, or into the queue. */
    boolean takesResults() {
        return lost.isEmpty();
    }

    /** Nothing will be sent any more: returns what it borrowed. */
    void close() {
        isClosed = true;
        channel.discard();
    }

    /** Sends what there is, as far as the link takes it. @return whether nothing is left to send */
    boolean flush() {
        if (isClosed) {
            return true;
        }
        if (!channel.flush()) {
            return false;
        }
        seal();
        reportLost();
        return channel.isEmpty() && lost.isEmpty();
    }

    /** Only once the queue is empty, so that the replies to the retries find room. */
    private void reportLost() {
        int perFrame = Math.clamp((channel.usualFrameLength() - FRAME_OVERHEAD) / REPLY_OVERHEAD, 1, MAX_REPLIES);
        boolean isSent = true;
        while (isSent && channel.isEmpty() && !lost.isEmpty()) {
            for (int i = 0; i < perFrame && !lost.isEmpty(); i++) {
                int last = lost.size() - 1;
                long verdict = verdicts.fastUnorderedRemove(last);
                refuse(
                        lost.fastUnorderedRemove(last),
                        ReplyStatus.get((short) (verdict >>> Integer.SIZE)),
                        Reason.of((int) verdict));
            }
            isSent = seal();
            if (lost.isEmpty()) {
                lost.trimToSize();
                verdicts.trimToSize();
                channel.countLost(0);
            }
        }
    }

    private void refuse(long correlationId, ReplyStatus status, Reason reason) {
        begin(correlationId, 0)
                .index(0)
                .term(0)
                .status(status)
                .reason((short) reason.code())
                .putPayload(NOTHING, 0, 0);
    }

    private ReplyEncoder begin(long correlationId, int payloadLength) {
        boolean isFull = replies.limit() + REPLY_OVERHEAD + payloadLength > channel.usualFrameLength();
        if (count > 0 && (isFull || count == MAX_REPLIES)) {
            seal();
        }
        if (count == 0) {
            reply = replies.wrap(frame, Envelope.LENGTH).replyCount(MAX_REPLIES);
        }
        count++;
        return reply.next().correlationId(correlationId);
    }

    /** @return whether nothing was lost */
    private boolean seal() {
        if (count == 0) {
            return true;
        }
        count = 0;
        reply.resetCountToIndex();
        replies.leaderId(context.leaderId()).lastTerm(lastTerm());
        lastIndex = 0;
        int blockLength = replies.limit() > channel.maxFrameLength() ? dropLastTerm() : RepliesEncoder.BLOCK_LENGTH;
        channel.envelope(frame, RepliesEncoder.TEMPLATE_ID, blockLength);
        // A result from before the limits were lowered may be longer than any frame.
        if (replies.limit() > channel.maxFrameLength()) {
            context.counters().add(Counter.REPLIES_DROPPED, 1);
            return false;
        }
        if (!channel.send(frame, replies.limit())) {
            context.counters().add(Counter.REPLIES_DROPPED, rememberLost(blockLength));
            return false;
        }
        return true;
    }

    /** A log that is being repaired may lack the entries that the state reflects. */
    private long lastTerm() {
        long term = OwnHistory.termOf(context.raft(), lastIndex);
        return term == 0 && lastIndex > 0 && service != null ? service.forks().term() : term;
    }

    /** Limits that fit exactly in earlier releases leave no room for that field beside the longest result. @return the new length of the block */
    private int dropLastTerm() {
        int group = Envelope.LENGTH + RepliesEncoder.BLOCK_LENGTH;
        int saved = RepliesEncoder.lastTermEncodingLength();
        frame.putBytes(group - saved, frame.byteArray(), group, replies.limit() - group);
        replies.limit(replies.limit() - saved);
        return RepliesEncoder.lastTermEncodingOffset();
    }

    /** Remembers the requests of the frame, as many as one receiver can have open. @return how many replies the frame held */
    private int rememberLost(int blockLength) {
        RepliesDecoder dropped =
                new RepliesDecoder().wrap(frame, Envelope.LENGTH, blockLength, MessageHeaderEncoder.SCHEMA_VERSION);
        int held = 0;
        for (ReplyDecoder each = dropped.reply(); each.hasNext(); ) {
            boolean isAnswer = each.next().status() != ReplyStatus.QUEUED;
            held += isAnswer ? 1 : 0;
            if (isAnswer && mayRememberAnother()) {
                boolean isResult = each.status() == ReplyStatus.APPLIED || each.status() == ReplyStatus.RESULTS;
                long status = isResult ? ReplyStatus.UNKNOWN.value() : each.statusRaw();
                lost.addLong(each.correlationId());
                verdicts.addLong(status << Integer.SIZE | (isResult ? Reason.LEADER_LOST.code() : each.reason()));
            }
            each.skipPayload();
        }
        channel.countLost(lostBytes());
        return held;
    }

    /** A request that is not remembered waits for its timeout. */
    private boolean mayRememberAnother() {
        return lost.size() < context.limits().maxPendingCalls()
                && (lost.size() < Math.max(MIN_LOST, lost.capacity()) || channel.mayGrowTo(lostBytes()));
    }

    private long lostBytes() {
        return lost.isEmpty() ? 0 : 2L * Long.BYTES * lost.capacity();
    }
}
