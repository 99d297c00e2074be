package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.balsa.testing.LiveDirectory;
import io.balsa.transport.aeron.TlsNetwork.Client;
import io.balsa.transport.aeron.TlsNetwork.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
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

    /** Otherwise a worker that has fallen behind stays busy with handshakes that nobody waits for, and new ones time out too. */
    @Test
    @Tag("thorough")
    void aHandshakeThatTimedOutInTheQueueIsNotComputed() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        CompletableFuture<Boolean> resumed = new CompletableFuture<>();
        CompletableFuture<Long> before = new CompletableFuture<>();
        CompletableFuture<Long> after = new CompletableFuture<>();
        try (TlsNetwork network = new TlsNetwork(directory, "balsa.transport.handshakes.timeout = 2s")) {
            LinkSecurity node = network.node(1, "require").security();
            node.compute(false, resumed::join);
            node.compute(false, () -> before.complete(threads.getCurrentThreadAllocatedBytes()));
            Client client = network.client("require");
            network.until(() -> network.hasLogged("", "balsa.transport.handshakes.timeout"));
            node.compute(false, () -> after.complete(threads.getCurrentThreadAllocatedBytes()));
            client.close();
            network.until(() -> node.gate.unauthenticatedStreams() == 0);

            resumed.complete(true);

            assertThat(after.join() - before.join())
                    .as("bytes that the worker allocated")
                    .isLessThan(2048);
        } finally {
            resumed.complete(true);
        }
    }

    @Test
    @Tag("thorough")
    void theEndThatStillWaitsLearnsOfItsPeersTimeout() {
        CompletableFuture<Boolean> resumed = new CompletableFuture<>();
        try (TlsNetwork network =
                new TlsNetwork(directory, TlsNetwork.PATIENT + "balsa.transport.handshakes.timeout = 1s\n")) {
            network.node(1, "require").security().compute(false, resumed::join);
            network.settings(TlsNetwork.PATIENT);
            network.client("require");

            network.until(() -> network.hasLogged("client", "the peer"));

            assertThat(network.hasLogged("client", "the peer", "balsa.transport.handshakes.timeout"))
                    .as("%s", network.log())
                    .isTrue();
        } finally {
            resumed.complete(true);
        }
    }

    @Test
    @Tag("thorough")
    void aHandshakeThatOutlastsTheLivenessTimeoutIsNotRepeated() {
        CompletableFuture<Boolean> resumed = new CompletableFuture<>();
        String settings = "balsa.transport { handshakes.timeout = 1m, links.liveness-timeout = 5s }";
        try (TlsNetwork network = new TlsNetwork(directory, settings)) {
            Node one = network.node(1, "require");
            one.security().compute(false, resumed::join);
            one.security().compute(true, resumed::join);
            Node two = network.node(2, "require");
            Client client = network.client("require");
            network.until(client.transport::isHandshaking);
            // A member waits twice as long as a client.
            long overdueNs =
                    System.nanoTime() + 2 * one.security().config.links().livenessNs();
            network.until(() -> System.nanoTime() - overdueNs > 0);

            resumed.complete(true);
            network.untilFlowing(client.echoes, one.from(2), two.from(1));

            assertThat(new long[] {client.security().sessionsEstablished, two.security().sessionsEstablished})
                    .containsExactly(1, 2);
        } finally {
            resumed.complete(true);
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

    private static long images(Path drivers) {
        return LiveDirectory.files(drivers).stream()
                .filter(file -> file.resolveSibling("").endsWith("images"))
                .count();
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
