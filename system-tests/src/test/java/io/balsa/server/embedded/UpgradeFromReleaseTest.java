package io.balsa.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.RaftClient;
import io.balsa.RaftHostClient;
import io.balsa.codec.MessageHeaderEncoder;
import io.balsa.harness.CleanUp;
import io.balsa.harness.Program;
import io.balsa.harness.ProgramCluster;
import io.balsa.server.Main;
import io.balsa.server.cli.Operator;
import io.balsa.server.cluster.JavaCommand;
import io.balsa.server.cluster.TestNodes;
import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A rolling upgrade under load from the previous release, with a rollback under a hold. It is skipped unless {@code -Dprevious.release} names
 * that release's {@code lib/*}, or another class path.
 */
@Tag("thorough")
@Timeout(900)
@ParameterizedClass
@ValueSource(booleans = {false, true})
class UpgradeFromReleaseTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration UPGRADE_WAIT = Duration.ofSeconds(3);
    private static final String RAISED = "cluster version " + MessageHeaderEncoder.SCHEMA_VERSION + "\n";
    private static final String CURRENT = System.getProperty("java.class.path");

    private final Map<Integer, Program> members = new HashMap<>();
    private final List<Load> loads = new ArrayList<>();
    private final boolean areHosts;
    private final String previous;
    private final ProgramCluster cluster;

    UpgradeFromReleaseTest(boolean areHosts) throws Exception {
        String release = System.getProperty("previous.release", "");
        assumeTrue(!release.isEmpty(), "-Dprevious.release is not set");
        this.areHosts = areHosts;
        previous = release
                + File.pathSeparator
                + new File(SessionsMember.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toURI());
        cluster = new ProgramCluster(
                "upgrade", 3, "balsa.raft { election-timeout = 2s, upgrade-wait = " + UPGRADE_WAIT.toSeconds() + "s }");
    }

    /** The only writer of one log, so each command must return the next number. */
    private static final class Load {
        private final AtomicLong applied = new AtomicLong();
        private final RaftClient client;
        private final RaftClient.Session session;
        private final CompletableFuture<Void> end;
        private volatile boolean isStopped;

        Load(RaftClient client) {
            this.client = client;
            session = client.session(TIMEOUT).join();
            end = CompletableFuture.runAsync(this::run, Thread::startVirtualThread);
        }

        private void run() {
            while (!isStopped) {
                List.of(client.submit(new byte[1]), client.submit(new byte[1]), client.submit(new byte[1]))
                        .forEach(call -> assertThat(call.join().asLong()).isEqualTo(applied.incrementAndGet()));
            }
        }

        void awaitProgress() {
            long before = applied.get();
            Awaitility.await().atMost(TIMEOUT).until(() -> end.isDone() || applied.get() > before + 100);
            assertThat(end).isNotDone();
        }

        void finish() {
            isStopped = true;
            end.join();
            assertThat(client.session(TIMEOUT).join()).isEqualTo(session);
        }
    }

    @Test
    void noSessionAndNoCommandIsLost() throws Exception {
        for (int id = 1; id <= 3; id++) {
            start(id, previous);
        }
        RaftClient.Builder settings = cluster.client().submitTimeout(TIMEOUT);
        if (areHosts) {
            loadGroups(CleanUp.later(RaftHostClient.start(settings)));
        } else {
            loads.add(new Load(CleanUp.later(
                    settings.sessionTimeout(Duration.ofSeconds(30)).start())));
        }
        List<String> hold =
                List.of("upgrade", "hold", "--config", cluster.file(1).toString());
        Program.of(JavaCommand.of(previous, Main.class.getName(), TestNodes.FLAGS, hold))
                .run(0);

        rollTo(CURRENT);
        Awaitility.await()
                .during(UPGRADE_WAIT.multipliedBy(3))
                .atMost(TIMEOUT)
                .until(() -> status().contains("it rises to") && !status().contains(RAISED));
        run("snapshot");
        rollTo(previous);
        rollTo(CURRENT);
        run("upgrade", "release");
        Awaitility.await().atMost(TIMEOUT).until(() -> status().contains(RAISED) && !status().contains("it rises to"));

        awaitHealth();
        stop(3);
        assertTooLateToRollBack();
        start(3, CURRENT);
        awaitHealth();
        run("snapshot");
        rollTo(CURRENT);
        loads.forEach(Load::finish);
    }

    /** Member 3 stops at the entry that raised the version. If it gets as far as sending a frame, it is refused. */
    private void assertTooLateToRollBack() throws InterruptedException {
        Program tooOld = program(3, previous).started();
        Awaitility.await()
                .atMost(TIMEOUT)
                .until(() -> tooOld.output().contains("Unknown value")
                        || member(1).output().contains("refuses node 3: it has wire version"));
        tooOld.kill();
    }

    private void loadGroups(RaftHostClient hosts) {
        for (String group : List.of("a", "b")) {
            hosts.createGroup(group, "count").join();
            loads.add(new Load(hosts.group(group, client -> client.sessionTimeout(Duration.ofSeconds(30)))
                    .join()));
        }
    }

    private void rollTo(String classPath) throws IOException {
        for (int id = 1; id <= 3; id++) {
            stop(id);
            start(id, classPath);
            awaitHealth();
        }
    }

    private void awaitHealth() {
        Awaitility.await().atMost(TIMEOUT).untilAsserted(() -> run("status"));
        loads.forEach(Load::awaitProgress);
    }

    private Program member(int id) {
        return Objects.requireNonNull(members.get(id));
    }

    private void start(int id, String classPath) {
        members.put(id, program(id, classPath).started());
        member(id).awaitOutput("started");
    }

    private Program program(int id, String classPath) {
        List<String> arguments = List.of(cluster.file(id).toString(), Boolean.toString(areHosts));
        return Program.of(JavaCommand.of(classPath, SessionsMember.class.getName(), TestNodes.FLAGS, arguments));
    }

    private void stop(int id) throws IOException {
        member(id).process().getOutputStream().close();
        member(id).assertExit(0);
    }

    private String status() {
        return Operator.run("status", "--config", cluster.file(1).toString());
    }

    private void run(String... command) {
        List<String> words = new ArrayList<>(List.of(command));
        words.addAll(List.of("--config", cluster.file(1).toString()));
        StringWriter out = new StringWriter();
        assertThat(Operator.execute(out, words.toArray(String[]::new)))
                .as(out::toString)
                .isZero();
    }
}
