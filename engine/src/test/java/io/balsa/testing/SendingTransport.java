package io.balsa.testing;

import io.balsa.api.Membership;
import io.balsa.spi.Transport;
import io.balsa.spi.TransportHandler;
import org.agrona.DirectBuffer;

/** The base of transports that only take frames for members: it has no clients, and nothing arrives. */
public abstract class SendingTransport implements Transport {
    @Override
    public void connect(Membership membership) {}

    @Override
    public int poll(TransportHandler handler, int limit) {
        return 0;
    }

    @Override
    public boolean send(int nodeId, DirectBuffer frame, int offset, int length) {
        return send(nodeId, frame, offset, length, frame, 0, 0);
    }

    @Override
    public boolean reply(long clientLink, DirectBuffer frame, int offset, int length) {
        return false;
    }

    @Override
    public void disconnect(long clientLink) {}

    @Override
    public int flush() {
        return 0;
    }

    @Override
    public void close() {}
}
