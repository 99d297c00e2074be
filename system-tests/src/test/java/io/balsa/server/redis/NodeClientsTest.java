package io.balsa.server.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.redis.Served;
import io.balsa.server.SaysWhySkipped;
import io.balsa.server.cluster.FreePorts;
import io.balsa.server.cluster.LocalCluster;
import io.balsa.server.cluster.NodeProcess;
import io.balsa.server.cluster.TestNodes;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The client libraries of Node.js with their defaults; they are there after {@code npm ci} in {@code src/test/node}. */
@ExtendWith(SaysWhySkipped.class)
class NodeClientsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Path FOLDER = Path.of("src/test/node");

    @ParameterizedTest
    @ValueSource(strings = {"redis", "ioredis"})
    void goesOnWhenItsNodeComesBack(String library) throws Exception {
        assumeInstalled(library);
        try (Served served = Served.onPort(FreePorts.tcp(1).getFirst())) {
            Process process = node(Redirect.INHERIT, "client.js", library, Integer.toString(served.port()));
            try (BufferedReader output = process.inputReader()) {
                assertThat(output.readLine()).isEqualTo("connected OK v 1 OK");
                served.restart();
                assertThat(output.readLine()).isEqualTo("back");
                assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
                assertThat(process.exitValue()).isZero();
            } finally {
                process.destroyForcibly();
            }
        }
    }

    /** Their cluster clients, which are given one node that then stops. */
    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(strings = {"redis", "ioredis"})
    void followsToAnotherNode(String library) throws Exception {
        assumeInstalled(library);
        try (LocalCluster cluster = LocalCluster.create("balsa-node-js", 3, "", TestNodes.FLAGS)) {
            cluster.startAll();
            NodeProcess leader = cluster.awaitLeader(PATIENCE);
            String port = Integer.toString(leader.address().getPort());
            Process process = node(Redirect.INHERIT, "cluster.js", library, port);
            try (BufferedReader output = process.inputReader()) {
                assertThat(output.readLine()).isEqualTo("counting");
                assertThat(leader.terminate(PATIENCE)).isTrue();
                cluster.await("another leader", PATIENCE, () -> cluster.leader() != null);
                process.getOutputStream().close();
                assertThat(output.readLine()).isEqualTo("no error");
            } finally {
                process.destroyForcibly();
            }
        }
    }

    @Tag("thorough")
    @Test
    @Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void keepsTheSessionsOfExpressUntilTheyExpire() throws Exception {
        assumeInstalled("express-session");
        try (LocalCluster cluster = LocalCluster.create("balsa-express", 1, "", TestNodes.FLAGS)) {
            cluster.startAll();
            int port = cluster.awaitLeader(PATIENCE).address().getPort();
            Process process = node(Redirect.INHERIT, "sessions.js", Integer.toString(port));
            try (BufferedReader output = process.inputReader()) {
                assertThat(output.lines().toList())
                        .containsExactly("stored first second", "left a first", "destroyed 0");
            } finally {
                process.destroyForcibly();
            }
        }
    }

    static void assumeInstalled(String library) throws InterruptedException {
        boolean isInstalled;
        try {
            isInstalled = node(Redirect.DISCARD, "-e", "require.resolve('" + library + "')")
                            .waitFor()
                    == 0;
        } catch (IOException e) {
            isInstalled = false;
        }
        assumeTrue(isInstalled, library + " is not installed: npm ci in server/" + FOLDER + " brings it");
    }

    static Process node(Redirect errors, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("node"));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                .directory(FOLDER.toFile())
                .redirectError(errors)
                .start();
    }
}
