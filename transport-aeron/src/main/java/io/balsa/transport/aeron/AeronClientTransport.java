package io.balsa.transport.aeron;

import io.balsa.api.Reason;
import io.balsa.internal.security.Credentials;
import io.balsa.spi.ClientTransport;
import io.balsa.spi.MultiLinkTransport;
import io.balsa.spi.TransportException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * {@link ClientTransport} over Aeron UDP. All links of a client share its media driver. A broken link reconnects to the same address until
 * {@link #connect} names another. An attempt to connect has no timeout here: the caller begins the next with {@code connect}, as Balsa's
 * clients do. The keys of {@code balsa.security} in the {@link AeronConfig} turn on mutual TLS.
 */
public final class AeronClientTransport implements ClientTransport, MultiLinkTransport {
    /** One node answers; the rest is what earlier lives of it left, or strangers. */
    private static final int MAX_SESSIONS = 64;

    private static final int MAX_HOSTS = 256;

    private final Media media;
    private final LinkSecurity security;
    private final boolean isOperator;
    private final List<NodeLink> links = new ArrayList<>();
    /** The one that {@link #connect} opens. */
    private final NodeLink own;
    /** Kept, because a client goes from one to the next and back: names are looked up as often as is configured, not with each try. */
    private final Map<String, HostAddress> hosts = new HashMap<>();

    private final Runnable maintenance = this::maintain;
    private boolean closed;

    private AeronClientTransport(LinkSecurity security, boolean isOperator) {
        this.isOperator = isOperator;
        this.security = security;
        media = security.media;
        own = addLink();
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
        return open(config, false);
    }

    /**
     * As {@link #open(AeronConfig)}, for the commands of an operator. A node admits a few such links beyond {@code balsa.limits.max-clients}.
     *
     * @hidden Internal, not part of the API.
     */
    public static AeronClientTransport openForOperator(AeronConfig config) {
        return open(config, true);
    }

    private static AeronClientTransport open(AeronConfig config, boolean isOperator) {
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
                        SourceAddresses.NONE,
                        new NarrowPaths(log, System::nanoTime),
                        null,
                        log));
        log.opened();
        return new AeronClientTransport(security, isOperator);
    }

    /** What tests take away underneath. */
    Media media() {
        return media;
    }

    LinkSecurity linkSecurity() {
        return security;
    }

    /** @hidden Internal, not part of the API. */
    @Override
    public ClientTransport openLink() {
        return addLink();
    }

    private NodeLink addLink() {
        NodeLink link = new NodeLink(security, this::host, isOperator);
        links.add(link);
        return link;
    }

    private HostAddress host(String address) {
        if (hosts.size() >= MAX_HOSTS) {
            hosts.clear();
        }
        return hosts.computeIfAbsent(address, text -> new HostAddress(text, security.log));
    }

    /** @hidden Internal, not part of the API. */
    @Override
    public boolean hasRoomForLinks(int count) {
        long bytes = count * DriverSpace.linkBytes(security.config.links().clientTermLength());
        return !(media.driver() instanceof Driver driver) || driver.hasRoomFor(bytes);
    }

    @Override
    public void connect(String address) {
        own.connect(address);
    }

    @Override
    public boolean isConnected() {
        return own.isConnected();
    }

    @Override
    public boolean isHandshaking() {
        return own.isHandshaking();
    }

    /** @hidden Internal, not part of the API. */
    @Override
    public boolean takeHandshakeProgress() {
        return own.takeHandshakeProgress();
    }

    @Override
    public @Nullable Reason refusal() {
        return own.refusal();
    }

    /** @hidden Internal, not part of the API. */
    @Override
    public boolean isPortClosed(long silentNs) {
        return own.isPortClosed(silentNs);
    }

    /** @hidden Internal, not part of the API. */
    @Override
    public void setSpare(boolean isSpare) {
        own.setSpare(isSpare);
    }

    /** @hidden Internal, not part of the API. */
    @Override
    public String triedAddresses() {
        return own.triedAddresses();
    }

    @Override
    public int poll(FrameHandler to, int limit) {
        if (closed) {
            return 0;
        }
        int work = media.receive();
        if (media.hasTurned()) {
            Media.uninterrupted(maintenance);
        }
        return work + own.poll(to, limit);
    }

    private void maintain() {
        long nowNs = media.nowNs();
        security.maintain(nowNs);
        links.removeIf(NodeLink::isClosed);
        for (int i = 0; i < links.size(); i++) {
            links.get(i).maintain(nowNs);
        }
    }

    @Override
    public boolean hasRoom() {
        return own.hasRoom();
    }

    @Override
    public boolean send(DirectBuffer frame, int offset, int length) {
        return own.send(frame, offset, length);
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
        return own.monitorsLink();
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
        return own.maxFrameLength();
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            links.forEach(NodeLink::onDriverClosing);
            security.close();
        }
    }
}
