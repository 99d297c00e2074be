package io.balsa.transport.aeron;

import io.aeron.Image;
import io.balsa.api.Identity;
import io.balsa.internal.security.CertificateName;
import io.balsa.spi.TransportHandler;
import java.net.InetSocketAddress;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Both directions between a node and a client. Loop thread only.
 *
 * <p>A client listens at a free port, whose number is the upper half of the session id that it publishes with. The host is the source of
 * its datagrams. So a node knows where to reply as soon as the client's stream is set up, also after a restart, and no greeting can be
 * lost. A client that also sends from that port is answered at the source of its datagrams instead; see {@link SharedSockets}.
 */
final class ClientLink extends FrameAssembler {
    final long id;
    final StreamGate.Setup setup;
    final Outbound outbound;
    /** Whether replies take the path on which the client has answered the node's challenge. */
    final boolean isPathProven;

    boolean wasConnected;
    /** See {@link SpareSignal}. */
    boolean isSpare;
    /** As {@link ClientTable} last counted it. */
    boolean isCountedAsSpare;

    boolean isAwake;
    boolean mayHaveData;
    /** As {@link ClientHeap} last counted them. */
    long countedBytes;
    /** Null while the link is in plain text. Once set, it never changes. */
    @Nullable
    Identity identity;
    /** Of a member's certificate; otherwise 0. */
    int memberId;

    private final Media media;
    private final TlsAcceptor acceptor;
    private final Supplier<TransportHandler> handler;
    private final Runnable onArrival;
    private final long unreachedAtNs;
    private boolean hasReplyStream;
    private boolean hasAskedForRenewal;

    /** @param handler of the poll in progress */
    ClientLink(
            long id,
            Image image,
            LinkSecurity security,
            TlsAcceptor acceptor,
            Supplier<TransportHandler> handler,
            Consumer<ClientLink> arrivals) {
        super(image, security);
        this.id = id;
        media = security.media;
        setup = StreamGate.Setup.of(image);
        this.acceptor = acceptor;
        this.handler = handler;
        unreachedAtNs = security.media.nowNs() + security.config.links().livenessNs();
        outbound = new Outbound(security.media, Channels.REPLY_STREAM, security.config.links(), security.log);
        InetSocketAddress replyAddress = security.media.shared.replyAddress(image);
        outbound.target(security.channels.toClient(replyAddress));
        isPathProven = security.media.shared.socketToward(replyAddress) != null;
        onArrival = () -> arrivals.accept(this);
    }

    boolean maySleep() {
        return !mayHaveData && outbound.scheduled() != null;
    }

    int pollIfReadable(int limit) {
        if (maySleep()) {
            return 0;
        }
        long before = image.position();
        int frames = poll(limit);
        mayHaveData = frames > 0 || image.position() != before || outbound.scheduled() == null;
        return frames;
    }

    boolean isGone(long nowNs, ClientAdmission admission) {
        if (!hasReplyStream && outbound.hasPublication()) {
            hasReplyStream = true;
            admission.opening.remove(setup);
            media.hurry();
        }
        boolean connected = outbound.isConnected();
        if (connected && !wasConnected) {
            admission.onConnected(setup);
        }
        wasConnected |= connected;
        boolean lost = wasConnected ? !connected : nowNs - unreachedAtNs > 0;
        return lost || image.isClosed() || outbound.hasEnded();
    }

    @Override
    long heapBytes() {
        return super.heapBytes() + outbound.heapBytes();
    }

    @Override
    void releaseIdleBuffers() {
        super.releaseIdleBuffers();
        outbound.releaseIdleBuffers();
    }

    void maintain(long nowNs) {
        outbound.maintain(nowNs);
        outbound.schedule(image, onArrival);
        TlsSession tls = session();
        if (tls != null && tls.isRenewalRequested() && !hasAskedForRenewal) {
            hasAskedForRenewal = outbound.signal(tls, TlsSession.RENEW);
        }
    }

    @Override
    @Nullable
    TlsSession claim(long token) {
        return acceptor.claim(token, false);
    }

    @Override
    void onSessionStart(TlsSession started) {
        identity = started.identity();
        memberId = started.peer() instanceof CertificateName.Member member ? member.id() : 0;
        hasAskedForRenewal = false;
        outbound.protect(started);
    }

    @Override
    void onSpare() {
        isSpare = true;
    }

    @Override
    void onProgress(DirectBuffer buffer, int offset, int length) {
        isSpare = false;
        handler.get().onClientProgress(id);
    }

    @Override
    void onFrame(DirectBuffer buffer, int offset, int length) {
        isSpare = false;
        // Without its start signal a session would pass for plain text, which may do everything.
        if (identity == null && session() != null) {
            end(LinkEnd.of("the client does not speak Balsa's protocol"));
        } else {
            handler.get().onClientFrame(id, buffer, offset, length);
        }
    }
}
