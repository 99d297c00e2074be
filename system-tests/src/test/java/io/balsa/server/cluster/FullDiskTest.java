package io.balsa.server.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.server.SaysWhySkipped;
import io.balsa.server.client.ErrorReply;
import io.balsa.server.client.RedisClient;
import io.balsa.server.survey.NodeInfo;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Node processes on small disks that fill up. Each disk is in memory, and only the process on it sees it. */
@ExtendWith(SaysWhySkipped.class)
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

    private final List<SmallDisk> disks = new ArrayList<>();
    private final List<NodeProcess> nodes = new ArrayList<>();
    private int written;

    @Test
    void noProcessEndsReadsGoOnAndWritesResume() throws Exception {
        assumeTrue(SmallDisk.canMount(), "no disk can be mounted here");
        try (LocalCluster cluster = LocalCluster.create("balsa-full", 3, SETTINGS, TestNodes.FLAGS)) {
            try {
                start(cluster);
                fillOne(cluster);
                fillAll(cluster);
                restartOnFullDisk(cluster);
                freeAll(cluster);
                assertThat(nodes).noneMatch(NodeProcess::hasDied);
            } finally {
                for (NodeProcess node : nodes) {
                    node.kill();
                }
                disks.forEach(SmallDisk::close);
            }
        }
    }

    private void start(LocalCluster cluster) throws IOException {
        for (int id = 1; id <= 3; id++) {
            SmallDisk disk = SmallDisk.mount(Files.createDirectories(data(cluster, id)), DISK_MIB);
            disks.add(disk);
            int port = cluster.node(id).address().getPort();
            Path log = cluster.folder().resolve("small" + id + ".log");
            nodes.add(new NodeProcess(id, port, disk.on(java("node", file(cluster, id))), log));
            nodes.getLast().start();
        }
        cluster.await("three nodes", PATIENCE, () -> nodes.stream().allMatch(node -> node.info() != null));
        cluster.await("a write", PATIENCE, () -> "OK".equals(call(nodes.getFirst(), "SET", "last", "0")));
        for (int id = 1; id <= 3; id++) {
            Path reserve = disks.get(id - 1).inside(data(cluster, id)).resolve("reserve-snapshot");
            cluster.await("the reserves", PATIENCE, () -> reserve.toFile().length() > 0);
        }
    }

    private void fillOne(LocalCluster cluster) throws IOException, InterruptedException {
        NodeProcess full = nodes.getLast();
        fill(cluster, 3);
        writeUntil(() -> says(full, "disk_full"));
        int limit = written + 20;
        writeUntil(() -> written >= limit);
        assertThat(says(full, "disk_full")).isTrue();
        assertThat(retry(full, "SET", "last", "through a full node")).isEqualTo("OK");
        assertAllRead("through a full node");
        Answer status = run(java("status", file(cluster, 1), file(cluster, 2), file(cluster, 3)));
        assertThat(status.output).contains("its disk is full");
        assertThat(status.exitCode).isOne();
    }

    private void fillAll(LocalCluster cluster) throws IOException {
        fill(cluster, 1);
        fill(cluster, 2);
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
        fill(cluster, 1);
        first.start();
        cluster.await("the restart", PATIENCE, () -> says(first, "disk_full"));
        assertAllRead("through a full node");
    }

    private void freeAll(LocalCluster cluster) throws IOException {
        for (int id = 1; id <= 3; id++) {
            Files.delete(ballast(cluster, id));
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

    private void fill(LocalCluster cluster, int id) throws IOException {
        byte[] block = new byte[64 << 10];
        try (OutputStream out =
                Files.newOutputStream(ballast(cluster, id), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            assertThatIOException().isThrownBy(() -> {
                for (int blocks = 0; blocks <= DISK_MIB * 16; blocks++) {
                    out.write(block);
                }
            });
        }
    }

    private Path ballast(LocalCluster cluster, int id) {
        return disks.get(id - 1).inside(data(cluster, id)).resolve(".ballast");
    }

    private static Path data(LocalCluster cluster, int id) {
        return cluster.folder().resolve("node" + id);
    }

    private static String file(LocalCluster cluster, int id) {
        return cluster.folder().resolve("node" + id + ".conf").toString();
    }

    private record Answer(int exitCode, String output) {}

    private static Answer run(List<String> command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try {
            String output = new String(process.getInputStream().readAllBytes(), UTF_8);
            assertThat(process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
            return new Answer(process.exitValue(), output);
        } finally {
            process.destroyForcibly();
        }
    }

    private static List<String> java(String command, String... files) {
        List<String> words = new ArrayList<>(List.of(command, "--config"));
        words.addAll(List.of(files));
        return JavaCommand.of("io.balsa.server.Main", TestNodes.FLAGS, words);
    }
}
