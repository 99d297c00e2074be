package io.balsa.transport.aeron;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.balsa.api.Member;
import io.balsa.api.Membership;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.DatagramChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A relay on the loopback interface in front of every member of a test, and of every client that uses it. It looks for texts in the datagrams
 * and may replace those with data. It has no thread: the test calls {@link #turn}.
 */
final class Wiretap implements AutoCloseable {
    static final int DATA_HEADER_LENGTH = DataHeaderFlyweight.HEADER_LENGTH;

    private static final int SESSION_IN_CONTROL_FRAME = 8;

    /** The members at the relay's addresses. */
    final Membership membership;

    private final List<String> watched;
    private final Set<String> seen = ConcurrentHashMap.newKeySet();
    private final List<Port> ports = new ArrayList<>();
    /** A client's port and the relay's port in front of it, both ways. Session ids hold the port for replies. */
    private final Map<Integer, Integer> swaps = new HashMap<>();

    private final ByteBuffer buffer = ByteBuffer.allocate(1 << 16).order(ByteOrder.LITTLE_ENDIAN);
    private Function<byte[], List<byte[]>> filter = List::of;
    private Predicate<byte[]> isDropped = datagram -> false;
    private boolean removesMarks;

    Wiretap(Membership real, String... watched) {
        this.watched = List.of(watched);
        membership = Membership.of(real.all().stream()
                .map(member -> new Member(
                        member.id(), "127.0.0.1:" + relayTo(Channels.port(member.address())), member.priority()))
                .toList());
    }

    private int relayTo(int port) {
        ports.add(new Port(port));
        return ports.getLast().front.socket().getLocalPort();
    }

    String address(int id) {
        return membership.all().get(id - 1).address();
    }

    /** The watched texts that have passed. */
    Set<String> seen() {
        return seen;
    }

    /** Replaces each datagram that has data with the result. */
    void filter(Function<byte[], List<byte[]>> replacement) {
        filter = replacement;
    }

    /** Drops these datagrams, of any type. */
    void drop(Predicate<byte[]> which) {
        isDropped = which;
    }

    static int streamOf(byte[] datagram) {
        return ByteBuffer.wrap(datagram)
                .order(ByteOrder.LITTLE_ENDIAN)
                .getInt(DataHeaderFlyweight.STREAM_ID_FIELD_OFFSET);
    }

    /** Clients then look like those of a release without {@link SharedSockets}. */
    void removeMarks() {
        removesMarks = true;
    }

    /** How many sockets of nodes have sent to the port that a client named, instead of to the source of the client's datagrams. */
    int unsolicited() {
        return ports.stream()
                .skip(membership.all().size())
                .mapToInt(port -> port.backs.size())
                .sum();
    }

    /** Gives each sender a new source port, as a NAT does that has lost its table. */
    void changeMappings() throws IOException {
        for (Port port : ports) {
            for (DatagramChannel back : port.backs.values()) {
                back.close();
            }
            port.backs.clear();
        }
    }

    void turn() {
        try {
            for (int i = 0; i < ports.size(); i++) {
                ports.get(i).turn();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private @Nullable SocketAddress receive(DatagramChannel channel) throws IOException {
        SocketAddress from = channel.receive(buffer.clear());
        buffer.flip();
        return from;
    }

    private void pass(DatagramChannel by, SocketAddress to) throws IOException {
        int type = buffer.getShort(HeaderFlyweight.TYPE_FIELD_OFFSET);
        swapPort(type);
        if (removesMarks && type == HeaderFlyweight.HDR_TYPE_SETUP) {
            new SetupFlyweight(buffer).ttl(0);
        }
        byte[] datagram = new byte[buffer.remaining()];
        buffer.get(datagram);
        String text = new String(datagram, StandardCharsets.ISO_8859_1);
        watched.stream().filter(text::contains).forEach(seen::add);
        if (isDropped.test(datagram)) {
            return;
        }
        boolean hasData = type == HeaderFlyweight.HDR_TYPE_DATA && datagram.length > DATA_HEADER_LENGTH;
        for (byte[] sent : hasData ? filter.apply(datagram) : List.of(datagram)) {
            by.send(ByteBuffer.wrap(sent), to);
        }
    }

    private void swapPort(int type) {
        boolean isFromSender = type == HeaderFlyweight.HDR_TYPE_DATA
                || type == HeaderFlyweight.HDR_TYPE_PAD
                || type == HeaderFlyweight.HDR_TYPE_SETUP;
        int sessionAt = isFromSender ? DataHeaderFlyweight.SESSION_ID_FIELD_OFFSET : SESSION_IN_CONTROL_FRAME;
        int port = Short.toUnsignedInt(buffer.getShort(sessionAt + Short.BYTES));
        int stream = buffer.getInt(sessionAt + Integer.BYTES);
        if (stream != Channels.CLIENT_STREAM
                && stream != Channels.CLIENT_DIAL_STREAM
                && stream != Channels.REPLY_STREAM) {
            return;
        }
        if (type == HeaderFlyweight.HDR_TYPE_SETUP && stream != Channels.REPLY_STREAM && !swaps.containsKey(port)) {
            int front = relayTo(port);
            swaps.put(port, front);
            swaps.put(front, port);
        }
        buffer.putShort(sessionAt + Short.BYTES, swaps.getOrDefault(port, port).shortValue());
    }

    private static DatagramChannel open() {
        try {
            DatagramChannel channel = DatagramChannel.open();
            channel.setOption(StandardSocketOptions.SO_RCVBUF, 4 << 20).configureBlocking(false);
            return channel.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        for (Port port : ports) {
            port.front.close();
            for (DatagramChannel back : port.backs.values()) {
                back.close();
            }
        }
    }

    private final class Port {
        final DatagramChannel front = open();
        final Map<SocketAddress, DatagramChannel> backs = new HashMap<>();
        private final InetSocketAddress target;

        Port(int target) {
            this.target = new InetSocketAddress(InetAddress.getLoopbackAddress(), target);
        }

        void turn() throws IOException {
            for (SocketAddress from = receive(front); from != null; from = receive(front)) {
                pass(backs.computeIfAbsent(from, _ -> open()), target);
            }
            for (Map.Entry<SocketAddress, DatagramChannel> back : backs.entrySet()) {
                while (receive(back.getValue()) != null) {
                    pass(front, back.getKey());
                }
            }
        }
    }
}
