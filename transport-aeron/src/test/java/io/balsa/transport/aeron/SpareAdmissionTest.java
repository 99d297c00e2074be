package io.balsa.transport.aeron;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Identity;
import io.balsa.api.Reason;
import io.balsa.spi.RecordedFrames;
import io.balsa.transport.aeron.TlsNetwork.Client;
import io.balsa.transport.aeron.TlsNetwork.Node;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node with one place for a client, which a spare link has taken. */
@SuppressWarnings("NullAway.Init") // each test begins with open
class SpareAdmissionTest {
    @TempDir
    Path directory;

    private final RecordedFrames heard = new RecordedFrames();
    private TlsNetwork network;
    private Node node;
    private AeronClientTransport spare;

    private void open(String mode, String settings) {
        network = new TlsNetwork(directory, settings);
        network.maxClients = 1;
        node = network.node(1, mode);
        String keys = network.authority.client("bob", Identity.Role.WRITE).hocon(mode);
        spare = AeronClientTransport.open(AeronConfig.of(TlsNetwork.SETTINGS + settings + keys));
        spare.setSpare(true);
        spare.connect(network.address(1));
        network.alsoTurn(() -> Turns.turn(spare, heard));
        network.until(() -> node.transport.clients.find(1) != null);
        assertThat(node.transport.clients.spares())
                .as("known from the setup frame")
                .isOne();
        ClientLink link = requireNonNull(node.transport.clients.find(1));
        network.until(() -> spare.isConnected() && link.wasConnected && !link.isAwake);
    }

    @AfterEach
    void close() {
        spare.close();
        network.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"off", "require"})
    void aLinkGivesWayOnlyWhileItIsSpare(String mode) {
        open(mode, TlsNetwork.PATIENT);
        network.until(() -> node.transport.clientHeap.bytes() == 0);
        use();
        Client waiting = network.client(mode);
        network.until(() -> waiting.transport.refusal() == Reason.TOO_MANY_CLIENTS);
        assertThat(node.goneClients).isEmpty();

        spare.setSpare(true);
        network.until(() -> waiting.echoes.count > 0 && node.goneClients.contains(1L));
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(strings = {"off", "prefer", "require"})
    void aSpareLinkOutlastsAllTimeouts(String mode) {
        open(mode, "balsa.transport { links.liveness-timeout = 6s, handshakes.timeout = 6s }\n");
        long untilNs = System.nanoTime() + 7_000_000_000L;
        network.until(() -> System.nanoTime() - untilNs > 0);
        assertThat(node.callers).isEmpty();

        use();

        assertThat(node.clientLink).isOne();
        assertThat(node.security().sessionsEstablished).isEqualTo(mode.equals("off") ? 0 : 1);
    }

    /** Neither end tries twice. */
    private void use() {
        spare.setSpare(false);
        assertThat(Turns.send(spare)).isTrue();
        network.until(() -> heard.fromNode.size() == 1);
        assertThat(node.transport.clients.spares()).isZero();
    }
}
