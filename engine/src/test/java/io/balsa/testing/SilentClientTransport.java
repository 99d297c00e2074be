package io.balsa.testing;

import io.balsa.spi.ClientTransport;
import org.agrona.DirectBuffer;

/** The base of a client's links whose other end is a test: it is connected, takes no frame, and brings none. */
public abstract class SilentClientTransport implements ClientTransport {
    @Override
    public void connect(String address) {}

    @Override
    public boolean isConnected() {
        return true;
    }

    @Override
    public int poll(FrameHandler handler, int limit) {
        return 0;
    }

    @Override
    public boolean send(DirectBuffer frame, int offset, int length) {
        return false;
    }

    @Override
    public int flush() {
        return 0;
    }

    @Override
    public int maxFrameLength() {
        return 1 << 24;
    }

    @Override
    public void close() {}
}
