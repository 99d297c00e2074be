package io.balsa.internal.request;

import io.balsa.codec.MessagesEncoder;
import io.balsa.codec.MessagesEncoder.MessageEncoder;
import io.balsa.internal.client.SessionMessage;
import io.balsa.internal.platform.BufferPool;
import io.balsa.internal.wire.Envelope;
import io.balsa.spi.Transport;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Sends stored messages to clients, as far as their links have room. A frame has consecutive messages of one term, or none: then it reports a
 * gap, a count or the end of the session. Loop thread.
 */
final class MessageFrames {
    /** The later fields give way to a long message. */
    private static final int SHORT_BLOCK_LENGTH = MessagesEncoder.lastTermEncodingOffset();

    private static final int GROUP_OFFSET = Envelope.LENGTH + MessagesEncoder.BLOCK_LENGTH;
    private static final int SPARED_LENGTH = MessagesEncoder.BLOCK_LENGTH - SHORT_BLOCK_LENGTH;
    private static final int FRAME_OVERHEAD = GROUP_OFFSET + MessageEncoder.HEADER_SIZE;
    private static final int MESSAGE_OVERHEAD = MessageEncoder.sbeBlockLength() + MessageEncoder.payloadHeaderLength();

    private final UnsafeBuffer frame = BufferPool.emptyBuffer();
    private final MessagesEncoder messages = new MessagesEncoder();
    private final LoopContext context;
    private final Transport transport;

    /** In all. */
    long framesSent;

    MessageFrames(LoopContext context) {
        this.context = context;
        this.transport = context.transport();
    }

    /**
     * @param newest the number of the session's last message
     * @param appliedIndex up to which that is the last; 0 if the client is not to rely on that
     * @return whether nothing is left
     */
    boolean send(RemoteSubscriber to, long newest, long appliedIndex) {
        while (to.sent < newest) {
            // Results and welcomes share the link, and must find room.
            long room = transport.bulkRoom(to.clientLink);
            if (room <= 0 || !sendNext(to, newest, appliedIndex, room)) {
                return false;
            }
            to.isReportDue = false;
        }
        to.isReportDue = to.isReportDue && !report(to, to.sent, newest, appliedIndex);
        return !to.isReportDue;
    }

    private boolean sendNext(RemoteSubscriber to, long newest, long appliedIndex, long room) {
        SessionMessage first = to.after(to.sent, newest);
        long missed = first == null ? newest : first.number() - (fitsFrame(first) ? 1 : 0);
        if (first != null && missed == to.sent) {
            return sendFrom(first, to, newest, appliedIndex, Math.min(room, Envelope.USUAL_FRAME_LENGTH));
        }
        boolean isSent = report(to, to.sent, missed, missed == newest ? appliedIndex : 0);
        if (isSent) {
            to.onGapSent(missed);
        }
        return isSent;
    }

    private boolean fitsFrame(SessionMessage message) {
        return FRAME_OVERHEAD - SPARED_LENGTH + MESSAGE_OVERHEAD + message.length() <= transport.maxFrameLength();
    }

    private boolean sendFrom(SessionMessage first, RemoteSubscriber to, long newest, long appliedIndex, long room) {
        int usualLength = (int) Math.min(room, transport.maxFrameLength());
        long term = to.store.foundTerm();
        MessageEncoder group =
                begin(FRAME_OVERHEAD + MESSAGE_OVERHEAD + first.length()).messageCount(MessageEncoder.countMaxValue());
        long last = to.sent;
        long bytes = 0;
        SessionMessage next = first;
        do {
            last = next.number();
            bytes += Subscriber.costOf(next);
            context.pool().grow(frame, messages.limit() + MESSAGE_OVERHEAD + next.length(), messages.limit());
            group.next().number(last).index(next.index()).putPayload(next.buffer(), next.offset(), next.length());
            next = to.after(last, newest);
        } while (next != null
                && next.number() == last + 1
                && to.store.foundTerm() == term
                && messages.limit() + MESSAGE_OVERHEAD + next.length() <= usualLength);
        group.resetCountToIndex();
        messages.lastTerm(term);
        boolean isSent = end(to, to.sent, last, last == newest ? appliedIndex : 0);
        if (isSent) {
            to.onSent(last, bytes);
        }
        return isSent;
    }

    /** A frame without messages. The arguments are its fields. @return whether the link has taken it */
    boolean report(RemoteSubscriber to, long previous, long newest, long appliedIndex) {
        begin(FRAME_OVERHEAD).lastTerm(0).messageCount(0);
        return end(to, previous, newest, appliedIndex);
    }

    private MessagesEncoder begin(int length) {
        context.pool().grow(frame, length, 0);
        return messages.wrap(frame, Envelope.LENGTH);
    }

    private boolean end(RemoteSubscriber to, long previous, long newest, long appliedIndex) {
        messages.session(to.session)
                .newest(newest)
                .appliedIndex(appliedIndex)
                .previous(previous)
                .round(to.round);
        int length = messages.limit();
        int spared = length > transport.maxFrameLength() ? SPARED_LENGTH : 0;
        if (spared > 0) {
            frame.putBytes(GROUP_OFFSET - spared, frame, GROUP_OFFSET, length - GROUP_OFFSET);
        }
        context.raft().envelope().write(frame, 0, MessagesEncoder.TEMPLATE_ID, MessagesEncoder.BLOCK_LENGTH - spared);
        boolean isSent = transport.reply(to.clientLink, frame, 0, length - spared);
        framesSent += isSent ? 1 : 0;
        return isSent;
    }

    void releaseBuffers() {
        context.pool().release(frame);
    }
}
