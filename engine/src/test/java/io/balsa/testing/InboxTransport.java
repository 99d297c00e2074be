package io.balsa.testing;

import io.balsa.api.Membership;
import io.balsa.internal.platform.BufferPool;
import io.balsa.spi.Transport;
import io.balsa.spi.TransportHandler;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Delivers each frame in a buffer of the pool, as a shard does, and takes the buffer back afterwards. */
public final class InboxTransport implements Transport {
    private final Transport inner;
    private final BufferPool pool;

    public InboxTransport(Transport inner, BufferPool pool) {
        this.inner = inner;
        this.pool = pool;
    }

    @Override
    public int poll(TransportHandler handler, int limit) {
        return inner.poll(
                new TransportHandler() {
                    @Override
                    public void onPeerFrame(DirectBuffer frame, int offset, int length) {
                        deliver(frame, offset, length, copy -> handler.onPeerFrame(copy, 0, length));
                    }

                    @Override
                    public void onClientFrame(long link, DirectBuffer frame, int offset, int length) {
                        deliver(frame, offset, length, copy -> handler.onClientFrame(link, copy, 0, length));
                    }

                    @Override
                    public void onClientGone(long link) {
                        handler.onClientGone(link);
                    }
                },
                limit);
    }

    private void deliver(DirectBuffer frame, int offset, int length, Consumer<DirectBuffer> receiver) {
        UnsafeBuffer copy = pool.take(length);
        copy.putBytes(0, frame, offset, length);
        receiver.accept(copy);
        pool.give(copy);
    }

    @Override
    public void connect(Membership membership) {
        inner.connect(membership);
    }

    @Override
    public boolean send(int nodeId, DirectBuffer frame, int offset, int length) {
        return inner.send(nodeId, frame, offset, length);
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
        return inner.send(nodeId, head, headOffset, headLength, body, bodyOffset, bodyLength);
    }

    @Override
    public boolean reply(long clientLink, DirectBuffer frame, int offset, int length) {
        return inner.reply(clientLink, frame, offset, length);
    }

    @Override
    public void disconnect(long clientLink) {
        inner.disconnect(clientLink);
    }

    @Override
    public int flush() {
        return inner.flush();
    }

    @Override
    public int maxFrameLength() {
        return inner.maxFrameLength();
    }

    @Override
    public void close() {
        inner.close();
    }
}
