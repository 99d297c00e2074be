package io.balsa.transport.aeron;

import io.aeron.Image;
import io.balsa.spi.TransportException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/**
 * Names of Aeron channels and streams. Hosts are numeric here, always: Aeron would look names up on the thread that drives
 * it, and that is the loop.
 */
final class Channels {
    /** Frames between members. */
    static final int PEER_STREAM = 1;
    /** Frames from clients to a member, at the member's port. */
    static final int CLIENT_STREAM = 2;
    /** Frames from a member to one client, at the client's port. */
    static final int REPLY_STREAM = 3;
    /** A member's side of a TLS handshake, at the other member's port. */
    static final int PEER_DIAL_STREAM = 4;
    /** A client's side of a TLS handshake, at the member's port. The other side is on {@link #REPLY_STREAM}. */
    static final int CLIENT_DIAL_STREAM = 5;
    /** The other side of {@link #PEER_DIAL_STREAM}, at the port of the member that dialed. */
    static final int ANSWER_STREAM = 6;

    /** The shortest that Aeron allows. */
    static final int HANDSHAKE_TERM_LENGTH = 64 * 1024;

    /** Aeron's initial term id is arbitrary and part of the setup frame, so it can mark a stream. This marks a handshake. */
    static final int HANDSHAKE_MARK = 0x544c5301;
    /** Marks the handshake of a dialer that will not fall back to plain text. */
    static final int REQUIRED_HANDSHAKE_MARK = 0x544c5302;
    /** Marks the data stream of a sender that uses TLS if it can. */
    static final int TLS_DATA_MARK = 0x544c5303;

    /** In the flags of a spare link's setup frames. Aeron assigns its own from the highest bit down. */
    static final byte SPARE_FLAG = 1;

    private static final int PORT_SHIFT = 16;
    private static final String PREFIX = "aeron:udp?endpoint=";
    /** Aeron's defaults, which a system property or an external driver may have changed for other streams. */
    private static final String RELIABLE = "|reliable=true|tether=true|rejoin=true";

    final SourceAddresses sources;

    private final AeronConfig config;
    private final SocketBuffers buffers;
    private final NarrowPaths narrowPaths;

    Channels(AeronConfig config, SocketBuffers buffers, SourceAddresses sources, NarrowPaths narrowPaths) {
        this.narrowPaths = narrowPaths;
        this.sources = sources;
        this.config = config;
        this.buffers = buffers;
    }

    /** Where to listen. */
    String listening(InetSocketAddress at) {
        return PREFIX + endpoint(at) + "|so-rcvbuf=" + buffers.receiveBuffer() + "|rcv-wnd=" + buffers.receiveWindow()
                + RELIABLE + externalCongestionControl();
    }

    /**
     * A driver that the user runs does not have {@link CongestionWindow}. It gets the nearest that Aeron offers by name: CUBIC, and a NAK delay
     * whose hundredfold, the delay of a repeated NAK, outlasts most round trips.
     */
    private String externalCongestionControl() {
        boolean isExternal = config.driver().mode() == AeronConfig.DriverMode.EXTERNAL;
        return isExternal && config.udp().congestionControl() ? "|cc=cubic|nak-delay=500us" : "";
    }

    /** To a member's port, from a member. */
    String toPeer(InetSocketAddress to) {
        return sending(to, config.links().termLength());
    }

    /** The session id of a sender that listens at {@code replyPort}; see {@link #replyAddress}. */
    static int sessionId(int replyPort, int nonce) {
        return replyPort << PORT_SHIFT | nonce & 0xffff;
    }

    static boolean isFromClient(int streamId) {
        return streamId == CLIENT_STREAM || streamId == CLIENT_DIAL_STREAM;
    }

    static int replyPort(int sessionId) {
        return sessionId >>> PORT_SHIFT;
    }

    /** To a member's port, from a client. */
    String toNode(InetSocketAddress to, int sessionId) {
        return sending(to, config.links().clientTermLength()) + "|session-id=" + sessionId;
    }

