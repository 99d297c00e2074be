package io.balsa.spi;

import org.agrona.DirectBuffer;

/** Receives what a {@link Transport} delivers, on the loop thread, during {@link Transport#poll}. Buffers are valid only during the call. */
public interface TransportHandler {
    /** A frame from another member. The frame names its sender, which the transport does not verify. */
    void onPeerFrame(DirectBuffer frame, int offset, int length);

    /**
     * Part of a frame from another member has arrived. A transport that delivers in order calls this at most once per link and poll, so
     * that a slow link is not mistaken for a dead one.
     *
     * @param length bytes available from the start of the frame; the engine needs the first 256
     */
    default void onPeerProgress(DirectBuffer frame, int offset, int length) {}

    /** As {@link #onPeerProgress}, for a frame from a client. */
    default void onClientProgress(long clientLink) {}

    /** A frame from a client. The transport assigns the link number, and never reuses it while it is open. */
    void onClientFrame(long clientLink, DirectBuffer frame, int offset, int length);

    /** A client's link is gone; nothing can be sent to it any more, and nothing comes from it. */
    void onClientGone(long clientLink);
}
