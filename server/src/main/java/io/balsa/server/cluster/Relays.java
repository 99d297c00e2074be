package io.balsa.server.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * A UDP relay on the loopback interface from each member of a local cluster to each other one, so that the network can be partitioned. A
 * member's file names its relays as the addresses of the others. Clients learn those addresses too, and their links are never cut. Any
 * thread.
 */
public final class Relays implements AutoCloseable {
    private static final int SOCKET_BUFFER = 4 << 20;
    private static final long UNUSED_NS = TimeUnit.SECONDS.toNanos(60);
    private static final long SELECT_MS = 1000;
    /** Where the setup and data frames of Aeron have their stream, and the one that clients send on. */
    private static final int STREAM_OFFSET = 16;

    private static final int CLIENT_STREAM = 2;

    private final Map<List<Integer>, Relay> relays = new HashMap<>();
    private final ByteBuffer datagram = ByteBuffer.allocateDirect(1 << 16).order(ByteOrder.LITTLE_ENDIAN);
    private final Selector selector = Selector.open();
    private final Thread thread = Thread.ofPlatform().daemon().name("relays").unstarted(this::run);
    private volatile boolean isClosed;

    private static final class Relay {
        final DatagramChannel front;
        final InetSocketAddress target;
        final Map<SocketAddress, Link> links = new HashMap<>();
        volatile boolean isCut;

        Relay(DatagramChannel front, InetSocketAddress target) {
            this.front = front;
            this.target = target;
        }
    }

    /** The traffic of one sender's socket, and the flow control that comes back. */
    private static final class Link {
        final Relay relay;
        final SocketAddress sender;
        final DatagramChannel back;
        boolean isOfClient;
        long usedAtNs;

        Link(Relay relay, SocketAddress sender, DatagramChannel back) {
            this.relay = relay;
            this.sender = sender;
            this.back = back;
        }

        boolean isOpen() {
            return isOfClient || !relay.isCut;
        }
    }

    /** @param ports on which the members with the ids 1, 2 and so on listen */
    Relays(List<Integer> ports) throws IOException {
        for (int from = 1; from <= ports.size(); from++) {
            for (int to = 1; to <= ports.size(); to++) {
                if (from != to) {
                    Relay relay = new Relay(open(), loopback(ports.get(to - 1)));
                    relay.front.register(selector, SelectionKey.OP_READ, relay);
                    relays.put(List.of(from, to), relay);
                }
            }
        }
        thread.start();
    }

    private static InetSocketAddress loopback(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    private static DatagramChannel open() throws IOException {
        DatagramChannel channel = DatagramChannel.open();
        channel.setOption(StandardSocketOptions.SO_RCVBUF, SOCKET_BUFFER).configureBlocking(false);
        return channel.bind(loopback(0));
    }

    /** Where one member reaches another. */
    int port(int from, int to) {
        return Objects.requireNonNull(relays.get(List.of(from, to)))
                .front
                .socket()
                .getLocalPort();
    }

    /** Drops what a member sends to the others, what they send to it, both, or nothing. */
    public void cut(int member, boolean outgoing, boolean incoming) {
        relays.forEach((ends, relay) -> {
            if (ends.contains(member)) {
                relay.isCut = ends.getFirst() == member ? outgoing : incoming;
            }
        });
    }

    private void run() {
        try (selector) {
            long tidiedAtNs = System.nanoTime();
            while (!isClosed) {
                selector.select(SELECT_MS);
                for (SelectionKey key : selector.selectedKeys()) {
                    pass(key);
                }
                selector.selectedKeys().clear();
                if (System.nanoTime() - tidiedAtNs >= UNUSED_NS) {
                    closeLinksUnusedSince(tidiedAtNs);
                    tidiedAtNs = System.nanoTime();
                }
            }
            for (SelectionKey key : selector.keys()) {
                key.channel().close();
            }
        } catch (IOException e) {
            System.err.println("balsa: the relays between the hosts have failed: " + e);
        }
    }

    private void pass(SelectionKey key) throws IOException {
        SocketAddress sender = ((DatagramChannel) key.channel()).receive(datagram.clear());
        datagram.flip();
        if (sender != null && key.attachment() instanceof Relay relay) {
            Link link = linkOf(relay, sender);
            link.usedAtNs = System.nanoTime();
            if (link.isOpen()) {
                link.back.send(datagram, relay.target);
            }
        } else if (sender != null && key.attachment() instanceof Link link && link.isOpen()) {
            link.relay.front.send(datagram, link.sender);
        }
    }

    private Link linkOf(Relay relay, SocketAddress sender) throws IOException {
        Link link = relay.links.get(sender);
        if (link == null) {
            link = new Link(relay, sender, open());
            link.isOfClient = datagram.limit() >= STREAM_OFFSET + Integer.BYTES
                    && datagram.getInt(STREAM_OFFSET) == CLIENT_STREAM;
            link.back.register(selector, SelectionKey.OP_READ, link);
            relay.links.put(sender, link);
        }
        return link;
    }

    /** Each start of a member sends from new sockets. */
    private void closeLinksUnusedSince(long sinceNs) throws IOException {
        for (Relay relay : relays.values()) {
            for (Link link : List.copyOf(relay.links.values())) {
                if (link.usedAtNs - sinceNs < 0) {
                    relay.links.remove(link.sender);
                    link.back.close();
                }
            }
        }
    }

    @Override
    public void close() {
        isClosed = true;
        selector.wakeup();
    }
}
