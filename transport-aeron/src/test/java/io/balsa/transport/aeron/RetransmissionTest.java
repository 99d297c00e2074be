package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import io.aeron.protocol.HeaderFlyweight;
import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.spi.Transport;
import io.balsa.spi.TransportHandler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.DatagramChannel;
import java.util.List;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The smallest test of a loss, so that the first tier has one. {@code CongestedLinkTest} has lossy links under load. */
class RetransmissionTest implements TransportHandler {
    private static final int FRAME = 20_000;
    private static final int MTU = 1344;
    private static final int LOST = 3;

    private final ByteBuffer datagram = ByteBuffer.allocate(1 << 16).order(ByteOrder.LITTLE_ENDIAN);
    private @Nullable SocketAddress sender;
    private int fullDatagrams;
    private int arrivedBytes;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLostDatagramIsSentAgain(boolean hasOffload) throws IOException {
        try (AeronFixture fixture = new AeronFixture(Configs.ethernet(hasOffload));
                DatagramChannel relay = DatagramChannel.open()) {
            InetAddress loopback = InetAddress.ofLiteral("127.0.0.1");
            relay.bind(new InetSocketAddress(loopback, 0)).configureBlocking(false);
            AeronTransport one = (AeronTransport) fixture.open(1);
            Transport two = fixture.open(2);
            Turns.prepareOffload(one.media());
            String address =
                    Objects.requireNonNull(fixture.membership().find(2)).address();
            InetSocketAddress receiver = new InetSocketAddress(loopback, Channels.port(address));
            one.connect(Membership.of(List.of(
                    Objects.requireNonNull(fixture.membership().find(1)),
                    new Member(2, "127.0.0.1:" + relay.socket().getLocalPort(), Member.DEFAULT_PRIORITY))));

            UnsafeBuffer frame = new UnsafeBuffer(new byte[FRAME]);
            Turns.until(() -> turn(one) && turn(two) && pass(relay, receiver) && one.send(2, frame, 0, FRAME));
            Turns.until(() -> turn(one) && turn(two) && pass(relay, receiver) && arrivedBytes > 0);

            assertThat(arrivedBytes).isEqualTo(FRAME);
            assertThat(fullDatagrams).isGreaterThan(FRAME / (MTU - 32));
        }
    }

    private boolean turn(Transport transport) {
        transport.poll(this, 10);
        transport.flush();
        return true;
    }

    /** Relays in both directions, and drops one datagram of data. */
    private boolean pass(DatagramChannel relay, InetSocketAddress receiver) {
        try {
            SocketAddress source;
            while ((source = relay.receive(datagram.clear())) != null) {
                datagram.flip();
                boolean isFull = datagram.limit() == MTU
                        && datagram.getShort(HeaderFlyweight.TYPE_FIELD_OFFSET) == HeaderFlyweight.HDR_TYPE_DATA;
                if (source.equals(receiver)) {
                    relay.send(datagram, sender);
                } else if (!isFull || ++fullDatagrams != LOST) {
                    sender = source;
                    relay.send(datagram, receiver);
                }
            }
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void onPeerFrame(DirectBuffer frame, int offset, int length) {
        arrivedBytes += length;
    }

    @Override
    public void onClientFrame(long clientLink, DirectBuffer frame, int offset, int length) {}

    @Override
    public void onClientGone(long clientLink) {}
}
