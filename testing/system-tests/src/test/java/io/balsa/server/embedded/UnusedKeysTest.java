package io.balsa.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.redis.LoggedLines;
import io.balsa.server.host.RunningHost;
import io.balsa.server.node.RunningNode;
import io.balsa.transport.aeron.AeronConfig;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes, hosts and clients accept the same keys, and each says which of them it does not read. */
class UnusedKeysTest {
    private static final String LOGGER = "io.balsa.config";

    @TempDir
    private Path folder;

    @Test
    void aClientNamesTheKeysOfNodes() {
        try (LoggedLines log = new LoggedLines(LOGGER)) {
            AeronConfig.of("balsa.limits.submit-timeout = 9s, balsa.transport.links.retry-max = 2s");

            assertThat(log.containing("no effect on a client").toString())
                    .contains("balsa.limits.submit-timeout")
                    .doesNotContain("retry-max", "cluster", "node.id");
        }
    }

    @Test
    @Tag("thorough")
    void aNodeNamesTheKeysOfHosts() throws IOException {
        try (LoggedLines log = new LoggedLines(LOGGER);
                RunningNode _ = RunningNode.start(config())) {
            assertThat(log.containing("no effect on a node").toString())
                    .contains("balsa.host.zone")
                    .doesNotContain("group-id");
        }
    }

    @Test
    @Tag("thorough")
    void aHostNamesTheKeysOfNodes() throws IOException {
        try (LoggedLines log = new LoggedLines(LOGGER);
                RunningHost _ = RunningHost.start(config())) {
            assertThat(log.containing("no effect on a host").toString())
                    .contains("balsa.cluster.group-id")
                    .doesNotContain("zone");
        }
    }

    private BalsaConfig config() throws IOException {
        return BalsaConfig.parse("""
            balsa.cluster { name = test, group-id = 7, members = [{ id = 1, address = "127.0.0.1:%d" }] }
            balsa { node.id = 1, host.zone = a, server.port = 0, admin.enabled = false }
            balsa.journal { directory = "%s", segment-size = 4MiB, max-record-length = 1MiB }
            balsa.journal { reserve-size = 4MiB, prepare-limit = 4MiB }
            balsa.limits.max-command-length = 16KiB
            """.formatted(FreePorts.udp(1).getFirst(), folder.resolve("data")), "n.conf");
    }
}
