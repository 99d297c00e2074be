package io.balsa.spi;

import io.balsa.api.Reason;
import java.util.List;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The client's side of a {@link Transport}: one link to one node at a time. The client's event loop calls all methods except {@link #wake},
 * and these calls drive the transport's background work. Only {@link #await} blocks.
 */
public interface ClientTransport extends Arrivals, AutoCloseable {
    /** Closes the current link, if any, and starts connecting to {@code host:port}. */
    void connect(String address);

    /** Whether the link is up, so that frames may pass both ways. */
    boolean isConnected();

    /**
     * Whether the transport keeps the link alive, detects its loss, and ends {@link #await} for its own timers. An idle client then stops its
     * keep-alives and sleeps.
     *
     * @hidden Internal, not part of the API.
     */
    default boolean monitorsLink() {
        return false;
    }

    /**
     * As {@link #await}, for all transports of one loop. This one is among them, and its {@link #wake} ends the wait.
     *
     * @hidden Internal, not part of the API.
     */
    default boolean awaitAny(List<ClientTransport> all, long ns) {
        return all.size() == 1 && await(ns);
    }

    /**
     * Whether the node's machine has refused a datagram because no process has its port. The client asks repeatedly while an answer is overdue.
     *
     * @param silentNs since it sent the first unanswered frame
     * @hidden Internal, not part of the API.
     */
    default boolean isPortClosed(long silentNs) {
        return false;
    }

    /**
     * Marks a link that no call needs, so that a node that is short of room can refuse or close it.
     *
     * @hidden Internal, not part of the API.
     */
    default void setSpare(boolean isSpare) {}

    /**
     * The numeric addresses that were tried for the present host name, for the log; empty if that adds nothing.
     *
     * @hidden Internal, not part of the API.
     */
    default String triedAddresses() {
        return "";
    }

    /** Whether the node has answered, and the link or its TLS is being set up. The client then waits longer. */
    default boolean isHandshaking() {
        return false;
    }

    /**
     * Whether the handshake has advanced since the last call. A client begins a new attempt if that has not happened for a while.
     *
     * @hidden Internal, not part of the API.
     */
    default boolean takeHandshakeProgress() {
        return isHandshaking();
    }

    /** Why TLS last kept a link from coming up, until one is up; otherwise null. Calls that expire meanwhile get this reason. */
    default @Nullable Reason refusal() {
        return null;
    }

    /**
     * Delivers received frames.
     *
     * @return the number of frames delivered plus other work done
     */
    int poll(FrameHandler handler, int limit);

    /** Whether {@link #send} may succeed now. If not, the client does not build a frame. */
    default boolean hasRoom() {
        return true;
    }

    /** Sends one frame. @return false when there is no room or no link; nothing was sent */
    boolean send(DirectBuffer frame, int offset, int length);

    /** Flushes the frames sent in this turn. */
    int flush();

    /** Longest frame that {@code send} takes, in bytes. */
    int maxFrameLength();

    /** Closes the link within a bounded time. Idempotent. */
    @Override
    void close();

    /** Receives a frame; the buffer is valid only during the call. */
    @FunctionalInterface
    interface FrameHandler {
        void onFrame(DirectBuffer frame, int offset, int length);

        /** Part of a frame has arrived. Shows that the node is alive, however long the whole frame takes. */
        default void onProgress() {}
    }
}
