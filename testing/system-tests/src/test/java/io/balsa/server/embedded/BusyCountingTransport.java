package io.balsa.server.embedded;

import io.balsa.api.Reason;
import io.balsa.codec.MessageHeaderDecoder;
import io.balsa.codec.RepliesDecoder;
import io.balsa.codec.ReplyStatus;
import io.balsa.spi.ClientTransport;
import io.balsa.transport.aeron.AeronClientTransport;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.DirectBuffer;

/** A client's transport that counts the leader's {@code BUSY} replies, which a session hides from its callers. */
final class BusyCountingTransport implements ClientTransport {
    private final ClientTransport link = AeronClientTransport.open();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final RepliesDecoder replies = new RepliesDecoder();
    private final AtomicLong busyReplies;

    BusyCountingTransport(AtomicLong busyReplies) {
        this.busyReplies = busyReplies;
    }

    @Override
    public int poll(FrameHandler handler, int limit) {
        return link.poll(
                (frame, offset, length) -> {
                    count(frame, offset);
                    handler.onFrame(frame, offset, length);
                },
                limit);
    }

    private void count(DirectBuffer frame, int offset) {
        if (header.wrap(frame, offset).templateId() != RepliesDecoder.TEMPLATE_ID) {
            return;
        }
        for (RepliesDecoder.ReplyDecoder reply :
                replies.wrapAndApplyHeader(frame, offset, header).reply()) {
            boolean isRefusal = reply.status() == ReplyStatus.NOT_APPENDED || reply.status() == ReplyStatus.SLOW_START;
            if (isRefusal && reply.reason() == Reason.BUSY.code()) {
                busyReplies.incrementAndGet();
            }
            reply.skipPayload();
        }
    }

    @Override
    public void connect(String address) {
        link.connect(address);
    }

    @Override
    public boolean isConnected() {
        return link.isConnected();
    }

    @Override
    public boolean hasRoom() {
        return link.hasRoom();
    }

    @Override
    public boolean send(DirectBuffer frame, int offset, int length) {
        return link.send(frame, offset, length);
    }

    @Override
    public int flush() {
        return link.flush();
    }

    @Override
    public int maxFrameLength() {
        return link.maxFrameLength();
    }

    @Override
    public boolean await(long ns) {
        return link.await(ns);
    }

    @Override
    public void wake() {
        link.wake();
    }

    @Override
    public void close() {
        link.close();
    }
}
