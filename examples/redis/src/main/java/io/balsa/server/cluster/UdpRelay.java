package io.balsa.server.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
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
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.agrona.CloseHelper;

/**
 * Relays datagrams to ports of the loopback interface, and their replies back, through filters that may drop, delay or alter them. Like a NAT,
 * it gives each sender a socket of its own. Either one thread calls {@link #turn}, or {@link #start} does so after all ports were added.
 */
public final class UdpRelay implements AutoCloseable {
    private static final int SOCKET_BUFFER = 4 << 20;
    private static final long UNUSED_NS = TimeUnit.SECONDS.toNanos(60);

    /** By the way back to the sender. */
    private final Map<Route, Mapping> mappings = new HashMap<>();

    private final ByteBuffer datagram = ByteBuffer.allocateDirect(1 << 16).order(ByteOrder.LITTLE_ENDIAN);
    private final Selector selector = Selector.open();

    /** Sees the datagrams of one sender, and the replies. */
    public interface Filter {
        /** The datagram is dropped unless this sends it on its route. The buffer is reused afterwards. */
        void onDatagram(ByteBuffer datagram, Route route) throws IOException;
    }

    /** Where a datagram goes next. */
    public record Route(DatagramChannel from, SocketAddress to, boolean isReply) {
        public void send(ByteBuffer datagram) throws IOException {
            from.send(datagram, to);
        }
    }

    private record Port(SocketAddress target, Function<ByteBuffer, Filter> filters) {}

    private static final class Mapping {
        final Route forward;
        final Route back;
        final Filter filter;
        long usedAtNs;

        Mapping(Route forward, Route back, Filter filter) {
            this.forward = forward;
            this.back = back;
            this.filter = filter;
        }
    }

    public UdpRelay() throws IOException {}

    /**
     * @param filters chooses a sender's filter by its first datagram
     * @return a new port that relays to the target
     */
    public int add(int targetPort, Function<ByteBuffer, Filter> filters) throws IOException {
        return add(loopback(0), targetPort, filters);
    }

    /** The same at a given address. */
    public int add(SocketAddress address, int targetPort, Function<ByteBuffer, Filter> filters) throws IOException {
        DatagramChannel front = open(address);
        front.register(selector, SelectionKey.OP_READ, new Port(loopback(targetPort), filters));
        return front.socket().getLocalPort();
    }

    /** Relays on a thread of its own until it is closed. */
    public void start() {
        Thread.ofPlatform().daemon().name("udp-relay").start(() -> {
            try {
                while (selector.isOpen()) {
                    selector.select();
                    turn();
                }
            } catch (IOException | RuntimeException e) {
                if (selector.isOpen()) {
                    System.err.println("balsa: the UDP relay has failed: " + e);
                }
            }
        });
    }

    /** Passes all that has arrived to the filters. */
    public synchronized void turn() {
        try {
            selector.selectNow();
            for (SelectionKey key : selector.selectedKeys()) {
                drain((DatagramChannel) key.channel(), key.attachment());
            }
            selector.selectedKeys().clear();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void drain(DatagramChannel channel, Object owner) throws IOException {
        SocketAddress sender;
        while (channel.isOpen() && (sender = channel.receive(datagram.clear())) != null) {
            datagram.flip();
            if (owner instanceof Port port) {
                Mapping mapping = mappingOf(port, new Route(channel, sender, true));
                mapping.usedAtNs = System.nanoTime();
                mapping.filter.onDatagram(datagram, mapping.forward);
            } else if (owner instanceof Mapping mapping) {
                mapping.filter.onDatagram(datagram, mapping.back);
            }
        }
    }

    private Mapping mappingOf(Port port, Route back) throws IOException {
        Mapping mapping = mappings.get(back);
        if (mapping == null) {
            // Each start of a member sends from new sockets.
            forgetSenders(UNUSED_NS);
            mapping = new Mapping(new Route(open(loopback(0)), port.target, false), back, port.filters.apply(datagram));
            mapping.forward.from.register(selector, SelectionKey.OP_READ, mapping);
            mappings.put(back, mapping);
        }
        return mapping;
    }

    /** Closes the sockets of the senders that have been silent for so long. Their next datagrams get new source ports. */
    public synchronized void forgetSenders(long silentNs) throws IOException {
        for (Mapping mapping : List.copyOf(mappings.values())) {
            if (System.nanoTime() - mapping.usedAtNs >= silentNs) {
                mappings.remove(mapping.back);
                mapping.forward.from.close();
            }
        }
    }

    private static InetSocketAddress loopback(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    private static DatagramChannel open(SocketAddress address) throws IOException {
        DatagramChannel channel = DatagramChannel.open();
        channel.setOption(StandardSocketOptions.SO_RCVBUF, SOCKET_BUFFER).configureBlocking(false);
        return channel.bind(address);
    }

    @Override
    public synchronized void close() {
        if (selector.isOpen()) {
            selector.keys().forEach(key -> CloseHelper.quietClose(key.channel()));
            CloseHelper.quietClose(selector);
        }
    }
}
