package io.balsa.transport.aeron;

import io.aeron.Image;
import io.aeron.protocol.SetupFlyweight;
import io.balsa.spi.DatagramCounts;
import java.net.InetSocketAddress;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Carries both directions between a client and a node over one pair of UDP ports, so that the link passes NAT and stateful firewalls.
 *
 * <p>Aeron sends each stream from a socket of its own. Here a client sends from the socket on which it listens, and marks its setup frames. The
 * node then replies from its own port to the source of those frames. Data still arrives at listening sockets. The receivers' feedback now
 * arrives there too, and {@link FeedbackRouter} passes it on. Any thread.
 */
final class SharedSockets {
    /** In the TTL field of a setup frame, which only multicast uses. */
    static final int MARK = 0x4e41_5401;

    /** Links that may be between their setup frame and their reply stream, for each one that is allowed. */
    private static final int SETUPS_PER_SESSION = 4;

    final boolean isNode;
    final int maxSetups;
    /** Of the embedded driver, which may be replaced. Loop thread only. */
    final DatagramCounts counts = new DatagramCounts();

    /** On a node: the sources of the latest marked setup frames, and the socket that each reached. */
    private final LinkedHashMap<InetSocketAddress, ReceiveEndpoint> clients = new LinkedHashMap<>();

    /** On a client: the socket of each link. */
    private volatile List<ReceiveEndpoint> listeners = List.of();
    /** On a client: the ports of all its links so far. */
    private final BitSet usedPorts = new BitSet();

    private SharedSockets(boolean isNode, int maxSetups) {
        this.isNode = isNode;
        this.maxSetups = maxSetups;
    }

    static SharedSockets ofNode(int maxSessions) {
        return new SharedSockets(true, SETUPS_PER_SESSION * maxSessions);
    }

    static SharedSockets ofClient() {
        return new SharedSockets(false, 0);
    }

    /** Whether this end sends that stream from a listening socket, and does not receive it. */
    boolean sends(int streamId) {
        return isNode == (streamId == Channels.REPLY_STREAM);
    }

    synchronized void onOpened(ReceiveEndpoint socket) {
        if (!isNode) {
            listeners = Stream.concat(listeners.stream(), Stream.of(socket)).toList();
            usedPorts.set(socket.port());
        }
    }

    synchronized void onClosed(ReceiveEndpoint socket) {
        clients.values().removeIf(socket::equals);
        listeners = listeners.stream().filter(other -> other != socket).toList();
    }

    /** A node has admitted a stream. */
    synchronized void onSetup(SetupFlyweight setup, InetSocketAddress source, ReceiveEndpoint socket) {
        clients.remove(source);
        if (isNode && setup.ttl() == MARK) {
            clients.put(source, socket);
            if (clients.size() > maxSetups) {
                clients.pollFirstEntry();
            }
        }
    }

    /** Where a node replies to a new stream. Without the mark, that is the port that the sender names. */
    synchronized InetSocketAddress replyAddress(Image image) {
        InetSocketAddress named = Channels.replyAddress(image);
        InetSocketAddress source = new InetSocketAddress(named.getAddress(), Channels.port(image.sourceIdentity()));
        return clients.containsKey(source) ? source : named;
    }

    /** The socket from which a node replies to that address; null if it did not send the mark. */
    synchronized @Nullable ReceiveEndpoint socketToward(InetSocketAddress client) {
        return clients.get(client);
    }

    /** On a client: whether the node has answered a setup frame of the link at that port since the last call. */
    boolean takeChallenge(int port) {
        return socketOf(Channels.sessionId(port, 0)) instanceof ReceiveEndpoint socket && socket.takeProbe();
    }

    /** Whether that session belongs to a link that this client has closed. */
    synchronized boolean isAbandoned(int sessionId) {
        return socketOf(sessionId) == null && usedPorts.get(Channels.replyPort(sessionId));
    }

    /** The socket from which a client sends that session; null once its link is closed, and on a node. */
    @Nullable
    ReceiveEndpoint socketOf(int sessionId) {
        List<ReceiveEndpoint> all = listeners;
        for (int i = 0; i < all.size(); i++) {
            if (all.get(i).port() == Channels.replyPort(sessionId)) {
                return all.get(i);
            }
        }
        return null;
    }
}
