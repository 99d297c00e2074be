package io.balsa.server.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.server.SaysWhySkipped;
import io.balsa.server.client.RedisClient;
import io.balsa.server.survey.ClusterReport;
import io.balsa.server.survey.Survey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A member whose disk is full, and what status and doctor say of it. The disk is in memory, and only the process on it sees it. */
@ExtendWith(SaysWhySkipped.class)
class FullDiskTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    /** A member with less than 40 MiB left warns, and needs room for files of 8 MiB. */
    private static final String SETTINGS = """
        balsa.journal { segment-size = 8MiB, max-record-length = 2MiB, stall-wait = 1s }
        balsa.snapshots.min-free-space = 40MiB
        """;

    private static final int DISK_MIB = 96;
    /** Of commands: too much for a member to stay above the limit, and far from too much for its disk. */
    private static final int SHORT_MIB = 60;

    private static final int BATCH = 64;
    private static final String VALUE = "v".repeat(16 << 10);

    @Test
    void itIsToldBeforeItEndsTheNodeAndAfterwards() throws Exception {
        assumeTrue(SmallDisk.canMount(), "no disk can be mounted here");
        try (LocalCluster cluster = LocalCluster.create("balsa-full", 3, SETTINGS, TestNodes.FLAGS)) {
            Path data = Files.createDirectories(cluster.folder().resolve("node3"));
            try (SmallDisk disk = SmallDisk.mount(data, DISK_MIB)) {
                cluster.node(1).start();
                cluster.node(2).start();
                NodeProcess small = new NodeProcess(
                        3,
                        cluster.node(3).address().getPort(),
                        disk.on(java("node", file(cluster, 3))),
                        cluster.folder().resolve("small.log"));
                small.start();
                try {
                    fillUp(cluster, small);
                } finally {
                    small.kill();
                }
                Answer status = run(disk.on(java("status", file(cluster, 1), file(cluster, 2), file(cluster, 3))));
                assertThat(status.output).contains(" are left on the disk of " + data);
                assertThat(status.exitCode).isOne();
                Answer doctor = run(disk.on(java("doctor", file(cluster, 3))));
                assertThat(doctor.output).contains("FAIL  disk space");
                assertThat(doctor.exitCode).isOne();
            }
        }
    }

    private static void fillUp(LocalCluster cluster, NodeProcess small) throws IOException {
        Survey survey = new Survey(
                cluster.name(),
                Map.of(1, cluster.node(1).address(), 2, cluster.node(2).address()),
                List.of());
        cluster.await("three members", PATIENCE, () -> {
            ClusterReport report = survey.take();
            return report != null && report.isWell();
        });
        write(cluster, SHORT_MIB);
        cluster.await("a warning", PATIENCE, () -> noteOf3(survey).startsWith("its disk has "));
        assertThat(small.hasDied()).as("told before it ends").isFalse();
        write(cluster, DISK_MIB - SHORT_MIB);
        cluster.await("the end of member 3", PATIENCE, small::hasDied);
        cluster.await(
                "the end of member 3 to be noticed",
                PATIENCE,
                () -> noteOf3(survey).startsWith("does not answer"));
        assertThat(small.logTail()).containsIgnoringCase("space");
    }

    /** As status has it; empty when it is well, or nobody answers. */
    private static String noteOf3(Survey survey) {
        ClusterReport report = survey.take();
        return report == null || report.leader() == 0
                ? ""
                : report.members().getLast().note();
    }

    /** Until so much was acknowledged: a leader whose disk is full hands over, or ends. */
    private static void write(LocalCluster cluster, int mib) throws IOException {
        try (RedisClient client = cluster.node(1).connect(PATIENCE)) {
            long deadlineNs = System.nanoTime() + PATIENCE.toNanos();
            long missing = ((long) mib << 20) / VALUE.length();
            while (missing > 0) {
                assertThat(System.nanoTime() - deadlineNs).isNegative();
                for (int i = 0; i < BATCH; i++) {
                    client.send("SET", "k" + i, VALUE);
                }
                client.flush();
                for (int answer = 0; answer < BATCH; answer++) {
                    missing -= "OK".equals(client.receive()) ? 1 : 0;
                }
            }
        }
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
