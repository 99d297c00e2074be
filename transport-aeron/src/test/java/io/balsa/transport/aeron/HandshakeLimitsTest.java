package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.balsa.transport.aeron.TlsNetwork.Client;
import io.balsa.transport.aeron.TlsNetwork.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Links that have not authenticated are few, small and short-lived. */
class HandshakeLimitsTest {
    private static final int MAX = 4;

    @TempDir
    Path directory;

    @Test
    void stalledHandshakesAreFewAndKeepNoMemberAndNoConnectedClientOut() throws IOException {
        String settings = TlsNetwork.PATIENT + "balsa.transport.handshakes.max = " + MAX;
        try (TlsNetwork network = new TlsNetwork(directory, settings);
                DatagramChannel stranger = DatagramChannel.open()) {
            Node one = network.node(1, "require");
            Client client = network.client("require");
            network.untilFlowing(client.echoes);

            for (int session = 1; session <= 5 * MAX; session++) {
                begin(stranger, network, Channels.CLIENT_DIAL_STREAM, session, Channels.HANDSHAKE_TERM_LENGTH);
            }
            network.until(() -> network.hasLogged("node 1", "a client at", "balsa.transport.handshakes.max"));
            Node two = network.node(2, "require");
            network.untilFlowing(one.from(2), two.from(1), client.echoes);

            assertThat(one.security().gate.unauthenticatedStreams()).isEqualTo(MAX);
            assertThat(client.echoes.lost).isZero();
        }
    }

    @Test
    @Tag("thorough")
    void aStalledHandshakeEndsAndMakesRoom() throws IOException {
        String settings =
                "balsa.transport { handshakes { max-per-host = 1, timeout = 1s }, links.liveness-timeout = 500ms }";
        try (TlsNetwork network = new TlsNetwork(directory, settings);
                DatagramChannel stranger = DatagramChannel.open()) {
            Node one = network.node(1, "require");
            begin(stranger, network, Channels.CLIENT_DIAL_STREAM, 1, Channels.HANDSHAKE_TERM_LENGTH);
            network.until(() -> one.security().gate.unauthenticatedStreams() == 1);
            network.untilFlowing(network.client("require").echoes);
        }
    }

    @Test
    void noLargeStreamGetsBuffersBeforeAuthentication() throws IOException {
        Path drivers = Files.createDirectory(directory.resolve("drivers"));
        try (TlsNetwork network = new TlsNetwork(directory, "balsa.transport.driver.directory = \"" + drivers + "\"");
                DatagramChannel stranger = DatagramChannel.open()) {
            Node one = network.node(1, "require");
            int[] streams = {
                Channels.PEER_DIAL_STREAM,
                Channels.CLIENT_DIAL_STREAM,
                Channels.ANSWER_STREAM,
                Channels.PEER_STREAM,
                Channels.CLIENT_STREAM
            };
            for (int stream : streams) {
                begin(stranger, network, stream, 1, 1 << 20);
            }
            begin(stranger, network, Channels.PEER_DIAL_STREAM, 2, Channels.HANDSHAKE_TERM_LENGTH);
            network.until(() -> images(drivers) > 0);

            assertThat(images(drivers)).isOne();
            assertThat(one.transport.security().plainTextFrames()).isEqualTo(2);
        }
    }

    @Test
    void aHandshakeMayNotBeLongerThanTheLimit() {
        try (TlsNetwork network = new TlsNetwork(directory, "balsa.transport.handshakes.max-bytes = 1KiB")) {
            Node one = network.node(1, "require");
            network.client("require");
            network.until(() -> network.hasLogged("", "balsa.transport.handshakes.max-bytes"));
            assertThat(one.callers).isEmpty();
        }
    }

    @Test
    void theReleasedConstructorGivesTheDefaultLimits() {
        AeronConfig defaults = AeronConfig.defaults();
        assertThat(new AeronConfig(defaults.driver(), defaults.udp(), defaults.links()).handshakes())
                .isEqualTo(defaults.handshakes());
    }

    private static long images(Path drivers) {
        try (Stream<Path> files = Files.walk(drivers)) {
            return files.filter(file -> file.resolveSibling("").endsWith("images"))
                    .count();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"off", "prefer"})
    void anAddressThatHasNotAnsweredGetsNoMoreThanItSentAndNoBuffers(String mode) throws IOException {
        Path drivers = Files.createDirectory(directory.resolve("drivers"));
        try (TlsNetwork network = new TlsNetwork(
                        directory, TlsNetwork.PATIENT + "balsa.transport.driver.directory = \"" + drivers + "\"");
                DatagramChannel silent = DatagramChannel.open();
                DatagramChannel answering = DatagramChannel.open()) {
            network.node(1, mode);
            int session = Channels.sessionId(silent.bind(null).socket().getLocalPort(), 1);
            for (int stream = Channels.PEER_STREAM; stream <= Channels.ANSWER_STREAM; stream++) {
                announce(silent, network, stream, session, Channels.HANDSHAKE_TERM_LENGTH);
                RttMeasurementFlyweight challenge = awaitChallenge(silent, network, stream, session);
                assertThat(challenge.frameLength()).isLessThanOrEqualTo(SetupFlyweight.HEADER_LENGTH);
                echo(silent, network, challenge.echoTimestampNs(challenge.echoTimestampNs() + 1));
            }

            begin(answering, network, Channels.PEER_STREAM, 2, Channels.HANDSHAKE_TERM_LENGTH);
            network.until(() -> receive(answering).position() > 0);

            assertThat(images(drivers)).isOne();
            assertThat(receive(silent).position()).isZero();
        }
    }

    /** Announces a stream to node 1 and answers its challenge, but sends nothing on it. */
    private static void begin(DatagramChannel from, TlsNetwork network, int stream, int session, int termLength)
            throws IOException {
        announce(from, network, stream, session, termLength);
        echo(from, network, awaitChallenge(from, network, stream, session));
    }

    private static RttMeasurementFlyweight awaitChallenge(
            DatagramChannel at, TlsNetwork network, int stream, int session) {
        RttMeasurementFlyweight frame = new RttMeasurementFlyweight();
        network.until(() -> {
            frame.wrap(receive(at));
            return frame.headerType() == HeaderFlyweight.HDR_TYPE_RTTM
                    && frame.streamId() == stream
                    && frame.sessionId() == session;
        });
        return frame;
    }

    private static ByteBuffer receive(DatagramChannel at) {
        try {
            ByteBuffer datagram = ByteBuffer.allocate(RttMeasurementFlyweight.HEADER_LENGTH);
            at.configureBlocking(false);
            at.receive(datagram);
            return datagram;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void echo(DatagramChannel from, TlsNetwork network, RttMeasurementFlyweight challenge)
            throws IOException {
        challenge.flags((short) 0);
        from.send(
                challenge.byteBuffer().clear(),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), network.port(1)));
    }

    private static void announce(DatagramChannel from, TlsNetwork network, int stream, int session, int termLength)
            throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(SetupFlyweight.HEADER_LENGTH);
        new SetupFlyweight(bytes)
                .sessionId(session)
                .streamId(stream)
                .termLength(termLength)
                .mtuLength(AeronConfig.UdpConfig.MTU_MIN)
                .version(HeaderFlyweight.CURRENT_VERSION)
                .headerType(HeaderFlyweight.HDR_TYPE_SETUP)
                .frameLength(SetupFlyweight.HEADER_LENGTH);
        from.send(bytes, new InetSocketAddress(InetAddress.getLoopbackAddress(), network.port(1)));
    }
}
