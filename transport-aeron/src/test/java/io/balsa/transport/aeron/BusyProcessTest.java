package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.transport.aeron.TlsNetwork.Node;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A process that starts under load polls its transport rarely, while its peers' timeouts run in real time. */
class BusyProcessTest {
    @Test
    void itsLinksAreEstablished(@TempDir Path directory) {
        try (TlsNetwork network = new TlsNetwork(directory, "")) {
            Node peer = network.node(1, "require");
            Node busy = network.node(2, "require");
            busy.turnEveryNs = 150_000_000;

            network.until(() -> peer.from(2).count > 0 && busy.from(1).count > 0);

            assertThat(network.log()).noneMatch(line -> line.contains("altered"));
        }
    }
}
