package io.balsa.transport.aeron;

import io.aeron.Image;
import io.aeron.Subscription;
import io.balsa.api.Reason;
import io.balsa.internal.security.TlsFailures.Failure;
import io.balsa.spi.ClientTransport;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.SystemNanoClock;
import org.jspecify.annotations.Nullable;

/**
 * Both directions between a client and one node, on a driver that the client's other links share. Each attempt to connect listens on a new
 * port, and puts its number into the session id that it publishes with, so that the node knows where to reply. A broken link reconnects to the
 * same address until {@link #connect} names another. It has no timeout for an attempt: the client's {@code Link} begins the next one.
 * Loop thread only.
 */
final class NodeLink implements ClientTransport {
    /** How long a full node is remembered. The client tries the others meanwhile, which only send it back. */
    private static final long FULL_NODE_NS = 5_000_000_000L;

    private final AeronConfig config;
    private final Media media;
    private final Channels channels;
    private final Inlet inlet;
    private final LinkSecurity security;
    private final Uplink uplink;
    private final Outbound outbound;
    private final List<Inbound> inbound = new ArrayList<>();
    private final Function<String, HostAddress> hosts;
    private final SpareSignal spare;
    private final PortProbe portProbe;

    private @Nullable HostAddress address;
    private @Nullable InetSocketAddress node;
    private @Nullable FrameHandler handler;
    private @Nullable Reason refusal;
    private @Nullable InetSocketAddress fullNode;
    private ConnectPermits.@Nullable Permit permit;
    /** Whether it waits for a permit behind links that the node has answered. */
    private boolean isQueued;

    private long yieldsUntilNs = System.nanoTime();
    private long queueMovedAtNs;
    private long fullAtNs;
    private int port;
    private boolean wasAnswered;
    private boolean hasProgressed;
    private boolean listening;
    private boolean publishing;
    private boolean wasConnected;
    private long life;
    private boolean closed;

    NodeLink(LinkSecurity security, Function<String, HostAddress> hosts, boolean isOperator) {
        this.hosts = hosts;
        this.security = security;
        config = security.config;
        media = security.media;
        channels = security.channels;
        inlet = new Inlet(media, Channels.REPLY_STREAM, config.links(), security.log, this::onImage);
        uplink = new Uplink(security, null);
        outbound = uplink.outbound;
        spare = new SpareSignal(media, outbound, isOperator);
        portProbe = new PortProbe(config);
    }

    @Override
    public void connect(String address) {
        begin(hosts.apply(address));
    }

    @Override
    public void setSpare(boolean isSpare) {
        spare.setSpare(isSpare);
        uplink.isSpare = isSpare;
    }

    @Override
    public boolean isPortClosed(long silentNs) {
        return portProbe.isClosed(node, System.nanoTime(), silentNs);
    }

    @Override
    public String triedAddresses() {
        return address == null ? "" : address.describe();
    }

    private void endAttempt() {
        if (node != null && address != null && node.equals(address.resolved())) {
            address.onAttempt(wasAnswered || isQueued);
        }
        uplink.close();
        inlet.close();
        inbound.clear();
        node = null;
        listening = false;
        publishing = false;
        wasAnswered = false;
        isQueued = false;
        releasePermit();
    }

    private void begin(HostAddress to) {
        endAttempt();
        address = to;
        wasConnected = false;
        life = media.life();
        media.hurry();
    }

    @Override
    public boolean isConnected() {
        return !closed && publishing && outbound.isConnected() && outbound.acceptsFrames() && !inbound.isEmpty();
    }

    @Override
    public boolean isHandshaking() {
        boolean isAnswered = (wasAnswered || isQueued) && refusal() == null;
        return (isAnswered || uplink.isHandshaking() || uplink.hasSession()) && !isConnected();
    }

    /** A node with many new clients challenges each setup frame until it is this link's turn. A TLS handshake has its own limit. */
    @Override
    public boolean takeHandshakeProgress() {
        boolean has = hasProgressed || uplink.isHandshaking() || (isQueued && !listening);
        hasProgressed = false;
        return has;
    }

    @Override
    public @Nullable Reason refusal() {
        return refusal == null && fullNode != null ? Reason.TOO_MANY_CLIENTS : refusal;
    }

    @Override
    public int poll(FrameHandler to, int limit) {
        if (closed) {
            return 0;
        }
        handler = to;
        int work = uplink.poll();
        int frames = 0;
        for (int i = 0; i < inbound.size() && frames < limit; i++) {
            Inbound next = inbound.get(i);
            frames += next.poll(limit - frames);
        }
        return work + frames;
    }

    /** After each turn of Aeron's client. */
    void maintain(long nowNs) {
        portProbe.maintain(SystemNanoClock.INSTANCE);
        HostAddress to = address;
        if (to == null) {
            return;
        }
        if (publishing && media.shared.takeChallenge(port)) {
            wasAnswered = true;
            hasProgressed = true;
        }
        wasAnswered |= outbound.isConnected() || uplink.isHandshaking();
        if (!maintainInbound(nowNs) || mustBeginAnew(to)) {
            begin(to);
        }
        proceed(to, nowNs);
        if (inbound.size() == 1) {
            outbound.schedule(inbound.getFirst().image, () -> {});
        } else {
            outbound.unschedule();
        }
        updateRefusal(nowNs);
        if (isConnected() || refusal() != null) {
            releasePermit();
        } else if (wasAnswered && permit != null) {
            permit.onAnswered();
        }
    }

