package io.balsa.server.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.RaftClient;
import io.balsa.RaftHostClient;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.cli.process.FreePorts;
import io.balsa.harness.CleanUp;
import io.balsa.harness.Program;
import io.balsa.harness.TestDisk;
import io.balsa.server.host.KvRequests;
import io.balsa.transport.aeron.AeronClientTransport;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A host process with default settings whose own log fills an ext4 image of 400 MiB. */
@Tag("thorough")
@SuppressWarnings("NullAway.Init")
class FullHostDiskTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(40);
    private static final byte[] VALUE = "v".repeat(200_000).getBytes(UTF_8);
    /** Twice the size of the disk. */
    private static final int WRITES = 4_000;

    @TempDir
    Path directory;

    private Program host;
    private RaftHostClient client;
    private int adminPort;

    @BeforeEach
    void start() throws IOException {
        Path folder = TestDisk.image(directory.resolve("disk"), 400, "ext4").path();
        String address = "127.0.0.1:" + FreePorts.udp(1).getFirst();
        adminPort = FreePorts.tcp(1).getFirst();
        Files.writeString(directory.resolve("host.conf"), """
            balsa.cluster { name = hosts, members = [ { id = 1, address = "%s" } ] }
            balsa.node.id = 1
            balsa.journal.directory = "%s"
            balsa.admin { enabled = true, port = %d }
            """.formatted(address, folder.resolve("data"), adminPort));
        host = Program.balsa("host", "--config", directory.resolve("host.conf")).started();
        client = RaftHostClient.start(RaftClient.builder(List.of(address))
                .cluster("hosts")
                .submitTimeout(TIMEOUT)
                .transport(AeronClientTransport::open));
        CleanUp.later(client);
        write(create("idle"), 0);
    }

    @Test
    void itReclaimsItsDeadLog() throws IOException {
        List<RaftClient> groups = List.of(create("a"), create("b"), create("c"));

        for (int i = 0; i < WRITES; i++) {
            write(groups.get(i % groups.size()), i);
        }

        assertThat(host.output()).contains("is full");
        RaftClient idle = client.group("idle").join();
        assertThat(KvRequests.value(idle.query(KvRequests.get("k0")).join())).isEqualTo(VALUE);
    }

    @Test
    void itNamesWhatHoldsTheSpaceAndReclaimsThatOfADeletedGroup() throws IOException {
        RaftClient group = create("held");
        balsa("tail", "--group", "held", "--cursor", "old", "--no-follow");
        Outcome outcome = put(group, 0);
        for (int i = 0; i < WRITES && outcome instanceof Outcome.Applied; i++) {
            outcome = put(group, i);
        }
        assertThat(outcome).isEqualTo(new Outcome.NotAppended(Reason.DISK_FULL));

        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(metrics())
                        .contains(
                                "balsa_disk_full 1",
                                "balsa_read_only 1",
                                "cursor=\"old\"",
                                "balsa_journal_damaged_total 0"));
        assertThat(balsa("status")).contains("its disk is full", "balsa cursor delete old --config FILE --group held");

        client.deleteGroup("held").join();

        write(client.group("idle").join(), 1);
        await().atMost(TIMEOUT).until(() -> metrics().contains("balsa_disk_full 0"));
        // Even an empty disk of this size is below the default limit.
        assertThat(balsa("status"))
                .containsPattern(
                        "(?m)\\d  +its disk has \\d+ MiB left, less than balsa.snapshots.min-free-space: make room"
                                + " there$");
    }

    private RaftClient create(String name) {
        client.createGroup(name, "kv").join();
        return client.group(name).join();
    }

    private static Outcome put(RaftClient group, int number) {
        return group.submit(KvRequests.put("k" + number % 5, VALUE)).join();
    }

    private static void write(RaftClient group, int number) {
        if (!(put(group, number) instanceof Outcome.Applied)) {
            await("write " + number).atMost(TIMEOUT).until(() -> put(group, number), Outcome.Applied.class::isInstance);
        }
    }

    private String metrics() throws IOException {
        try (InputStream page =
                URI.create("http://127.0.0.1:" + adminPort + "/metrics").toURL().openStream()) {
            return new String(page.readAllBytes(), UTF_8);
        }
    }

    private String balsa(String... words) {
        return Program.balsa(words, "--config", directory.resolve("host.conf")).run();
    }
}
