package io.balsa.internal.request;

import io.balsa.codec.MessagesEncoder;
import io.balsa.codec.MessagesEncoder.MessageEncoder;
import io.balsa.internal.client.SessionMessage;
import io.balsa.internal.wire.Envelope;
import java.util.function.BooleanSupplier;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Messages to the session of one client: those of a turn travel together. What its link has no room for waits, up to a limit; what is lost
 * beyond that the client finds out by the numbers of later ones, or by its next hello. Loop thread.
 */
final class MessageBatch {
    /** Without {@code lastTerm}, which gives way to a long message. */
    private static final int FRAME_OVERHEAD =
            Envelope.LENGTH + MessagesEncoder.lastTermEncodingOffset() + MessageEncoder.HEADER_SIZE;

    private static final int MESSAGE_OVERHEAD = MessageEncoder.sbeBlockLength() + MessageEncoder.payloadHeaderLength();
    private static final int MAX_MESSAGES = MessageEncoder.countMaxValue();

    final long session;
    final long clientLink;
    /** That of another principal which names the same session. */
    @Nullable
    MessageBatch other;

    /** Whether it was given the earlier messages that this node keeps. */
    boolean isCaughtUp;

    /** Whether the client merges messages with its results. */
    boolean isOrdered;

    private ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
    private final MessagesEncoder messages = new MessagesEncoder();

    private final ReplyChannel channel;

    private MessageEncoder message;
    private long newest;
    private long appliedIndex;
    private long lastTerm;
    private long heard;
    private int count;
    private boolean isDue;
    private boolean isListed;

    MessageBatch(long session, long clientLink, LoopContext context, int queueBytes) {
        this.session = session;
        this.clientLink = clientLink;
        this.channel = new ReplyChannel(context, Requester.CLIENT, clientLink, queueBytes);
        this.message = messages.wrap(frame, Envelope.LENGTH).messageCount(0);
    }

    void holdWhile(BooleanSupplier condition) {
        channel.isHeld = condition;
    }

    /** The client heard of the messages up to that number, perhaps from another node. */
    void heard(long number) {
        heard = number;
    }

    long heard() {
        return heard;
    }

    /** The client is to know how many messages there are, or that the session ended. */
    void tell(long sent) {
        newest = sent;
        isDue = true;
    }

    /** The client learns how many messages there were, and so of a gap, in a frame before the one that ends its session. */
    void tellLast(long sent) {
        if (sent > heard) {
            tell(sent);
            seal();
            heard = sent;
        }
    }

    /** The log up to that index has sent so many messages. */
    void completeUpTo(long sent, long index) {
        tell(sent);
        appliedIndex = index;
    }

    /**
     * @param term of its entry
     * @return whether the client is to hear of it
     */
    boolean add(SessionMessage next, long term) {
        if (next.number() <= heard) {
            return false;
        }
        // Of one that no frame takes the client is told the number alone, and so that it missed the message.
        if (FRAME_OVERHEAD + MESSAGE_OVERHEAD + next.length() <= channel.maxFrameLength()) {
            append(next);
            lastTerm = term;
        }
        newest = next.number();
        isDue = true;
        return true;
    }

    private void append(SessionMessage next) {
        boolean isFull = messages.limit() + MESSAGE_OVERHEAD + next.length() > channel.usualFrameLength();
        if (count > 0 && (isFull || count == MAX_MESSAGES)) {
            seal();
        }
        if (count == 0) {
            message = messages.wrap(frame, Envelope.LENGTH).messageCount(MAX_MESSAGES);
        }
        count++;
        message.next()
                .number(next.number())
                .index(next.index())
                .putPayload(next.buffer(), next.offset(), next.length());
    }

    /** Whether it is in a list of batches with something to send; kept for the owner of that list. */
    boolean isListed() {
        return isListed;
    }

    void listed(boolean listed) {
        isListed = listed;
    }

    /** Sends what there is, as far as the link takes it. @return whether nothing is left to send */
    boolean flush() {
        if (!channel.flush()) {
            return false;
        }
        if (isDue) {
            seal();
        }
        return channel.isEmpty();
    }

    /** Its link is gone. */
    void close() {
        channel.discard();
    }

    /** Gives up memory that has grown, when it has nothing to send. */
    void releaseBuffers() {
        channel.releaseBuffers();
        if (count == 0 && frame.capacity() > ExpandableArrayBuffer.INITIAL_CAPACITY) {
            frame = new ExpandableArrayBuffer();
            message = messages.wrap(frame, Envelope.LENGTH).messageCount(0);
        }
    }

    private void seal() {
        if (count == 0) {
            message = messages.wrap(frame, Envelope.LENGTH).messageCount(0);
        } else {
            message.resetCountToIndex();
        }
        count = 0;
        isDue = false;
        messages.session(session).newest(newest).appliedIndex(appliedIndex).lastTerm(lastTerm);
        int blockLength = messages.limit() > channel.maxFrameLength() ? dropLastTerm() : MessagesEncoder.BLOCK_LENGTH;
        channel.envelope(frame, MessagesEncoder.TEMPLATE_ID, blockLength);
        channel.send(frame, messages.limit());
    }

    /** A message that fitted exactly in earlier releases leaves no room for that field. Returns the new length of the block. */
    private int dropLastTerm() {
        int group = Envelope.LENGTH + MessagesEncoder.BLOCK_LENGTH;
        int saved = MessagesEncoder.lastTermEncodingLength();
        frame.putBytes(group - saved, frame.byteArray(), group, messages.limit() - group);
        messages.limit(messages.limit() - saved);
        return MessagesEncoder.lastTermEncodingOffset();
    }
}
