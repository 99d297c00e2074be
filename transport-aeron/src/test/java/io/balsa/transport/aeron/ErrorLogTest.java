package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.balsa.spi.ClientTransport;
import io.balsa.spi.RecordedFrames;
import io.balsa.spi.Transport;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No error of the transport is lost in silence. */
class ErrorLogTest {
    private final List<String> lines = new ArrayList<>();
    private long nowNs;
    private final ErrorLog log = new ErrorLog("n", () -> nowNs, (_, line) -> lines.add(line));

    private void passASecond() {
        nowNs += ErrorLog.INTERVAL_NS;
        log.poll();
    }

    @Test
    void aDifferentLineWaitsForItsTurnAndARepeatedOneIsCounted() {
        log.opened();
        log.warn("a");
        log.warn("b");
        log.warn("a");
        assertThat(lines).containsExactly("n: a");
        passASecond();
        log.warn("a");
        passASecond();
        assertThat(lines).containsExactly("n: a", "n: b (and 1 more since the last line)");
    }

    @Test
    void whatWentWrongDuringASuccessfulOpeningIsWrittenAfterIt() {
        log.warn("a");
        log.flush();
        assertThat(lines).isEmpty();
        log.opened();
        assertThat(lines).containsExactly("n: a");
    }

    @Test
    void aFloodIsBounded() {
        log.opened();
        for (int i = 0; i < 1000; i++) {
            log.warn("error " + i);
        }
        log.flush();
        assertThat(lines).hasSize(1 + ErrorLog.CAPACITY);
        assertThat(lines.get(1)).endsWith("(and " + (999 - ErrorLog.CAPACITY) + " more since the last line)");
    }

    @Test
    void anErrorWithoutAMessageIsNamed() {
        log.opened();
        log.onError(new IllegalStateException());
        assertThat(lines).containsExactly("n: java.lang.IllegalStateException");
    }

    @Test
    void aNodeReportsAFrameThatIsTooLongAndAClientThatItCannotReach() throws SocketException {
        AeronConfig config =
                AeronConfig.of("balsa.transport.links { max-frame-length = 64KiB, liveness-timeout = 1s }");
        try (Written written = new Written();
                AeronFixture fixture = new AeronFixture(config);
                AeronClientTransport client = AeronClientTransport.open(config);
                DatagramSocket deaf = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            Transport node = fixture.open(1);
            Aeron aeron = Objects.requireNonNull(client.media().aeron());
            String channel = "aeron:udp?term-length=1m|endpoint="
                    + fixture.membership().voters().getFirst().address();
            long asMember = aeron.asyncAddExclusivePublication(channel, Channels.PEER_STREAM);
            // The upper half of the session id is the port that the node answers to.
            for (int i = 0; i < AeronTransport.UNREACHED_BEFORE_WARNING; i++) {
                aeron.asyncAddExclusivePublication(
                        channel + "|session-id=" + ((deaf.getLocalPort() << 16) | i), Channels.CLIENT_STREAM);
            }
            Turns.until(() -> {
                ExclusivePublication sender = aeron.getExclusivePublication(asMember);
                return Turns.turn(node, client)
                        && sender != null
                        && sender.offer(new UnsafeBuffer(new byte[70_000])) > 0;
            });
            Turns.until(
                    () -> Turns.turn(node, client) && written.has("max-frame-length") && written.has("not reached"));
            assertThat(written.lines)
                    .anyMatch(line -> line.startsWith("node 1: a client at 127.0.0.1 reaches this node"));
        }
    }

    /** A node rejects the stream of each link that it ends, and Aeron reports that as an error of the sender. */
    @Test
    void aLinkThatItsPeerHasEndedIsNoWarning(@TempDir Path directory) {
        try (TlsNetwork network = new TlsNetwork(directory, TlsNetwork.PATIENT)) {
            TlsNetwork.Node node = network.node(1, "require");
            TlsNetwork.Client client = network.client("require");
            network.untilFlowing(client.echoes);
            long first = node.clientLink;

            Objects.requireNonNull(node.transport.clients.find(first)).end(LinkEnd.CLOSED);
            network.until(() -> node.clientLink != first);
            network.untilFlowing(client.echoes);
            client.security().log.flush();
            node.security().log.flush();

            assertThat(network.log()).noneMatch(line -> line.contains(Rejection.UNKNOWN_SESSION.name()));
        }
    }

    /** Linux reports "administratively prohibited" with these errors, and the C library may translate their text. */
    @ParameterizedTest
    @ValueSource(strings = {"No route to host", "Network is unreachable", "Permission denied", "Keine Route"})
    void aMissingRouteMayBeAFirewall(String text) {
        InetSocketAddress peer = new InetSocketAddress(InetAddress.getLoopbackAddress(), 9001);
        assertThat(SendErrors.explain(new IOException(text), peer))
                .hasMessageContainingAll(text, "firewall", "ip route get");
    }

    @Test
    @Tag("thorough")
    void aClientThatStallsWhileItConnectsIsNotBlamedOnTheFirewall() {
        try (Written written = new Written();
                AeronFixture fixture = new AeronFixture(Configs.fast())) {
            AeronTransport node = (AeronTransport) fixture.open(1);
            for (int i = 1; i <= AeronTransport.UNREACHED_BEFORE_WARNING; i++) {
                long link = i;
                ClientTransport client = fixture.openClient();
                client.connect(fixture.membership().voters().getFirst().address());
                Turns.until(() -> Turns.turn(node, client) && node.clients.find(link) != null);
            }

            Turns.until(() -> Turns.turn(node, new RecordedFrames()) && written.has("a client at"));

            assertThat(written.lines)
                    .anyMatch(line -> line.contains("processor time"))
                    .noneMatch(line -> line.contains("firewall"));
        }
    }

    private static final class Written extends Handler implements AutoCloseable {
        private final Logger logger = Logger.getLogger("io.balsa.transport.aeron");
        private final List<String> lines = new CopyOnWriteArrayList<>();

        Written() {
            logger.addHandler(this);
        }

        boolean has(String part) {
            return lines.stream().anyMatch(line -> line.contains(part));
        }

        @Override
        public void publish(LogRecord record) {
            lines.add(record.getMessage());
        }

        @Override
        public void flush() {}

        @Override
        public void close() {
            logger.removeHandler(this);
        }
    }
}
