package io.balsa.internal.wire;

import org.agrona.DirectBuffer;

/** Takes frames for one receiver. Loop thread. */
public interface FrameSink {
    /** Sends one frame. @return false when there is no room now: nothing was sent */
    boolean send(DirectBuffer frame, int offset, int length);

    /** Longest frame that {@link #send} takes, in bytes. */
    int maxFrameLength();

    /** Whether {@link #send} may succeed: saves putting a frame together in vain. */
    default boolean hasRoom() {
        return true;
    }
}
