package io.balsa.spi;

import io.balsa.api.Identity;
import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.NodeStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Carries frames between members and from clients. It neither parses nor validates them: every frame starts with the SBE
 * {@code messageHeader}, and the engine drops invalid ones. Frames may be lost, duplicated or reordered, but never delivered in part.
 *
 * <p>The event loop calls all methods except {@link #wake}, and these calls drive the transport's background work. Only {@link #await}
 * blocks.
 *
 * <p>A transport with TLS authenticates: it drops a member's frame whose envelope names another sender than the certificate does, and
 * reports who is behind each client link. The engine authorizes. The defaults describe a transport that speaks only plain text.
 */
public interface Transport extends Arrivals, AutoCloseable {
    /** Sets the links that should exist: one to every other member. Called at start and when a membership takes effect. */
    void connect(Membership membership);

    /**
     * As {@link #connect(Membership)}, with further links to nodes that are no members. They only get notices, and are probably down.
     *
     * @hidden Internal, not part of the API.
     */
    default void connect(Membership membership, List<Member> outsiders) {
        List<Member> learners = new ArrayList<>(membership.learners());
        for (Member outsider : outsiders) {
            if (membership.find(outsider.id()) == null
                    && learners.stream().noneMatch(one -> one.id() == outsider.id())) {
                learners.add(outsider);
            }
        }
        connect(new Membership(membership.voters(), membership.outgoing(), learners));
    }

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

    /**
     * How many bytes of bulk data that client's link takes now, so that later replies still leave at once. 0 or less for none.
     *
     * @hidden Internal, not part of the API.
     */
    default long bulkRoom(long clientLink) {
        return Long.MAX_VALUE;
    }

    /**
     * As {@link #bulkRoom}, for the link to a member.
     *
     * @hidden Internal, not part of the API.
     */
    default long bulkRoomTo(int nodeId) {
        return Long.MAX_VALUE;
    }

    /**
     * The limit for which frames to that member are queued at this moment, in words that follow "is held back by". The same limit has the
     * same words. May allocate.
     *
     * @return null if frames leave at once, or the transport cannot tell
     * @hidden Internal, not part of the API.
     */
    default @Nullable String sendLimit(int nodeId) {
        return null;
    }

    /**
     * Whether a member's machine has reported that its port is closed, as after the death of its process. Called in every turn while a frame
     * from that member is overdue, until it returns true, and may send a probe. It is only a hint, which may be false, late or missing.
     *
     * @param silentNs since the member was last heard; an older report does not count
     * @hidden Internal, not part of the API.
     */
    default boolean isPortClosed(int nodeId, long silentNs) {
        return false;
    }

    /** Closes a client's link. */
    void disconnect(long clientLink);

    /**
     * The authenticated identity of a client. A link that changes from plain text to TLS keeps its number, so that no request in flight is
     * lost: a null may become an identity, and must not be cached. An identity stays the same until {@link TransportHandler#onClientGone}.
     * Called only during {@link TransportHandler#onClientFrame} for that link, possibly for each frame, so it must not allocate.
     *
     * @return null if the link is plain text or does not exist; a plain-text client may do everything
     */
    default @Nullable Identity identityOf(long clientLink) {
        return null;
    }

    /**
     * The member whose certificate a client presented. The engine refuses such a client once that member is removed. Called as
     * {@link #identityOf} is.
     *
     * @return the member's id; 0 for a client's certificate and for plain text
     */
    default int memberOf(long clientLink) {
        return 0;
    }

    /** Whether the mode in effect is {@code prefer} or {@code require}. Called for each batch of commands, so it must be cheap. */
    default boolean offersTls() {
        return false;
    }

    /** Whether the mode in effect is {@code require}. Called as {@link #offersTls} is. */
    default boolean requiresTls() {
        return false;
    }

    /**
     * The links that are not protected, and what was refused so far. Called when the status is requested, also before the first turn and
     * after {@link #close}. May allocate.
     */
    default NodeStatus.Security security() {
        return NodeStatus.Security.OFF;
    }

    /**
     * Named values for {@code balsa status} and the metrics. Any thread. Must not block.
     *
     * @hidden Internal, not part of the API.
     */
    default Map<String, Object> statusValues() {
        return Map.of();
    }

    /**
     * For the metrics; all zero if the transport does not count. Loop thread, also after {@link #close}.
     *
     * @hidden Internal, not part of the API.
     */
    default DatagramCounts datagramCounts() {
        return new DatagramCounts();
    }

    /**
     * For the metrics: how many clients it admits, which may be fewer than are configured.
     *
     * @hidden Internal, not part of the API.
     */
    default int maxClients(int configured) {
        return configured;
    }

    /**
     * How many links it admits beyond {@code balsa.limits.max-clients}, for the commands of an operator only.
     *
     * @hidden Internal, not part of the API.
     */
    default int operatorLinks() {
        return 0;
    }

    /** Flushes the frames sent in this turn. Called once, at the end of every turn. */
    int flush();

    /**
     * May flush the frames sent so far in this turn. A leader calls it before it writes new entries, so that the followers write in
     * parallel, and for its replies during a long turn.
     *
     * @return the amount of work done
     */
    default int flushEarly() {
        return 0;
    }

    /** Longest frame that {@code send} and {@code reply} take, in bytes. */
    int maxFrameLength();

    /**
     * Longest frame with entries of the log that {@code send} takes, in bytes. The log can hold entries from before a limit was lowered.
     *
     * @hidden Internal, not part of the API.
     */
    default int maxReplicationFrameLength() {
        return maxFrameLength();
    }

    /** Closes every link within a bounded time. Idempotent. */
    @Override
    void close();
}
