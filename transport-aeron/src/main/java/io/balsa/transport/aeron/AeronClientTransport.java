package io.balsa.transport.aeron;

import io.aeron.Image;
import io.aeron.Subscription;
import io.balsa.api.Reason;
import io.balsa.internal.security.Credentials;
import io.balsa.internal.security.TlsFailures.Failure;
import io.balsa.spi.ClientTransport;
import io.balsa.spi.TransportException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * {@link ClientTransport} over Aeron UDP. Each link listens on a new port, and puts its number into the session id that it publishes with,
 * so that the node knows where to reply. A broken link reconnects to the same address until {@link #connect} names another. The keys of {@code balsa.security} in the {@link AeronConfig} turn on mutual TLS.
 */
public final class AeronClientTransport implements ClientTransport {
    /** One node answers; the rest is what earlier lives of it left, or strangers. */
    private static final int MAX_SESSIONS = 64;

    private static final int MAX_HOSTS = 256;

    /** How long a full node is remembered. The client tries the others meanwhile, which only send it back. */
    private static final long FULL_NODE_NS = 5_000_000_000L;

    private final AeronConfig config;
    private final Media media;
    private final Channels channels;
    private final ErrorLog log;
    private final Inlet inlet;
    private final LinkSecurity security;
    private final Uplink uplink;
    private final Outbound outbound;
    private final List<Inbound> inbound = new ArrayList<>();
    /** Kept, because a client goes from one to the next and back: names are looked up as often as is configured, not with each try. */
    private final Map<String, HostAddress> hosts = new HashMap<>();

    private @Nullable HostAddress address;
    private @Nullable InetSocketAddress node;
    private final Runnable maintenance = this::maintain;
    private @Nullable FrameHandler handler;
    private @Nullable Reason refusal;
    private @Nullable InetSocketAddress fullNode;
    private long fullAtNs;
    private boolean listening;
    private boolean publishing;
    private boolean wasConnected;
    private long changedAtNs;
    private long life;
    private boolean closed;

    private AeronClientTransport(LinkSecurity security) {
        this.security = security;
        config = security.config;
        media = security.media;
        channels = security.channels;
        log = security.log;
        inlet = new Inlet(media, Channels.REPLY_STREAM, config.links(), log, this::onImage);
        uplink = new Uplink(security, null);
        outbound = uplink.outbound;
    }

    /** As {@link #open(AeronConfig)}, with the defaults. */
    public static AeronClientTransport open() {
        return open(AeronConfig.defaults());
    }

    /**
     * Starts a media driver, or connects to an external one.
     *
     * @throws TransportException when the driver cannot be started or reached, or the keys cannot be used
     */
    public static AeronClientTransport open(AeronConfig config) {
        ErrorLog log = new ErrorLog("client");
        SocketBuffers buffers = SocketBuffers.probe(config.udp(), log);
        DriverSpace space = DriverSpace.ofClient(config.links());
        LinkSecurity security = LinkSecurity.open(
                () -> Credentials.open(config.security()),
                config,
                log,
                gate -> new DriverStarter(
                        "client",
                        config,
                        buffers,
                        space,
                        MAX_SESSIONS,
                        gate,
                        new Rejections(),
                        SharedSockets.ofClient(),
                        null,
                        log));
        log.opened();
        return new AeronClientTransport(security);
    }

    /** What tests take away underneath. */
    Media media() {
        return media;
    }

    LinkSecurity linkSecurity() {
        return security;
    }

    @Override
    public void connect(String address) {
        if (hosts.size() >= MAX_HOSTS) {
            hosts.clear();
        }
        begin(hosts.computeIfAbsent(address, text -> new HostAddress(text, log)));
    }

    private void begin(HostAddress to) {
        uplink.close();
        inlet.close();
        inbound.clear();
        address = to;
        listening = false;
        publishing = false;
        wasConnected = false;
        changedAtNs = media.nowNs();
        life = media.life();
        media.hurry();
    }

    @Override
    public boolean isConnected() {
        return !closed && publishing && outbound.isConnected() && outbound.acceptsFrames() && !inbound.isEmpty();
    }

    @Override
    public boolean isHandshaking() {
        boolean isAnswered = publishing && media.shared.wasChallenged() && refusal() == null;
        return (isAnswered || uplink.isHandshaking() || uplink.hasSession()) && !isConnected();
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
        int work = media.receive();
        if (media.hasTurned()) {
            Media.uninterrupted(maintenance);
        }
        work += uplink.poll();
        int frames = 0;
        for (int i = 0; i < inbound.size() && frames < limit; i++) {
            Inbound next = inbound.get(i);
            frames += next.poll(limit - frames);
        }
        return work + frames;
    }

    private void maintain() {
        long nowNs = media.nowNs();
        security.maintain(nowNs);
        HostAddress to = address;
        if (to == null) {
            return;
        }
        if (!maintainInbound(nowNs) || mustBeginAnew(to, nowNs)) {
            begin(to);
        }
        proceed(to, nowNs);
        if (inbound.size() == 1) {
            outbound.schedule(inbound.getFirst().image, () -> {});
        } else {
            outbound.unschedule();
        }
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
            case WRONG_ID -> Reason.WRONG_ID;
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
    private boolean mustBeginAnew(HostAddress to, long nowNs) {
        if (life != media.life()) {
            return true;
        }
        boolean connected = isConnected();
        if (connected != wasConnected) {
            boolean lost = wasConnected;
            wasConnected = connected;
            changedAtNs = nowNs;
            return lost;
        }
        boolean hasMoved = !Objects.equals(to.resolved(), node);
        return publishing
                && !connected
                && (hasMoved || (nowNs - changedAtNs > config.links().livenessNs() && !uplink.isConnecting(nowNs)));
    }

    /** One step on the way: look up the host, listen, publish. */
    private void proceed(HostAddress to, long nowNs) {
        if (!isConnected()) {
            to.refresh(nowNs, config.links().resolveEveryNs());
        }
        InetSocketAddress found = to.resolved();
        if (found == null) {
            return;
        }
        if (!listening) {
            inlet.target(channels.listening(Channels.anyPort(found)));
            listening = true;
        }
        inlet.maintain(nowNs);
        Subscription subscription = inlet.subscription();
        String endpoint = subscription == null ? null : subscription.resolvedEndpoint();
        if (endpoint == null) {
            media.hurry();
            return;
        }
        if (!publishing) {
            uplink.open(found, Channels.port(endpoint));
            node = found;
            publishing = true;
        }
        if (!uplink.maintain(nowNs)) {
            begin(to);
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
        return isConnected() && outbound.send(frame, offset, length);
    }

    @Override
    public boolean await(long ns) {
        return !closed && media.await(ns);
    }

    /** @hidden Internal, not part of the API. */
    @Override
    public boolean awaitAny(List<ClientTransport> all, long ns) {
        Sockets own = media.socketsToAwait();
        if (own == null) {
            return false;
        }
        long sleepNs = ns;
        for (int i = 0; i < all.size() && sleepNs >= 0; i++) {
            if (!(all.get(i) instanceof AeronClientTransport other
                    && other.media.socketsToAwait() instanceof Sockets sockets)) {
                return false;
            }
            own.watch(sockets);
            sleepNs = other.media.prepareToSleep(sleepNs);
        }
        if (sleepNs >= 0) {
            own.await(sleepNs);
        }
        return true;
    }

    /** @hidden Internal, not part of the API. */
    @Override
    public boolean monitorsLink() {
        // A second stream comes from a node that has restarted, and does not know this client.
        return inbound.size() == 1;
    }

    @Override
    public void wake() {
        media.wake();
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
            security.close();
        }
    }

    private final class Inbound extends FrameAssembler {
        Inbound(Image image) {
            super(image, security);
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
