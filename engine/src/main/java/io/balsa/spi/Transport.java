package io.balsa.spi;

import io.balsa.api.Membership;
import org.agrona.DirectBuffer;

/**
 * Carries frames between members and from clients. It neither parses nor validates them: every frame starts with the SBE
 * {@code messageHeader}, and the engine drops invalid ones. Frames may be lost, duplicated or reordered, but never delivered in part.
 *
 * <p>The event loop calls all methods except {@link #wake}, and these calls drive the transport's background work. Only {@link #await}
 * blocks.
 */
public interface Transport extends Arrivals, AutoCloseable {
    /** Sets the links that should exist: one to every other member. Called at start and when a membership takes effect. */
    void connect(Membership membership);

    /**
     * Delivers received frames.
     *
     * @param limit maximum number of frames to deliver
     * @return frames delivered and other work done; 0 when there was nothing to do
     */
    int poll(TransportHandler handler, int limit);

    /**
     * Sends one frame to a member.
     *
     * @return false when the link has no room or is not connected; nothing was sent, and the caller tries again later
     */
    boolean send(int nodeId, DirectBuffer frame, int offset, int length);

    /** As {@link #send(int, DirectBuffer, int, int)}, for a frame in two parts, so that a batch need not be copied. */
    boolean send(
            int nodeId,
            DirectBuffer head,
            int headOffset,
            int headLength,
            DirectBuffer body,
            int bodyOffset,
            int bodyLength);

    /** Sends one frame to a client over the link its frames came from. The result is as for {@code send}. */
    boolean reply(long clientLink, DirectBuffer frame, int offset, int length);

    /** Closes a client's link. */
    void disconnect(long clientLink);

    /** Flushes the frames sent in this turn. Called once, at the end of every turn. */
    int flush();

    /**
     * May flush the frames sent so far in this turn. A leader calls it before it writes new entries, so that the followers write in
     * parallel.
     *
     * @return the amount of work done
     */
    default int flushEarly() {
        return 0;
    }

    /** Longest frame that {@code send} and {@code reply} take, in bytes. */
    int maxFrameLength();

    /** Closes every link within a bounded time. Idempotent. */
    @Override
    void close();
}