    private void updateRefusal(long nowNs) {
        if (uplink.takeTurnedAway()) {
            fullNode = node;
            fullAtNs = nowNs;
        } else if (fullNode != null && (nowNs - fullAtNs > FULL_NODE_NS || (isConnected() && fullNode.equals(node)))) {
            fullNode = null;
        }
        Failure failure = uplink.takeFailure();
        if (isConnected()) {
            refusal = null;
        } else if (failure != null) {
            refusal = reasonOf(failure);
        }
    }

    private static @Nullable Reason reasonOf(Failure failure) {
        return switch (failure.cause()) {
            case EXPIRED -> Reason.CERTIFICATE_EXPIRED;
            case UNKNOWN_AUTHORITY, NO_CERTIFICATE -> Reason.UNKNOWN_AUTHORITY;
            case WRONG_ID, DENIED -> Reason.WRONG_ID;
            case PLAIN_TEXT_REFUSED -> Reason.PLAIN_TEXT_REFUSED;
            case OTHER -> null;
        };
    }

    /** @return false if the stream with the node's session has ended */
    private boolean maintainInbound(long nowNs) {
        for (int i = inbound.size() - 1; i >= 0; i--) {
            Inbound stream = inbound.get(i);
            LinkEnd end = stream.image.isClosed() ? LinkEnd.CLOSED : stream.check(nowNs, false);
            if (end != null) {
                outbound.unschedule();
                inbound.remove(i);
                security.abandoned.add(stream.image);
                if (stream.session() != null) {
                    uplink.fail(end.failure());
                    return false;
                }
            }
        }
        return true;
    }

    /** A node that lost or dropped this link hears of it again only through a new one. */
    private boolean mustBeginAnew(HostAddress to) {
        boolean isLost = wasConnected && !isConnected();
        wasConnected = isConnected();
        boolean hasMoved = listening && !wasConnected && !Objects.equals(to.resolved(), node);
        return isLost || hasMoved || life != media.life();
    }

    /** One step on the way: look up the host, listen, publish. */
    private void proceed(HostAddress to, long nowNs) {
        if (!isConnected()) {
            to.refresh(nowNs, config.links().resolveEveryNs());
        }
        InetSocketAddress found = to.resolved();
        if (found == null || !(listening || acquirePermit(found, nowNs))) {
            return;
        }
        if (!listening) {
            inlet.target(channels.listening(channels.anyPortFor(found)));
            listening = true;
        }
        inlet.maintain(nowNs);
        if (!publishing) {
            Subscription subscription = inlet.subscription();
            String endpoint = subscription == null ? null : subscription.resolvedEndpoint();
            if (endpoint == null) {
                if (inlet.failure() == null) {
                    media.hurry();
                }
                return;
            }
            port = Channels.port(endpoint);
            uplink.open(found, port);
            publishing = true;
        }
        spare.maintain(port);
        if (!uplink.maintain(nowNs)) {
            begin(to);
        }
    }

    private boolean acquirePermit(InetSocketAddress to, long nowNs) {
        ConnectPermits permits = ConnectPermits.OF_PROCESS;
        AeronConfig.LinkConfig settings = config.links();
        // Each driver has its own clock.
        long systemNs = System.nanoTime();
        if (systemNs - yieldsUntilNs >= 0) {
            permit = permits.tryAcquire(to, uplink.isSpare, settings.maxOpening(), settings.openingLeaseNs(), systemNs);
        }
        // No link is answered for a round trip after the permits have changed hands.
        if (permits.isAnswering(to)) {
            isQueued = true;
            queueMovedAtNs = nowNs;
        } else if (nowNs - queueMovedAtNs > settings.openingLeaseNs()) {
            isQueued = false;
        }
        node = to;
        return permit != null;
    }

    private void releasePermit() {
        if (permit != null) {
            yieldsUntilNs = permit.wantedUntilNs();
            permit.release();
            permit = null;
        }
    }

    private void onImage(Image image) {
        if (image.initialTermId() == Channels.HANDSHAKE_MARK) {
            security.onAnswerImage(image);
        } else {
            inbound.add(new Inbound(image));
        }
    }

    @Override
    public boolean hasRoom() {
        return isConnected() && outbound.hasRoom();
    }

    @Override
    public boolean send(DirectBuffer frame, int offset, int length) {
        spare.onFrame();
        return isConnected() && outbound.send(frame, offset, length);
    }

    @Override
    public boolean monitorsLink() {
        // A second stream comes from a node that has restarted, and does not know this client.
        return inbound.size() == 1;
    }

    @Override
    public int flush() {
        return closed ? 0 : media.flush();
    }

    @Override
    public int maxFrameLength() {
        return config.links().maxFrameLength();
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            Media.uninterrupted(this::endAttempt);
            portProbe.close();
            media.hurry();
        }
    }

    /** Leaves the streams to the driver, which sends their last frames before it closes. */
    void onDriverClosing() {
        closed = true;
        releasePermit();
        portProbe.close();
    }

    boolean isClosed() {
        return closed;
    }

    private final class Inbound extends FrameAssembler {
        Inbound(Image image) {
            super(image, security, true);
        }

        @Override
        boolean acceptsPlainText() {
            return security.isOff() || (uplink.hasSentPlainText() && !security.isRequired());
        }

        @Override
        @Nullable
        TlsSession claim(long token) {
            return uplink.claim(token);
        }

        @Override
        void onProgress(DirectBuffer buffer, int offset, int length) {
            if (handler != null) {
                handler.onProgress();
            }
        }

        @Override
        void onFrame(DirectBuffer buffer, int offset, int length) {
            if (handler != null) {
                handler.onFrame(buffer, offset, length);
            }
        }
    }
}
