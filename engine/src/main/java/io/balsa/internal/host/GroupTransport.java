package io.balsa.internal.host;

import io.balsa.api.Membership;
import io.balsa.codec.AppendEntriesDecoder;
import io.balsa.codec.MessageHeaderDecoder;
import io.balsa.internal.platform.BufferPool;
import io.balsa.spi.Transport;
import io.balsa.spi.TransportHandler;
import java.util.Objects;
import java.util.function.Consumer;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A group's view of the host's transport. Frames leave directly, and the shard flushes them for all groups at once. Received frames wait in
 * an inbox, whose buffer is borrowed only while there are any.
 */
final class GroupTransport implements Transport {
    static final int PEER = 1;
    static final int CLIENT = 2;
    static final int CLIENT_GONE = 3;

    private static final int KIND_OFFSET = 4;
    private static final int LINK_OFFSET = 8;
    private static final int HEADER_LENGTH = 16;
    private static final int LEAST_BYTES = 1024;

    private final Transport shared;
    private final BufferPool pool;
    private final int maxInboxBytes;
    private final Consumer<Membership> onConnect;
    // Two buffers, because the shard adds frames while a handler that is suspended reads an earlier one.
    private @Nullable UnsafeBuffer filling;
    private int filled;
    private @Nullable UnsafeBuffer reading;
    private int readAt;
    private int readEnd;
    private boolean hasSentAppend;
    private boolean isClosed;

    GroupTransport(Transport shared, BufferPool pool, int maxInboxBytes, Consumer<Membership> onConnect) {
        this.shared = shared;
        this.pool = pool;
        this.maxInboxBytes = maxInboxBytes;
        this.onConnect = onConnect;
    }

    static int templateOf(DirectBuffer frame, int offset) {
        return frame.getShort(
                offset + MessageHeaderDecoder.templateIdEncodingOffset(), MessageHeaderDecoder.BYTE_ORDER);
    }

    /** Adds to the inbox. @return false when that is full: the frame is lost, as on a network */
    boolean offer(int kind, long link, DirectBuffer frame, int offset, int length) {
        int end = filled + BitUtil.align(HEADER_LENGTH + length, Long.BYTES);
        if (isClosed || (filled > 0 && end > maxInboxBytes && kind != CLIENT_GONE)) {
            return false;
        }
        UnsafeBuffer inbox = filling;
        if (inbox == null || inbox.capacity() < end) {
            UnsafeBuffer larger = pool.take(Math.max(end, LEAST_BYTES));
            if (inbox != null) {
                larger.putBytes(0, inbox, 0, filled);
                pool.give(inbox);
            }
            inbox = larger;
            filling = larger;
        }
        inbox.putInt(filled, length);
        inbox.putInt(filled + KIND_OFFSET, kind);
        inbox.putLong(filled + LINK_OFFSET, link);
        inbox.putBytes(filled + HEADER_LENGTH, frame, offset, length);
        filled = end;
        return true;
    }

    boolean hasFrames() {
        return filling != null || reading != null;
    }

    /** Whether the group has sent AppendEntries since this was asked last. */
    boolean takeSentAppend() {
        boolean was = hasSentAppend;
        hasSentAppend = false;
        return was;
    }

    @Override
    public int poll(TransportHandler handler, int limit) {
        int count = 0;
        for (; count < limit && hasFrames(); count++) {
            deliverNext(handler);
        }
        return count;
    }

    private void deliverNext(TransportHandler handler) {
        if (reading == null) {
            reading = filling;
            readAt = 0;
            readEnd = filled;
            filling = null;
            filled = 0;
        }
        UnsafeBuffer inbox = Objects.requireNonNull(reading);
        int at = readAt;
        int length = inbox.getInt(at);
        readAt += BitUtil.align(HEADER_LENGTH + length, Long.BYTES);
        switch (inbox.getInt(at + KIND_OFFSET)) {
            case PEER -> handler.onPeerFrame(inbox, at + HEADER_LENGTH, length);
            case CLIENT -> handler.onClientFrame(inbox.getLong(at + LINK_OFFSET), inbox, at + HEADER_LENGTH, length);
            default -> handler.onClientGone(inbox.getLong(at + LINK_OFFSET));
        }
        if (readAt == readEnd) {
            reading = null;
            pool.give(inbox);
        }
    }

    @Override
    public void connect(Membership membership) {
        onConnect.accept(membership);
    }

    @Override
    public boolean send(int nodeId, DirectBuffer frame, int offset, int length) {
        hasSentAppend |= templateOf(frame, offset) == AppendEntriesDecoder.TEMPLATE_ID;
        return !isClosed && shared.send(nodeId, frame, offset, length);
    }

    @Override
    public boolean send(
            int nodeId,
            DirectBuffer head,
            int headOffset,
            int headLength,
            DirectBuffer body,
            int bodyOffset,
            int bodyLength) {
        hasSentAppend |= templateOf(head, headOffset) == AppendEntriesDecoder.TEMPLATE_ID;
        return !isClosed && shared.send(nodeId, head, headOffset, headLength, body, bodyOffset, bodyLength);
    }

    @Override
    public boolean reply(long clientLink, DirectBuffer frame, int offset, int length) {
        return !isClosed && shared.reply(clientLink, frame, offset, length);
    }

    /** The link stays, because the client uses it for other groups too. */
    @Override
    public void disconnect(long clientLink) {}

    @Override
    public int flush() {
        return 0;
    }

    @Override
    public int maxFrameLength() {
        return shared.maxFrameLength();
    }

    /** The buffers are left to the garbage collector: a suspended handler may still read one. */
    @Override
    public void close() {
        isClosed = true;
        filling = null;
        filled = 0;
    }
}
