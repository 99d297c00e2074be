package io.balsa.server.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.cli.process.FreePorts;
import io.balsa.harness.Program;
import io.balsa.redis.Served;
import io.balsa.server.cluster.LocalCluster;
import io.balsa.server.cluster.NodeProcess;
import io.balsa.server.cluster.TestNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The client libraries of Node.js with their defaults; they are there after {@code npm ci} in {@code src/test/node}. */
@Tag("thorough")
class NodeClientsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Path FOLDER = Path.of("src/test/node");

    @ParameterizedTest
    @ValueSource(strings = {"redis", "ioredis"})
    void goesOnWhenItsNodeComesBack(String library) throws Exception {
        assumeInstalled(library);
        try (Served served = Served.onPort(FreePorts.tcp(1).getFirst())) {
            Program client = node("client.js", library, Integer.toString(served.port()));
            assertThat(client.readLine()).isEqualTo("connected OK v 1 OK");
            served.restart();
            assertThat(client.readLine()).isEqualTo("back");
            client.assertExit(0);
        }
    }

    /** Their cluster clients, which are given one node that then stops. */
    @ParameterizedTest
    @ValueSource(strings = {"redis", "ioredis"})
    void followsToAnotherNode(String library) throws Exception {
        assumeInstalled(library);
        try (LocalCluster cluster = LocalCluster.create("balsa-node-js", 3, "", TestNodes.FLAGS)) {
            cluster.startAll();
            NodeProcess leader = cluster.awaitLeader(PATIENCE);
            String port = Integer.toString(leader.address().getPort());
            Program client = node("cluster.js", library, port);
            assertThat(client.readLine()).isEqualTo("counting");
            assertThat(leader.terminate(PATIENCE)).isTrue();
            cluster.await("another leader", PATIENCE, () -> cluster.leader() != null);
            client.process().getOutputStream().close();
            assertThat(client.readLine()).isEqualTo("no error");
        }
    }

    @Test
    @Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void keepsTheSessionsOfExpressUntilTheyExpire() throws Exception {
        assumeInstalled("express-session");
        try (LocalCluster cluster = LocalCluster.create("balsa-express", 1, "", TestNodes.FLAGS)) {
            cluster.startAll();
            int port = cluster.awaitLeader(PATIENCE).address().getPort();
            Program client = node("sessions.js", Integer.toString(port));
            assertThat(client.process().inputReader().lines().toList())
                    .containsExactly("stored first second", "left a first", "destroyed 0");
        }
    }

    static void assumeInstalled(String library) {
        boolean isInstalled = node("-e", "require.resolve('" + library + "')").awaitExit() == 0;
        assumeTrue(isInstalled, library + " is not installed: npm ci in testing/system-tests/" + FOLDER + " brings it");
    }

    static Program node(Object... arguments) {
        return Program.optional("node", arguments).in(FOLDER).piped().started();
    }
}
