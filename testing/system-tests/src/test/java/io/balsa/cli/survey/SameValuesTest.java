package io.balsa.cli.survey;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.server.node.RunningNode;
import io.balsa.transport.aeron.AeronClientTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code balsa status} must learn as much on the Raft port as {@code INFO raft} shows. */
@Tag("thorough")
class SameValuesTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Set<String> OF_THE_STORE = Set.of("state_index", "state_hash");
    private static final Set<String> CHANGING = Set.of("clock_ms", "clock_ahead_ms", "disk_free");

    @Test
    void theRaftPortHasEveryValueOfInfoRaft(@TempDir Path folder) throws IOException {
        String address = "127.0.0.1:" + FreePorts.udp(1).getFirst();
        BalsaConfig config = BalsaConfig.parse("""
            balsa.cluster { name = test, members = [{ id = 1, address = "%s" }] }
            balsa { node.id = 1, journal.directory = "%s", server.port = 0, admin.enabled = false }
            """.formatted(address, folder), "test");
        try (RunningNode node = RunningNode.start(config);
                RaftPorts ports = new RaftPorts(AeronClientTransport::open, "test", 0)) {
            Awaitility.await().atMost(PATIENCE).pollDelay(Duration.ZERO).untilAsserted(() -> {
                Map<String, String> info = new HashMap<>(valuesOf(Inquiry.at(node.address(), PATIENCE)));
                Map<String, String> raft = valuesOf(ports.ask(RaftPorts.unresolved(address)));
                info.keySet().removeAll(OF_THE_STORE);
                info.keySet().removeAll(CHANGING);
                assertThat(raft)
                        .as("add what is missing to StatusValues or StatusAnswers")
                        .containsEntry("role", "leader")
                        .containsKeys(CHANGING.toArray(String[]::new))
                        .containsAllEntriesOf(info);
            });
        }
    }

    private static Map<String, String> valuesOf(Inquiry inquiry) {
        return Objects.requireNonNullElse(inquiry.info(), new NodeInfo(Map.of()))
                .fields();
    }
}
