package io.balsa.internal.wire;

import io.balsa.spi.TransportHandler;
import org.agrona.DirectBuffer;

/** The engine's own {@link TransportHandler}s, which must handle every event: one that ignored progress would break Rule 31. */
public interface FrameReceiver extends TransportHandler {
    @Override
    void onPeerProgress(DirectBuffer frame, int offset, int length);

    @Override
    void onClientProgress(long clientLink);
}
