package io.balsa.internal.request;

import io.balsa.api.Reason;
import io.balsa.codec.RepliesEncoder;
import io.balsa.codec.RepliesEncoder.ReplyEncoder;
import io.balsa.codec.ReplyStatus;
import io.balsa.config.LimitsConfig;
import io.balsa.internal.peer.NodeLink;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.ResultBlock;
import io.balsa.node.Counter;
import io.balsa.node.LoopCounters;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * What one destination is told in one turn: replies travel together, in frames of the usual length. Frames that the link
 * has no room for wait in a bounded queue. Of replies beyond that, the receiver is told as soon as there is room that they are lost: it
 * asks again where that is harmless. Loop thread.
 */
public final class ReplyBatch {
    private static final int FRAME_OVERHEAD = Envelope.LENGTH + RepliesEncoder.BLOCK_LENGTH + ReplyEncoder.HEADER_SIZE;
    private static final int REPLY_OVERHEAD = ReplyEncoder.sbeBlockLength() + ReplyEncoder.payloadHeaderLength();
    private static final int MAX_REPLIES = ReplyEncoder.countMaxValue();
    private static final UnsafeBuffer NOTHING = new UnsafeBuffer(0, 0);

    private final ExpandableArrayBuffer frame = new ExpandableArrayBuffer(1024);
    private final RepliesEncoder replies = new RepliesEncoder();
    private final ResultBlock rest = new ResultBlock();
    private final ResultBlock part = new ResultBlock();
    private final NodeLink link;
    private final LoopCounters counters;
    private final FrameQueue queue;
    private final LostReplies lost;
    private final int usualFrameLength;
    private ReplyEncoder reply = replies.wrap(frame, Envelope.LENGTH).replyCount(0);
    private int count;
    private boolean isListed;
    private boolean isClosed;

    ReplyBatch(NodeLink link, LoopCounters counters, LimitsConfig limits) {
        int maxBacklogBytes = limits.backlogs().maxReplyBacklogBytes();
        this.lost = new LostReplies(limits.maxPendingCalls());
        this.link = link;
        this.counters = counters;
        this.queue = new FrameQueue(link, maxBacklogBytes);
        // So that a frame that the link has no room for has room in the backlog.
        this.usualFrameLength =
                Math.min(Envelope.USUAL_FRAME_LENGTH, Math.min(link.maxFrameLength(), maxBacklogBytes / 2));
    }

    /** Bytes of a frame that holds one reply with a payload of that length. */
    public static int frameLength(int payloadLength) {
        return FRAME_OVERHEAD + REPLY_OVERHEAD + payloadLength;
    }

    /** One reply for all of these results, or several where they are longer than a usual frame. */
    void applied(long correlationId, ResultBlock results) {
        rest.firstOf(results, Integer.MAX_VALUE, Integer.MAX_VALUE);
        for (; rest.count() > 0; rest.skip(part.count())) {
            part.firstOf(rest, Integer.MAX_VALUE, usualFrameLength - frameLength(0));
            begin(correlationId, part.length())
                    .index(part.index())
                    .term(part.term())
                    .status(part.count() == 1 ? ReplyStatus.APPLIED : ReplyStatus.RESULTS)
                    .reason((short) (part.isContinuation() ? 1 : 0))
                    .putPayload(part.buffer(), part.offset(), part.length());
        }
    }

    void notAppended(long correlationId, Reason reason) {
        refuse(correlationId, ReplyStatus.NOT_APPENDED, reason);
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

    /** The link is gone: nothing will be sent any more. */
    void close() {
        isClosed = true;
    }

    /** Sends what there is, as far as the link takes it. @return whether nothing is left to send */
    boolean flush() {
        if (isClosed) {
            return true;
        }
        if (!queue.flush()) {
            return false;
        }
        seal();
        tellLost();
        return queue.isEmpty() && lost.isEmpty();
    }

    /** Behind everything that waits, so that what is asked again finds room. */
    private void tellLost() {
        int perFrame = Math.clamp((usualFrameLength - FRAME_OVERHEAD) / REPLY_OVERHEAD, 1, MAX_REPLIES);
        boolean isTold = true;
        while (isTold && queue.isEmpty() && !lost.isEmpty()) {
            for (int i = 0; i < perFrame && !lost.isEmpty(); i++) {
                lost.tellLast(this);
            }
            isTold = seal();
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
        boolean isFull = replies.limit() + REPLY_OVERHEAD + payloadLength > usualFrameLength;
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
        replies.leaderId(link.leaderId());
        link.envelope(frame, RepliesEncoder.TEMPLATE_ID, RepliesEncoder.BLOCK_LENGTH);
        // A result from before the limits were lowered may be longer than any frame.
        if (replies.limit() > link.maxFrameLength()) {
            counters.add(Counter.REPLIES_DROPPED, 1);
            return false;
        }
        if (!queue.send(frame, replies.limit())) {
            counters.add(Counter.REPLIES_DROPPED, lost.add(frame));
            return false;
        }
        return true;
    }
}
