package io.balsa.testing;

import io.balsa.api.Membership;
import io.balsa.spi.Transport;
import org.agrona.DirectBuffer;

/** The base of transports that change how another one delivers frames. */
public abstract class ForwardingTransport implements Transport {
    protected final Transport inner;

    protected ForwardingTransport(Transport inner) {
        this.inner = inner;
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
    public boolean send(int to, DirectBuffer head, int at, int headLength, DirectBuffer body, int offset, int length) {
        return inner.send(to, head, at, headLength, body, offset, length);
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
