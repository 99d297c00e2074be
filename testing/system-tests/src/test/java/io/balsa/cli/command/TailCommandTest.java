package io.balsa.cli.command;

import static io.balsa.cli.command.Operator.call;
import static io.balsa.cli.command.Operator.file;
import static io.balsa.cli.command.Operator.run;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.client.RedisClient;
import io.balsa.harness.Program;
import io.balsa.server.cluster.LocalCluster;
import io.balsa.server.cluster.NodeProcess;
import io.balsa.server.cluster.TestNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import net.openhft.chronicle.queue.ChronicleQueue;
import net.openhft.chronicle.queue.ExcerptTailer;
import net.openhft.chronicle.wire.DocumentContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code balsa tail} and {@code balsa cursor}, with real node processes. */
@Tag("thorough")
class TailCommandTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final Pattern VALUE = Pattern.compile("value<(\\d+)>");
    private static final int PIPELINE = 20;

    static {
        // The monitor needs a library that this project excludes.
        System.setProperty("chronicle.disk.monitor.disable", "true");
    }

    @TempDir
    Path directory;

    private final List<Integer> seen = new ArrayList<>();
    private long lastIndex;

    @Test
    void printsResumesAndFillsAQueue() throws Exception {
        try (LocalCluster cluster = LocalCluster.create("balsa-tail", 1, "", TestNodes.FLAGS)) {
            cluster.startAll();
            NodeProcess node = cluster.awaitLeader(PATIENCE);
            String file = file(cluster, 1);
            call(node, "SET", "k", "value<1>");
            assertFailsWithoutOutput(file, "c");
            assertThat(tail(file, "--cursor", "c")).contains("value<1>").doesNotContain("balsa: ");
            assertThat(tail(file, "--queue", directory.toString())).doesNotContain("balsa: ");
            call(node, "SET", "k", "value<2>");

            assertThat(tail(file, "--cursor", "c")).contains("value<2>").doesNotContain("value<1>");
            assertThat(tail(file, "--queue", directory.toString())).doesNotContain("balsa: ");

            try (ChronicleQueue queue = ChronicleQueue.single(directory.toString())) {
                read(queue.createTailer());
            }
            assertThat(seen).containsExactly(1, 2);
            assertThat(tail(file, "--from", Long.toString(lastIndex), "--output", "json"))
                    .matches("\\{\"index\":" + lastIndex
                            + ",\"term\":\\d+,\"time\":\\d+,\"session\":-?\\d+,\"sequence\":\\d+,"
                            + "\"caller\":null,\"command\":\"[\\w+/=]+\"}\n");
            assertThat(lastCheckpoint(file)).startsWith((lastIndex + 1) + "-");
            assertThat(tail(file, "--checkpoints")).contains("needs --output json");
            assertThat(run(
                            "cursor",
                            "list",
                            "--address",
                            cluster.peerAddresses().getFirst()))
                    .containsPattern((lastIndex + 1) + " +c\n");
            assertThat(run("cursor", "delete", "--config", file, "c")).contains("deleted");
            assertThat(run("cursor", "delete", "--config", file, "c")).contains("there is no cursor c");
            assertThat(tail(file, "--from", "0")).contains("--from is an index from 1 on");
            assertThat(tail(file, "--cursor", "a b")).contains("1 to 128 ASCII");
            assertThat(tail(file, "--group", "g")).contains("leave out --group");
            assertThat(tail(file, "--queue", cluster.directory(node).toString()))
                    .contains("data directory");
        }
    }

    /** In a process of its own, because {@code System.out} hides its errors from the writer around it. */
    private static void assertFailsWithoutOutput(String file, String cursor) throws Exception {
        Program tail = Program.balsa("tail", "--no-follow", "--config", file, "--cursor", cursor);
        tail.piped().started().process().getInputStream().close();
        assertThat(tail.assertExit(1)).contains("cannot write to standard output");
    }

    @Test
    void aQueueThatIsStillEmptyKeepsItsFirstEnd() throws Exception {
        try (LocalCluster cluster = LocalCluster.create("balsa-tail-end", 1, "", TestNodes.FLAGS)) {
            cluster.startAll();
            NodeProcess node = cluster.awaitLeader(PATIENCE);
            String file = file(cluster, 1);
            String plain = directory.resolve("plain").toString();
            String held = directory.resolve("held").toString();
            for (int value = 1; value <= 2; value++) {
                call(node, "SET", "k", "value<" + value + ">");
                assertThat(tail(file, "--queue", plain, "--from", "end")).doesNotContain("balsa: ");
                assertThat(tail(file, "--queue", held, "--from", "end", "--cursor", "c"))
                        .doesNotContain("balsa: ");
            }

            for (String filled : List.of(plain, held)) {
                seen.clear();
                lastIndex = 0;
                try (ChronicleQueue queue = ChronicleQueue.single(filled)) {
                    read(queue.createTailer());
                }
                assertThat(seen).as(filled).containsExactly(2);
            }
            assertThat(tail(file, "--events", "--queue", plain)).contains("holds only commands");
            Path damaged = Files.createDirectory(directory.resolve("damaged"));
            Files.writeString(damaged.resolve("first-index"), "x");
            assertThat(tail(file, "--queue", damaged.toString(), "--from", "end"))
                    .contains("holds no log index");
            assertThat(tail(file, "--queue", damaged.toString(), "--from", "1")).doesNotContain("balsa: ");
        }
    }

    /** The second run from the copy has the history id and the terms of the first. */
    @Test
    void nothingResumesAfterTheDataDirectoryWasSetBack() throws Exception {
        try (LocalCluster cluster = LocalCluster.create("balsa-tail-copy", 1, "", TestNodes.FLAGS)) {
            cluster.startAll();
            NodeProcess node = cluster.awaitLeader(PATIENCE);
            String file = file(cluster, 1);
            String queue = directory.resolve("queue").toString();
            Path data = cluster.directory(node);
            Path copy = data.resolveSibling("copy");
            call(node, "SET", "k", "value<1>");
            String survived = lastCheckpoint(file);
            node.terminate(PATIENCE);
            Program.of("cp", "-a", data, copy).run(0);
            node.start();
            call(cluster.awaitLeader(PATIENCE), "SET", "k", "value<2>");
            String lost = lastCheckpoint(file);
            assertThat(tail(file, "--queue", queue)).doesNotContain("balsa: ");
            node.terminate(PATIENCE);
            Files.move(data, data.resolveSibling("lost"));
            Files.move(copy, data);
            node.start();
            cluster.awaitLeader(PATIENCE);

            // The new log is shorter than the lost one, as long, and longer.
            for (int value = 3; value <= 5; value++) {
                assertThat(tail(file, "--from", lost))
                        .contains("restored, recovered")
                        .doesNotContain("value<");
                assertThat(tail(file, "--queue", queue, "--cursor", "q")).contains("Use an empty directory");
                call(node, "SET", "k", "value<" + value + ">");
            }
            assertThat(run("cursor", "list", "--config", file)).doesNotContain(" q\n");
            assertThat(tail(file, "--from", survived)).contains("value<3>").doesNotContain("value<1>");
        }
    }

    @Test
    void endsWhenItsClusterIsGone() throws Exception {
        try (LocalCluster cluster = LocalCluster.create("balsa-tail-gone", 1, "", TestNodes.FLAGS)) {
            cluster.startAll();
            NodeProcess node = cluster.awaitLeader(PATIENCE);
            String file = file(cluster, 1);
            var following = CompletableFuture.supplyAsync(
                    () -> run("tail", "--config", file, "--cursor", "f", "--timeout", "10"),
                    Thread.ofPlatform().daemon()::start);
            cluster.await(
                    "the cursor",
                    PATIENCE,
                    () -> run("cursor", "list", "--config", file).contains(" f\n"));
            node.kill();
            assertThat(following).succeedsWithin(PATIENCE).asString().contains("has reached no leader");
        }
    }

    private static String lastCheckpoint(String file) {
        return tail(file, "--output", "json", "--checkpoints").replaceFirst("(?s).*\"checkpoint\":\"([^\"]+).*", "$1");
    }

    @Test
    void aGapEndsItUnlessItIsSkippedOrBridgedByASnapshot() throws Exception {
        try (LocalCluster cluster = LocalCluster.create("balsa-gap", 1, "", TestNodes.FLAGS)) {
            cluster.startAll();
            NodeProcess node = cluster.awaitLeader(PATIENCE);
            String file = file(cluster, 1);
            call(node, "SET", "k", "value<1>");
            call(node, "BGSAVE");
            cluster.await("a snapshot", PATIENCE, () -> hasSnapshot(node));
            node.terminate(PATIENCE);
            node.start();
            call(cluster.awaitLeader(PATIENCE), "SET", "k", "value<2>");
            Path state = directory.resolve("state");

            assertThat(tail(file, "--from", "1")).contains("compacted away", "--skip-gaps");
            assertThat(tail(file)).contains("skipping", "value<2>").doesNotContain("value<1>");
            assertThat(tail(file, "--from", "1", "--snapshot", state.toString()))
                    .contains("saved the state", "value<2>");
            assertThat(state).content(ISO_8859_1).contains("value<1>");
        }
    }

    private static boolean hasSnapshot(NodeProcess node) {
        try {
            return !call(node, "INFO", "raft").contains("snapshot_index:0");
        } catch (IOException e) {
            return false;
        }
    }

    /** The writer's node stays up and retries through its session, so every command is acknowledged, and some are in the log twice. */
    @Test
    void aStockTailerSeesExactlyTheAcknowledgedCommandsThroughKills() throws Exception {
        String settings = "balsa.limits.submit-timeout = 60s\nbalsa.snapshots.min-log-bytes = 64KiB";
        AtomicInteger acknowledged = new AtomicInteger();
        AtomicBoolean isOver = new AtomicBoolean();
        try (LocalCluster cluster = LocalCluster.create("balsa-queue", 3, settings, TestNodes.FLAGS);
                ChronicleQueue queue = ChronicleQueue.single(directory.toString())) {
            cluster.startAll();
            cluster.awaitLeader(PATIENCE);
            assertThat(tail(file(cluster, 1), "--cursor", "q")).doesNotContain("balsa: ");
            ExcerptTailer tailer = queue.createTailer();
            var writing = CompletableFuture.runAsync(
                    () -> write(cluster.node(1), acknowledged, isOver), Thread.ofPlatform()::start);
            Program tail = Program.balsa("tail", "--config", file(cluster, 1), "--cursor", "q", "--queue", directory)
                    .started();
            try {
                for (int round = 0; round < 3; round++) {
                    awaitMore(cluster, tailer);
                    killLeader(cluster, tailer);
                    tail.kill();
                    read(tailer);
                    tail.start();
                }
                isOver.set(true);
                writing.join();
                cluster.await("all commands", PATIENCE, () -> read(tailer) >= acknowledged.get());
            } finally {
                isOver.set(true);
                tail.kill();
            }
            assertThat(seen)
                    .isEqualTo(
                            IntStream.rangeClosed(1, acknowledged.get()).boxed().toList());
        }
    }

    private void killLeader(LocalCluster cluster, ExcerptTailer tailer) throws Exception {
        if (cluster.awaitLeader(PATIENCE).id() == 1) {
            cluster.await(
                    "another leader",
                    PATIENCE,
                    () -> !run("leader", "transfer", "--config", file(cluster, 1))
                            .contains("balsa: "));
        }
        NodeProcess leader = cluster.awaitLeader(PATIENCE);
        assertThat(leader.id()).isNotEqualTo(1);
        leader.kill();
        leader.start();
        cluster.awaitLeader(PATIENCE);
        awaitMore(cluster, tailer);
    }

    private void awaitMore(LocalCluster cluster, ExcerptTailer tailer) throws IOException {
        int before = read(tailer);
        cluster.await("more commands in the queue", PATIENCE, () -> read(tailer) > before + 10 * PIPELINE);
    }

    private static void write(NodeProcess node, AtomicInteger acknowledged, AtomicBoolean isOver) {
        try (RedisClient client = node.connect(PATIENCE)) {
            while (!isOver.get() && acknowledged.get() < 5_000_000) {
                for (int i = 1; i <= PIPELINE; i++) {
                    client.send("SET", "k", "value<" + (acknowledged.get() + i) + ">");
                }
                client.flush();
                for (int i = 0; i < PIPELINE; i++) {
                    assertThat(String.valueOf(client.receive())).isEqualTo("OK");
                    acknowledged.incrementAndGet();
                }
            }
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** @return how many values have been seen */
    private int read(ExcerptTailer tailer) {
        while (true) {
            try (DocumentContext excerpt = tailer.readingDocument()) {
                if (!excerpt.isPresent()) {
                    return seen.size();
                }
                long index = excerpt.wire().read("index").int64();
                assertThat(index).isGreaterThan(lastIndex);
                assertThat(excerpt.wire().read("afterGap").bool()).isFalse();
                lastIndex = index;
                Matcher values =
                        VALUE.matcher(new String(excerpt.wire().read("command").bytes(), ISO_8859_1));
                values.results().forEach(value -> seen.add(Integer.valueOf(value.group(1))));
            }
        }
    }

    private static String tail(String file, String... options) {
        List<String> arguments = new ArrayList<>(List.of("tail", "--no-follow", "--config", file));
        arguments.addAll(List.of(options));
        return run(arguments.toArray(String[]::new));
    }
}
