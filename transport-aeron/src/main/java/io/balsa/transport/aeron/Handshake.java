package io.balsa.transport.aeron;

import io.aeron.Image;
import io.aeron.logbuffer.FragmentHandler;
import io.aeron.logbuffer.Header;
import io.balsa.internal.security.TlsFailures.Failure;
import java.nio.charset.StandardCharsets;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One end of the pair of small streams on which a {@link TlsSession} is established. The reserved value in Aeron's frame header says what a
 * fragment holds. Between members the pair stays open: it carries the acceptor's few records, and tells the dialer when the session ends.
 *
 * <p>Loop thread only. The TLS engine runs on a worker until the session is established.
 */
abstract class Handshake implements FragmentHandler {
    /** The dialer's first fragment: the protocol version, its member id or 0, and its member address. */
    static final long PREAMBLE = 1;

    static final long RECORDS = 2;
    /** The last fragment: the name of a {@link Rejection}. */
    static final long NOTICE = 3;

    static final int VERSION = 1;

    /** A peer that gets a notice closes its stream sooner, which frees the buffers faster than rejecting it. */
    private static final long CLOSE_GRACE_NS = 1_000_000_000;

    private static final int FRAGMENTS_PER_POLL = 16;

    final LinkSecurity security;
    final Outbound outbound;
    final boolean isBetweenMembers;

    private @Nullable Image image;
    private @Nullable TlsSession session;
    private volatile @Nullable LinkEnd end;
    private volatile boolean isComputing;
    private boolean hasInput;
    private boolean isEstablished;
    private boolean wasConnected;
    private boolean isTimed;
    private long startedAtNs;
    private long receivedBytes;

    Handshake(LinkSecurity security, int streamId, boolean isBetweenMembers) {
        this.security = security;
        this.isBetweenMembers = isBetweenMembers;
        outbound = new Outbound(security.media, streamId, security.config.links(), security.log);
    }

    /** The peer, for the log. */
    abstract String peer();

    /** Whether records still travel on this pair in that direction once the session is established. */
    abstract boolean carriesRecords(boolean isIncoming);

    /** Called before the last records of the handshake are published. */
    abstract void onEstablished(TlsSession established);

    void onPreamble(DirectBuffer buffer, int offset, int length) {}

    /** Does not call Aeron. */
    final void onImage(Image arrived) {
        image = arrived;
    }

    /** The timeout runs from here. */
    final void startTimer() {
        isTimed = true;
        startedAtNs = security.media.nowNs();
    }

    final void begin(TlsSession begun) {
        session = begun;
        hasInput = true;
    }

    final @Nullable TlsSession session() {
        return session;
    }

    final boolean isEstablished() {
        return isEstablished;
    }

    final boolean wasConnected() {
        return wasConnected;
    }

    /** Null until it has ended. The owner then calls {@link #close}. */
    final @Nullable LinkEnd end() {
        return end;
    }

    final void end(LinkEnd why) {
        if (end == null) {
            end = why;
            security.media.hurry();
        }
    }

    /** Moves bytes between the streams and the session. @return the amount of work done */
    int poll() {
        if (isComputing || end != null) {
            return 0;
        }
        takeResult();
        int fragments = image == null ? 0 : AbandonedImages.pollUntrusted(image, this, FRAGMENTS_PER_POLL);
        if (fragments < 0) {
            end(LinkEnd.corrupted("a frame length is wrong"));
        }
        TlsSession tls = session;
        if (tls == null || end != null) {
            return Math.abs(fragments);
        }
        if (isEstablished) {
            exchangeLaterRecords(tls);
        } else if (outbound.publish(tls.recordsOut, RECORDS) && hasInput) {
            // Waiting for the publication also means that only a peer that can be reached costs a signature.
            compute(tls);
        }
        return fragments;
    }

    private void takeResult() {
        TlsSession tls = session;
        if (tls == null) {
            return;
        }
        LinkEnd failed = tls.end();
        if (failed != null) {
            end(failed);
        } else if (!isEstablished && tls.isEstablished()) {
            isEstablished = true;
            security.sessionsEstablished++;
            onEstablished(tls);
            security.media.hurry();
        }
    }

