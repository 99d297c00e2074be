package io.balsa.server.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.RaftClient;
import io.balsa.RaftHostClient;
import io.balsa.RaftNode;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.harness.Program;
import io.balsa.transport.aeron.AeronClientTransport;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code balsa host} and the state machine of its groups. */
@Timeout(180)
class HostProcessTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final byte[] ONE = {1};
    private static final byte[] TWO = {2, 2};

    @TempDir
    Path directory;

    @Test
    void theProcessRestoresItsGroupsAndStopsOnSigterm() throws Exception {
        String address = "127.0.0.1:" + FreePorts.udp(1).getFirst();
        Path file =
                Files.writeString(directory.resolve("host.conf"), """
                    balsa.cluster { name = hosts, members = [ { id = 1, address = "%s" } ] }
                    balsa.node.id = 1
                    balsa.journal.directory = "%s"
                    balsa.limits.submit-timeout = 60s
                    balsa.admin { enabled = true, port = 0 }
                    """.formatted(address, directory.resolve("data")));
        try (RunningHost first = RunningHost.start(BalsaConfig.load(file))) {
            first.host().createGroup("a", "kv").join();
            RaftNode group = first.host().node("a").join();
            fill(group);
            refusesMalformedRequests(group);
            group.takeSnapshot();
            Awaitility.await().atMost(PATIENCE).until(() -> group.snapshotIndex() > 0);
        }
        readsItBackFromAProcess(file, address);
    }

    private void readsItBackFromAProcess(Path file, String address) throws Exception {
        Program host = Program.balsa("host", "--config", file)
                .env("BALSA_LOG_LEVEL", "INFO")
                .started();
        try (RaftHostClient client = RaftHostClient.start(RaftClient.builder(List.of(address))
                .cluster("hosts")
                .submitTimeout(PATIENCE)
                .transport(AeronClientTransport::open))) {
            RaftClient group = client.group("a").join();
            assertThat(KvRequests.value(group.query(KvRequests.get("ключ")).join()))
                    .isEqualTo(TWO);
            assertThat(KvRequests.value(group.query(KvRequests.get("")).join())).isEmpty();
            assertThat(KvRequests.value(group.query(KvRequests.get("gone")).join()))
                    .isNull();
            host.awaitOutput("metrics on");
            host.process().destroy();
            assertThat(host.assertExit(143))
                    .contains("host 1 of hosts is closed")
                    .doesNotContain("ERROR");
        }
    }

    private static void fill(RaftNode group) {
        assertThat(sets(group, KvRequests.compareAndSet("ключ", ONE, TWO))).isFalse();
        assertThat(sets(group, KvRequests.compareAndSet("ключ", null, ONE))).isTrue();
        assertThat(sets(group, KvRequests.compareAndSet("ключ", null, TWO))).isFalse();
        assertThat(sets(group, KvRequests.compareAndSet("ключ", ONE, TWO))).isTrue();
        assertThat(sets(group, KvRequests.put("", new byte[0]))).isTrue();
        assertThat(sets(group, KvRequests.put("gone", ONE))).isTrue();
        assertThat(sets(group, KvRequests.put("gone", null))).isTrue();
    }

    private static void refusesMalformedRequests(RaftNode group) {
        byte[] whole = KvRequests.compareAndSet("ключ", TWO, ONE);
        for (int length = 0; length <= whole.length + 5; length++) {
            byte[] request = length == whole.length ? KvRequests.get("ключ") : Arrays.copyOf(whole, length);
            assertThatThrownBy(() -> sets(group, request)).hasMessageContaining("did not understand");
        }
        assertThatThrownBy(() -> KvRequests.value(group.query(whole).join()))
                .hasMessageContaining("did not understand");
    }

    private static boolean sets(RaftNode group, byte[] command) {
        return KvRequests.wasSet(group.submit(command).join());
    }
}
