package io.balsa.server.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.client.RedisClient;
import io.balsa.harness.CleanUp;
import io.balsa.harness.Program;
import io.balsa.harness.TestDisk;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node process whose own log fills an ext4 or XFS image. */
@Tag("thorough")
@SuppressWarnings("NullAway.Init") // each test calls start
class FullFileSystemTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String EXT4 = "ext4 -N 512";
    private static final String XFS = "xfs";
    private static final String VALUE = "v".repeat(20_000);
    private static final int MAX_WRITES = 8_000;

    private LocalCluster cluster;
    private TestDisk disk;
    private NodeProcess node;

    @ParameterizedTest
    @ValueSource(strings = {EXT4, XFS})
    void itSnapshotsPurgesAndResumes(String format) throws Exception {
        start(format, "");
        disk.leaveFree(25 << 20);

        // Four times the free space.
        try (RedisClient client = node.connect(TIMEOUT)) {
            for (int i = 0; i < 5_000; i++) {
                if (!"OK".equals(client.call("SET", "k" + i % 200, VALUE))) {
                    awaitWrite();
                }
            }
        }

        assertThat(log()).contains("is full", "has room again");
        assertThat(call("GET", "k199")).isEqualTo(VALUE);
    }

    @Test
    void aForgottenCursorIsNamed() throws Exception {
        start(XFS, "");
        balsa("tail", "--cursor", "old", "--no-follow");
        disk.leaveFree(25 << 20);
        writeUntilRefused();
        assertThat(call("FLUSHALL")).isEqualTo("OK");

        cluster.await("the warning", TIMEOUT, () -> node.logTail().contains("balsa cursor delete old"));
        assertThat(balsa("status")).contains("its disk is full", "the cursor old holds", "balsa cursor delete old");
        assertThat(metrics()).contains("balsa_cursor_held_entries{cursor=\"old\"}", "balsa cursor delete");

        balsa("cursor", "delete", "old");
        awaitWrite();
        assertThat(metrics()).doesNotContain("cursor=\"old\"");
    }

    @Test
    void aLackOfInodesIsNamed() throws Exception {
        start(EXT4, "balsa.journal { segment-size = 8MiB, max-record-length = 2MiB, prepare-limit = 8MiB }");
        disk.useUpInodes();
        writeUntilRefused();

        cluster.await("the cause", TIMEOUT, () -> call("INFO", "raft").contains("disk_full_cause:inodes"));
        assertThat(balsa("status")).contains("no free inodes");
        assertThat(metrics()).contains("balsa_disk_full_cause{cause=\"inodes\"} 1");
        assertThat(log()).contains("no free inodes").doesNotContain("MiB there");

        disk.free();
        awaitWrite();
    }

    private void start(String format, String settings) throws IOException {
        cluster = CleanUp.later(LocalCluster.create("balsa-full", 1, settings, TestNodes.FLAGS));
        node = cluster.node(1);
        Path data = cluster.directory(node);
        disk = TestDisk.image(data, 400, format);
        node.start();
        cluster.await("the node", TIMEOUT, () -> node.info() != null);
        awaitWrite();
        long bytes = data.toFile().getTotalSpace() / 16;
        cluster.await(
                "the reserves",
                TIMEOUT,
                () -> data.resolve("reserve-snapshot").toFile().length() >= bytes);
    }

    private void writeUntilRefused() throws IOException {
        try (RedisClient client = node.connect(TIMEOUT)) {
            Object reply = "OK";
            for (int i = 0; i < MAX_WRITES && "OK".equals(reply); i++) {
                reply = client.call("SET", "k" + i % 200, VALUE);
            }
            assertThat(String.valueOf(reply)).contains("MISCONF");
        }
    }

    private void awaitWrite() throws IOException {
        cluster.await("a write", TIMEOUT, () -> call("SET", "last", "1").equals("OK"));
    }

    private String call(String... words) {
        try (RedisClient client = node.connect(TIMEOUT)) {
            return String.valueOf(client.call(words));
        } catch (IOException e) {
            throw new UncheckedIOException(node.logTail(), e);
        }
    }

    private String log() throws IOException {
        return Files.readString(cluster.folder().resolve("node1.log"));
    }

    private String metrics() throws IOException {
        try (InputStream page = cluster.metrics(1).toURL().openStream()) {
            return new String(page.readAllBytes(), UTF_8);
        }
    }

    private String balsa(String... words) {
        return Program.balsa(words, "--config", cluster.folder().resolve("node1.conf"))
                .run();
    }
}