    private void compute(TlsSession tls) {
        hasInput = false;
        isComputing = true;
        boolean isStarted = security.compute(isBetweenMembers, () -> {
            // One that has ended in the queue would delay those behind it until they time out too.
            if (end == null) {
                tls.handshake();
            }
            isComputing = false;
        });
        if (!isStarted) {
            end(LinkEnd.CLOSED);
        }
    }

    private void exchangeLaterRecords(TlsSession tls) {
        if (carriesRecords(false) && tls.hasOutput()) {
            tls.wrap();
            outbound.publish(tls.recordsOut, RECORDS);
        }
        while (carriesRecords(true) && tls.next(FrameLimit.NO_FRAMES) != TlsSession.NONE) {
            // Only signals and key updates travel in this direction.
        }
    }

    @Override
    public final void onFragment(DirectBuffer buffer, int offset, int length, Header header) {
        if (end != null) {
            return;
        }
        long kind = header.reservedValue();
        receivedBytes += length;
        if (length < 0 || length > Channels.HANDSHAKE_TERM_LENGTH) {
            end(LinkEnd.corrupted("a frame length is wrong"));
        } else if (!isEstablished
                && receivedBytes > security.config.handshakes().maxBytes()) {
            end(LinkEnd.of("the TLS handshake is longer than balsa.transport.handshakes.max-bytes allows"));
        } else if (kind == NOTICE) {
            String name = buffer.getStringWithoutLengthAscii(offset, Math.min(length, Rejection.MAX_NAME_LENGTH));
            end(LinkEnd.byPeer(Rejection.parse(name), security.view()));
        } else if (kind == PREAMBLE && session == null) {
            onPreamble(buffer, offset, length);
        } else if (kind == RECORDS && session != null && (!isEstablished || carriesRecords(true))) {
            session.receive(buffer, offset, length);
            hasInput = true;
        } else {
            end(LinkEnd.of("the peer did not send a TLS handshake"));
        }
    }

    /** Called after each turn of Aeron's client. */
    void maintain(long nowNs) {
        outbound.maintain(nowNs);
        boolean isConnected = outbound.isConnected();
        wasConnected |= isConnected;
        poll();
        Rejection rejection = outbound.takeRejection();
        if (rejection != null) {
            onRejected(rejection, nowNs);
        }
        boolean isLost = outbound.hasEnded()
                || (wasConnected && !isConnected)
                || (image != null && (image.isClosed() || image.isEndOfStream()));
        if (isLost) {
            end(LinkEnd.CLOSED);
        } else if (isTimed
                && !isEstablished
                && nowNs - startedAtNs > security.config.handshakes().timeoutNs()) {
            end(LinkEnd.timedOut(timeoutMessage()));
        }
    }

    private String timeoutMessage() {
        // Both directions of a client's link share the path on which it has answered the node's challenge.
        boolean hasTwoPaths = isBetweenMembers || security.config.driver().mode() == AeronConfig.DriverMode.EXTERNAL;
        boolean isOneWay = image == null || (session != null && !wasConnected);
        return "the TLS handshake did not finish within balsa.transport.handshakes.timeout"
                + (isOneWay && hasTwoPaths
                        ? "; datagrams pass in one direction only, so check firewalls and addresses"
                        : "");
    }

    void onRejected(Rejection rejection, long nowNs) {
        end(LinkEnd.byPeer(rejection, security.view()));
    }

    /** Closes both streams. If this end has failed, it tells the peer why. */
    void close() {
        LinkEnd why = end == null ? LinkEnd.CLOSED : end;
        Failure failure = why.failure();
        if (failure != null && !isEstablished) {
            security.onHandshakeFailed(peer(), failure);
        }
        if (end != null) {
            ByteQueue notice = new ByteQueue();
            addText(notice, why.rejection().name());
            outbound.publish(notice, NOTICE);
        }
        end = why;
        outbound.release();
        if (image != null) {
            security.abandoned.reject(image, why.rejection(), security.media.nowNs() + CLOSE_GRACE_NS);
            image = null;
        }
    }

    static void addText(ByteQueue to, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        to.add(new UnsafeBuffer(bytes), 0, bytes.length);
    }
}
