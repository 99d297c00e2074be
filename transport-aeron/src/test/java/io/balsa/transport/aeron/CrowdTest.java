package io.balsa.transport.aeron;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.aeron.AeronCounters;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.balsa.transport.aeron.TlsNetwork.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A turn opens and closes only a few links, however many clients come or go. One socket plays all clients. */
class CrowdTest {
    private static final int CROWD = 32;
    private static final int PER_TURN = 8;

    private final Set<Integer> served = new HashSet<>();
    private TlsNetwork network;
    private DatagramChannel socket;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        network = new TlsNetwork(directory, TlsNetwork.PATIENT);
        network.maxClients = CROWD;
        socket = DatagramChannel.open();
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), network.port(1)));
        socket.configureBlocking(false);
    }

    @AfterEach
    void close() throws IOException {
        network.close();
        socket.close();
    }

    @ParameterizedTest
    @CsvSource({"off, " + Channels.CLIENT_STREAM, "require, " + Channels.CLIENT_DIAL_STREAM})
    void aLateTurnOpensOnlyAFewStreams(String mode, int stream) {
        Node node = network.node(1, mode);
        List<ByteBuffer> echoes = new ArrayList<>();
        announce(stream);
        network.until(() -> echoes.addAll(receive()) && echoes.size() == CROWD);
        echoes.forEach(this::send);

        // What a turn does after a pause, here without a limit on its time.
        Driver driver = requireNonNull(node.transport.media().driver());
        Turns.until(() -> driver.catchUp() == 0 && images(node) > 0);
        assertThat(images(node)).isLessThanOrEqualTo(PER_TURN);

        serveAll(stream);
        assertThat(images(node)).isEqualTo(CROWD);
    }

    @Test
    void aTurnClosesOnlyAFewLinks() {
        Node node = network.node(1, "off");
        serveAll(Channels.CLIENT_STREAM);
        network.until(() -> node.transport.clients.find(CROWD) != null);

        node.transport.clients.makeRoom(Long.MAX_VALUE);

        assertThat(mostClosedInATurn(node)).isLessThanOrEqualTo(PER_TURN);
    }

    private static int mostClosedInATurn(Node node) {
        int[] largest = {0};
        Turns.until(() -> {
            int before = node.goneClients.size();
            node.turn();
            largest[0] = Math.max(largest[0], node.goneClients.size() - before);
            return node.goneClients.size() == CROWD;
        });
        return largest[0];
    }

    private void serveAll(int stream) {
        network.until(() -> {
            receive().forEach(this::send);
            announce(stream);
            return served.size() == CROWD;
        });
    }

    private static int images(Node node) {
        int[] count = {0};
        requireNonNull(node.transport.media().aeron())
                .countersReader()
                .forEach((_, type, _, _) -> count[0] += type == AeronCounters.DRIVER_RECEIVER_HWM_TYPE_ID ? 1 : 0);
        return count[0];
    }

    private void announce(int stream) {
        for (int i = 0; i < CROWD; i++) {
            int session = Channels.sessionId(socket.socket().getLocalPort(), i);
            ByteBuffer bytes = ByteBuffer.allocate(SetupFlyweight.HEADER_LENGTH);
            new SetupFlyweight(bytes)
                    .sessionId(session)
                    .streamId(stream)
                    .termLength(Channels.HANDSHAKE_TERM_LENGTH)
                    .mtuLength(AeronConfig.UdpConfig.MTU_MIN)
                    .ttl(SharedSockets.MARK)
                    .headerType(HeaderFlyweight.HDR_TYPE_SETUP)
                    .frameLength(SetupFlyweight.HEADER_LENGTH);
            if (!served.contains(session)) {
                send(bytes);
            }
        }
    }

    /** Records the streams that have a status message, and returns the answers to challenges. */
    private List<ByteBuffer> receive() {
        List<ByteBuffer> echoes = new ArrayList<>();
        try {
            while (true) {
                ByteBuffer bytes = ByteBuffer.allocate(RttMeasurementFlyweight.HEADER_LENGTH);
                if (socket.receive(bytes) == null) {
                    return echoes;
                }
                RttMeasurementFlyweight frame = new RttMeasurementFlyweight(bytes);
                if (frame.headerType() == HeaderFlyweight.HDR_TYPE_RTTM) {
                    frame.flags((short) 0);
                    echoes.add(bytes.clear());
                } else if (frame.headerType() == HeaderFlyweight.HDR_TYPE_SM) {
                    served.add(frame.sessionId());
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void send(ByteBuffer datagram) {
        try {
            socket.write(datagram);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
