package io.balsa.server.cluster;

import static io.balsa.cli.command.Operator.file;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.client.ErrorReply;
import io.balsa.cli.client.RedisClient;
import io.balsa.cli.survey.NodeInfo;
import io.balsa.harness.CleanUp;
import io.balsa.harness.Program;
import io.balsa.harness.TestDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Node processes on small disks that fill up. Each disk is in memory. */
@Tag("thorough")
class FullDiskTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String SETTINGS = """
        balsa.journal { segment-size = 8MiB, max-record-length = 2MiB, prepare-ahead = 256KiB, stall-wait = 1s }
        balsa.snapshots.min-free-space = 16MiB
        """;

    private static final int DISK_MIB = 96;
    private static final int MAX_WRITES = 4_000;
    private static final String VALUE = "v".repeat(16 << 10);

    private final List<TestDisk> disks = new ArrayList<>();
    private final List<NodeProcess> nodes = new ArrayList<>();
    private int written;

    @Test
    void noProcessEndsReadsGoOnAndWritesResume() throws Exception {
        LocalCluster cluster = CleanUp.later(LocalCluster.create("balsa-full", 3, SETTINGS, TestNodes.FLAGS));
        start(cluster);
        fillOne(cluster);
        fillAll();
        restartOnFullDisk(cluster);
        freeAll(cluster);
        assertThat(nodes).noneMatch(NodeProcess::hasDied);
    }

    private void start(LocalCluster cluster) throws IOException {
        nodes.addAll(cluster.nodes());
        nodes.forEach(node -> disks.add(TestDisk.inMemory(cluster.directory(node), DISK_MIB)));
        cluster.startAll();
        cluster.await("three nodes", PATIENCE, () -> nodes.stream().allMatch(node -> node.info() != null));
        cluster.await("a write", PATIENCE, () -> "OK".equals(call(nodes.getFirst(), "SET", "last", "0")));
        for (int id = 1; id <= 3; id++) {
            Path reserve = disks.get(id - 1).path().resolve("reserve-snapshot");
            cluster.await("the reserves", PATIENCE, () -> reserve.toFile().length() > 0);
        }
    }

    private void fillOne(LocalCluster cluster) throws IOException, InterruptedException {
        NodeProcess full = nodes.getLast();
        disks.get(2).fill();
        writeUntil(() -> says(full, "disk_full"));
        int limit = written + 20;
        writeUntil(() -> written >= limit);
        assertThat(says(full, "disk_full")).isTrue();
        assertThat(retry(full, "SET", "last", "through a full node")).isEqualTo("OK");
        assertAllRead("through a full node");
        Program status = Program.balsa("status", "--config", file(cluster, 1), file(cluster, 2), file(cluster, 3));
        assertThat(status.run(1)).contains("its disk is full");
    }

    private void fillAll() throws IOException {
        disks.get(0).fill();
        disks.get(1).fill();
        writeUntil(() -> nodes.stream().anyMatch(node -> says(node, "read_only")));
        for (NodeProcess node : nodes) {
            assertThat(String.valueOf(retry(node, "SET", "last", "refused"))).contains("MISCONF the disk is full");
            assertThat(retry(node, "DEL", "k" + node.id())).isEqualTo(1L);
        }
        assertAllRead("through a full node");
    }

    private void restartOnFullDisk(LocalCluster cluster) throws IOException, InterruptedException {
        NodeProcess first = nodes.getFirst();
        first.kill();
        disks.get(0).fill();
        first.start();
        cluster.await("the restart", PATIENCE, () -> says(first, "disk_full"));
        assertAllRead("through a full node");
    }

    private void freeAll(LocalCluster cluster) throws IOException {
        for (TestDisk disk : disks) {
            disk.free();
        }
        cluster.await("a write", PATIENCE, () -> "OK".equals(call(nodes.getFirst(), "SET", "last", "resumed")));
        cluster.await("room on all", PATIENCE, () -> nodes.stream().noneMatch(node -> says(node, "disk_full")));
        assertAllRead("resumed");
    }

    /** Nodes notice a full disk when they need space. Every node answers reads meanwhile. */
    private void writeUntil(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            assertThat(written).isLessThan(MAX_WRITES);
            for (int i = 0; i < 10; i++) {
                retry(nodes.getFirst(), "SET", "k" + written++ % 10, VALUE);
            }
            for (NodeProcess node : nodes) {
                assertThat(retry(node, "GET", "last")).isInstanceOf(String.class);
            }
        }
    }

    private void assertAllRead(String value) {
        for (NodeProcess node : nodes) {
            assertThat(retry(node, "GET", "last")).as("node %d", node.id()).isEqualTo(value);
        }
    }

    /** An election, which a busy machine may cause at any time, asks for another try. */
    private static @Nullable Object retry(NodeProcess node, String... words) {
        long deadlineNs = System.nanoTime() + PATIENCE.toNanos();
        Object answer = call(node, words);
        while (answer instanceof ErrorReply
                && answer.toString().contains("leader")
                && System.nanoTime() - deadlineNs < 0) {
            answer = call(node, words);
        }
        return answer;
    }

    private static @Nullable Object call(NodeProcess node, String... words) {
        try (RedisClient client = node.connect(PATIENCE)) {
            return client.call(words);
        } catch (IOException e) {
            throw new UncheckedIOException(node.logTail(), e);
        }
    }

    private static boolean says(NodeProcess node, String field) {
        NodeInfo info = node.info();
        return info != null && info.text(field).equals("yes");
    }
}
