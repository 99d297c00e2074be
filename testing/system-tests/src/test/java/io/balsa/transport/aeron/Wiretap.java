package io.balsa.transport.aeron;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.server.cluster.UdpRelay;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;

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
    private final UdpRelay relay = new UdpRelay();
    /** A client's port and the relay's port in front of it, both ways. Session ids hold the port for replies. */
    private final Map<Integer, Integer> swaps = new HashMap<>();

    private Function<byte[], List<byte[]>> filter = List::of;
    private Predicate<byte[]> isDropped = datagram -> false;
    private boolean removesMarks;
    private int unsolicited;

    Wiretap(Membership real, String... watched) throws IOException {
        this.watched = List.of(watched);
        List<Member> members = new ArrayList<>();
        for (Member member : real.all()) {
            int port = relay.add(Channels.port(member.address()), _ -> this::pass);
            members.add(new Member(member.id(), "127.0.0.1:" + port, member.priority()));
        }
        membership = Membership.of(members);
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
        return unsolicited;
    }

    /** Gives each sender a new source port, as a NAT does that has lost its table. */
    void changeMappings() throws IOException {
        relay.forgetSenders(0);
    }

    void turn() {
        relay.turn();
    }

    private void pass(ByteBuffer buffer, UdpRelay.Route route) throws IOException {
        int type = buffer.getShort(HeaderFlyweight.TYPE_FIELD_OFFSET);
        swapPort(buffer, type);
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
            route.send(ByteBuffer.wrap(sent));
        }
    }

    private void swapPort(ByteBuffer buffer, int type) throws IOException {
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
            int front = relay.add(port, _ -> {
                unsolicited++;
                return this::pass;
            });
            swaps.put(port, front);
            swaps.put(front, port);
        }
        buffer.putShort(sessionAt + Short.BYTES, swaps.getOrDefault(port, port).shortValue());
    }

    @Override
    public void close() {
        relay.close();
    }
}