    /** To a member's port, from a member or client whose mode is not off. */
    String tlsData(InetSocketAddress to, boolean isFromMember, int sessionId) {
        return (isFromMember ? toPeer(to) + "|session-id=" + sessionId : toNode(to, sessionId)) + marked(TLS_DATA_MARK);
    }

    /** Either direction of a handshake. */
    String handshake(InetSocketAddress to, int sessionId, boolean isRequired) {
        return sending(to, HANDSHAKE_TERM_LENGTH, AeronConfig.UdpConfig.MTU_MIN) + "|session-id=" + sessionId
                + marked(isRequired ? REQUIRED_HANDSHAKE_MARK : HANDSHAKE_MARK);
    }

    private static String marked(int mark) {
        return "|init-term-id=" + mark + "|term-id=" + mark + "|term-offset=0";
    }

    /** To a client. */
    String toClient(InetSocketAddress to) {
        return sending(to, config.links().clientTermLength());
    }

    private String sending(InetSocketAddress to, int termLength) {
        if (narrowPaths.isNarrow(to.getAddress())) {
            return sending(to, termLength, NarrowPaths.MTU);
        }
        return sending(
                to,
                termLength,
                to.getAddress().isLoopbackAddress()
                        ? buffers.loopbackMtu()
                        : config.udp().mtu());
    }

    private String sending(InetSocketAddress to, int termLength, int mtu) {
        return PREFIX + endpoint(to) + "|term-length=" + termLength + "|mtu=" + mtu
                + "|so-sndbuf=" + buffers.sendBuffer()
                + "|sparse=" + config.driver().sparse()
                + "|linger=500ms" + localInterface(to);
    }

    /** Aeron binds a sending socket to the JVM's wildcard address. With {@code java.net.preferIPv6Addresses}, an IPv4 socket refuses that. */
    private String localInterface(InetSocketAddress to) {
        if (config.driver().mode() == AeronConfig.DriverMode.EXTERNAL
                && sources.toward(to) instanceof InetAddress own) {
            return "|interface=" + endpoint(new InetSocketAddress(own, 0));
        }
        boolean prefersV6 = new InetSocketAddress(0).getAddress() instanceof Inet6Address;
        return prefersV6 && !(to.getAddress() instanceof Inet6Address) ? "|interface=0.0.0.0:0" : "";
    }

    /**
     * Where a client hears: the host its datagrams come from, and the port it wrote into the upper half of its session id.
     */
    static InetSocketAddress replyAddress(Image client) {
        String source = client.sourceIdentity();
        String host = source.substring(0, source.lastIndexOf(':'));
        int port = replyPort(client.sessionId());
        return new InetSocketAddress(InetAddress.ofLiteral(unbracketed(host)), port);
    }

    /** The port of an endpoint as Aeron prints it. */
    static int port(String endpoint) {
        return Integer.parseInt(endpoint.substring(endpoint.lastIndexOf(':') + 1));
    }

    /**
     * Where a client listens: any free port, at the address from which it reaches that node. That is all addresses of the family while there is no
     * route, and beyond loopback for an external driver, which may run in another network namespace.
     */
    InetSocketAddress anyPortFor(InetSocketAddress node) {
        if (node.getAddress().isLoopbackAddress() || config.driver().mode() != AeronConfig.DriverMode.EXTERNAL) {
            try {
                InetAddress own = ListenAddresses.localAddressFor(node).getAddress();
                if (!own.isLinkLocalAddress()) {
                    return new InetSocketAddress(own, 0);
                }
            } catch (TransportException noRoute) {
                // Sending reports it, and succeeds as soon as there is a route.
            }
        }
        boolean v6 = node.getAddress() instanceof Inet6Address;
        return new InetSocketAddress(InetAddress.ofLiteral(v6 ? "::" : "0.0.0.0"), 0);
    }

    private static String unbracketed(String host) {
        return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    }

    static String endpoint(InetSocketAddress address) {
        String host = address.getAddress().getHostAddress();
        return (address.getAddress() instanceof Inet6Address ? "[" + host + "]" : host) + ":" + address.getPort();
    }
}
