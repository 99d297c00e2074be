package io.balsa.testing;

import io.balsa.internal.platform.BufferPool;
import io.balsa.spi.Transport;
import io.balsa.spi.TransportHandler;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Delivers each frame in a buffer of the pool, as a shard does, and takes the buffer back afterwards. */
public final class InboxTransport extends ForwardingTransport {
    private final BufferPool pool;

    public InboxTransport(Transport inner, BufferPool pool) {
        super(inner);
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
}
