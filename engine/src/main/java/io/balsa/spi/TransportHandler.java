package io.balsa.spi;

import org.agrona.DirectBuffer;

/** Receives what a {@link Transport} delivers, on the loop thread, during {@link Transport#poll}. Buffers are valid only during the call. */
public interface TransportHandler {
    /** A frame on the members' stream; who sent it is in the frame, if it is to be believed. */
    void onPeerFrame(DirectBuffer frame, int offset, int length);

    /**
     * More of a frame on the members' stream has arrived, and the rest has not. A transport that delivers in order calls this at most once for each
     * link in a poll, so that a slow link is not taken for a dead one.
     *
     * @param length of what is at hand from the beginning of the frame; the engine needs its first 256 bytes
     */
    default void onPeerProgress(DirectBuffer frame, int offset, int length) {}

    /** As {@link #onPeerProgress}, for a frame from a client. */
    default void onClientProgress(long clientLink) {}

    /** A frame from a client. The link is the transport's own number, never reused in its life. */
    void onClientFrame(long clientLink, DirectBuffer frame, int offset, int length);

    /** A client's link is gone; nothing can be sent to it any more, and nothing comes from it. */
    void onClientGone(long clientLink);
}
