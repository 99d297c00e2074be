package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.aeron.protocol.SetupFlyweight;
import io.balsa.api.Reason;
import io.balsa.spi.ClientTransport;
import io.balsa.spi.ClientTransportContract;
import io.balsa.spi.RecordedFrames;
import io.balsa.spi.Transport;
import io.balsa.spi.TransportFixture;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class AeronClientTransportTest extends ClientTransportContract {
    @Override
    protected TransportFixture fixture() {
        return new AeronFixture(Configs.withoutLivenessTimeout());
    }

    @Test
    void moreClientsThanTheLimitAreNotServedUntilOneGoes() {
        try (AeronFixture fixture = new AeronFixture(Configs.fast())) {
            Transport node = fixture.open(1);
            RecordedFrames heard = new RecordedFrames();
            List<ClientTransport> clients = new ArrayList<>();
            for (int i = 0; i <= AeronFixture.MAX_CLIENTS; i++) {
                ClientTransport client = fixture.openClient();
                client.connect(fixture.membership().find(1).address());
                clients.add(client);
            }
            Turns.until(() -> turn(node, clients, heard) && connected(clients) == AeronFixture.MAX_CLIENTS);
            for (int i = 0; i < 1_000; i++) {
                turn(node, clients, heard);
            }
            assertThat(connected(clients)).isEqualTo(AeronFixture.MAX_CLIENTS);
            Turns.until(() -> turn(node, clients, heard)
                    && clients.stream().anyMatch(client -> client.refusal() == Reason.TOO_MANY_CLIENTS));
            ClientTransport served = clients.stream()
                    .filter(ClientTransport::isConnected)
                    .findFirst()
                    .orElseThrow();
            clients.remove(served);
            served.close();
            Turns.until(() -> turn(node, clients, heard) && connected(clients) == AeronFixture.MAX_CLIENTS);
        }
    }

    /** Linux lets another socket have the same port at another address, unless the first listens on all. */
    @Test
    @Timeout(60)
    @EnabledOnOs(OS.LINUX)
    void aClientListensOnlyAtTheAddressFromWhichItReachesItsNode() throws IOException {
        try (DatagramChannel node = DatagramChannel.open();
                ClientTransport client = AeronClientTransport.open(Configs.fast())) {
            node.bind(new InetSocketAddress("127.0.0.1", 0)).configureBlocking(false);
            ByteBuffer datagram = ByteBuffer.allocateDirect(SetupFlyweight.HEADER_LENGTH);
            client.connect("127.0.0.1:" + node.socket().getLocalPort());
            while (node.receive(datagram.clear()) == null) {
                Turns.turn(client, new RecordedFrames());
            }
            int port = Channels.replyPort(new SetupFlyweight(datagram).sessionId());

            assertThatExceptionOfType(BindException.class)
                    .isThrownBy(() -> new DatagramSocket(new InetSocketAddress("127.0.0.1", port)).close());
            assertThatNoException()
                    .isThrownBy(() -> new DatagramSocket(new InetSocketAddress("127.0.0.99", port)).close());
        }
    }

    /** Such a frame would leave from another socket. The node would allocate a link for it, and blame a firewall for its silence. */
    @Test
    @Timeout(60)
    void anAbandonedAttemptToConnectSendsNoMoreSetupFrames() throws IOException {
        try (DatagramChannel node = DatagramChannel.open();
                ClientTransport client = AeronClientTransport.open(Configs.fast())) {
            node.bind(new InetSocketAddress("127.0.0.1", 0)).configureBlocking(false);
            String address = "127.0.0.1:" + node.socket().getLocalPort();
            ByteBuffer datagram = ByteBuffer.allocateDirect(SetupFlyweight.HEADER_LENGTH);
            client.connect(address);
            for (int setups = 0; setups < 6; ) {
                Turns.turn(client, new RecordedFrames());
                LockSupport.parkNanos(1_000_000);
                if (node.receive(datagram.clear()) != null) {
                    assertThat(new SetupFlyweight(datagram).ttl()).isEqualTo(SharedSockets.MARK);
                    if (++setups == 1) {
                        client.connect(address);
                    }
                }
            }
        }
    }

    @Test
    void aClientTellsASlowNodeFromASilentOne() {
        try (AeronFixture fixture = new AeronFixture(Configs.fast())) {
            AeronTransport node = (AeronTransport) fixture.open(1);
            ClientTransport client = fixture.openClient();
            client.connect(fixture.membership().find(1).address());

            // The driver alone answers the setup frame, but opens no reply stream.
            Turns.until(() -> {
                LockSupport.parkNanos(1_000_000);
                node.media().driver().receive();
                return Turns.turn(client, new RecordedFrames()) && client.isHandshaking();
            });

            client.connect(fixture.membership().find(1).address());
            for (int i = 0; i < 100; i++) {
                Turns.turn(client, new RecordedFrames());
                assertThat(client.isHandshaking()).isFalse();
            }
        }
    }

    @Test
    void clientsAndMembersSpeakIpv6() {
        assumeTrue(hasIpv6(), "this machine has no IPv6");
        try (AeronFixture fixture = new AeronFixture("[::1]", Configs.fast())) {
            Transport one = fixture.open(1);
            Transport two = fixture.open(2);
            one.connect(fixture.membership());
            RecordedFrames heardByTwo = new RecordedFrames();
            Turns.until(() -> {
                Turns.send(one, 2);
                return Turns.turn(one, new RecordedFrames())
                        && Turns.turn(two, heardByTwo)
                        && !heardByTwo.fromPeers.isEmpty();
            });
            ClientTransport client = fixture.openClient();
            client.connect(fixture.membership().find(2).address());
            Turns.until(() -> turn(two, List.of(client), heardByTwo) && client.isConnected());
        }
    }

    private static boolean hasIpv6() {
        try (DatagramSocket socket = new DatagramSocket(new InetSocketAddress("::1", 0))) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }

    private static boolean turn(Transport node, List<ClientTransport> clients, RecordedFrames heard) {
        clients.forEach(client -> Turns.turn(client, heard));
        return Turns.turn(node, heard);
    }

    private static long connected(List<ClientTransport> clients) {
        return clients.stream().filter(ClientTransport::isConnected).count();
    }
}
