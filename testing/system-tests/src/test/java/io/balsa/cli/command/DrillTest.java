package io.balsa.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.balsa.cli.process.FreePorts;
import io.balsa.cli.survey.NodeInfo;
import io.balsa.cli.survey.RaftPorts;
import io.balsa.internal.security.TestCertificates;
import io.balsa.redis.LoggedLines;
import io.balsa.server.host.RunningHost;
import io.balsa.server.node.RunningNode;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Rule 85: what {@code recover}, {@code restore} and {@code status} do beside a cluster of one voter and one learner. */
@Tag("thorough")
class DrillTest {
    private static final Duration PATIENCE = Duration.ofSeconds(120);
    private static final String VOTER = "voter";
    private static final String LEARNER = "learner";
    private static final String COPY = "copy";
    private static final String HOST = "host";
    private static final String HOST_COPY = "host-copy";

    private final List<Integer> ports = FreePorts.udp(3);
    private final List<RunningNode> running = new ArrayList<>();

    @TempDir
    private Path folder;

    DrillTest() throws IOException {}

    /** The learner is stopped and copied, and the voter runs. */
    @BeforeEach
    void copyTheLearner() throws IOException {
        writeFile(VOTER, 1, ports.get(0), 1, ports.get(0));
        writeFile(LEARNER, 2, ports.get(1), 1, ports.get(0));
        writeFile(COPY, 2, ports.get(2), 2, ports.get(2));
        start(VOTER);
        RunningNode learner = start(LEARNER);
        awaitStatus(0, VOTER);
        run(0, VOTER, "member", "add", "--learner", "2=127.0.0.1:" + ports.get(1));
        awaitStatus(0, VOTER);
        stop(learner);
        RecoveryCopy copy = new RecoveryCopy(folder.resolve(LEARNER), null, "");
        copy.make();
        Files.move(copy.path(), folder.resolve(COPY));
    }

    @AfterEach
    void stopAll() {
        List.copyOf(running).forEach(this::stop);
    }

    @Test
    void aRecoveryIsRefusedWhileTheClusterServesAndADrillIsHarmless() throws IOException {
        assertThat(run(2, COPY, "recover", "--yes")).contains("the cluster still serves: 1=", "--drill");
        assertThat(run(2, LEARNER, "recover", "--drill", "--yes")).contains("is the address of node 2");
        assertThat(folder.resolve(COPY + ".before-recovery")).doesNotExist();

        assertThat(run(0, COPY, "recover", "--drill", "--yes"))
                .contains("its history is d111000")
                .doesNotContain("still lists");
        start(COPY);
        start(LEARNER);

        assertThat(awaitStatus(0, COPY)).contains("(a drill, recovered after index");
        assertThat(awaitStatus(0, VOTER)).contains("\nhistory ").doesNotContain("drill");
    }

    @Test
    void aDrillInPlaceDoesNotStartWithTheOriginalsFile() throws IOException {
        writeInPlace(LEARNER);
        run(0, COPY, "recover", "--drill", "--yes");

        assertThatThrownBy(() -> start(LEARNER))
                .hasMessageContainingAll("holds a drill", "127.0.0.1:" + ports.get(1), "--force");

        start(COPY);
        assertThat(awaitStatus(0, COPY)).contains("a drill");
    }

    @Test
    void aForcedDrillInPlaceStartsWithTheOriginalsFile() throws IOException {
        writeInPlace(LEARNER);
        run(0, COPY, "recover", "--drill", "--force", "--yes");

        start(LEARNER);

        assertThat(awaitStatus(0, LEARNER)).contains("a drill");
    }

    @Test
    void aDrillInPlaceOfAHostDoesNotStartWithTheOriginalsFile() throws IOException {
        copyAHost();
        run(0, HOST_COPY, "recover", "--drill", "--yes");
        writeFile(HOST_COPY, 2, ports.get(1), 1, ports.get(0));

        assertThatThrownBy(() -> startHost(HOST_COPY).close()).hasMessageContaining("holds a drill");
    }

    /** The copy's file gets the directory of that member. */
    private void writeInPlace(String name) throws IOException {
        Files.writeString(
                file(COPY), "balsa.journal.directory = \"" + folder.resolve(name) + "\"", StandardOpenOption.APPEND);
    }

    @Test
    void noCommandWithTheFileOfADrillChangesTheOriginal() throws IOException {
        writeFile(COPY, 2, ports.get(2), 1, ports.get(0));
        // The same file on a machine that lacks the drill's directory.
        writeFile("remote", 2, ports.get(2), 1, ports.get(0));
        String original = "127.0.0.1:" + ports.get(0);
        String recovery = run(0, COPY, "recover", "--drill", "--yes");
        start(LEARNER);
        awaitStatus(0, VOTER);

        assertThat(run(1, COPY, "member", "remove", "2")).contains(original + ": not a member of the drill");
        assertThat(run(1, COPY, "snapshot", "--address", original)).contains("the file of a drill");
        assertThat(run(1, "remote", "member", "remove", "2")).contains("may be the file of a drill");
        assertThat(run(0, "remote", "member", "list", "--address", original)).contains("2     learner");

        start(COPY);
        assertThat(awaitStatus(0, COPY)).contains("a drill").doesNotContain(original);
        for (String name : List.of(COPY, "remote")) {
            assertThat(run(1, name, "member", "remove", "2")).contains("no voter would be left");
            assertThat(run(1, name, "member", "remove", "--address", original, "2"))
                    .contains(original + ": not a member of the drill");
        }
        assertThat(run(1, COPY, "snapshot", "--address", "127.0.0.1:" + ports.get(2) + "," + original))
                .contains("does not answer at " + original);
        assertThat(run(0, VOTER, "member", "list")).contains("2     learner");
        assertThat(recovery).contains("still lists members of the original: 1=" + original);
    }

    @Test
    void aRecoveredNodeWaitsForTheVotersOfItsLogAndNotForThoseOfItsFile() throws IOException {
        Files.writeString(
                file(COPY),
                "balsa.cluster.members += { id = 1, address = \"127.0.0.1:" + ports.get(0) + "\" }",
                StandardOpenOption.APPEND);
        run(0, COPY, "recover", "--drill", "--yes");

        Logger logger = (Logger) LoggerFactory.getLogger("io.balsa.server");
        Level before = logger.getLevel();
        logger.setLevel(Level.INFO);
        try (LoggedLines log = new LoggedLines()) {
            start(COPY);
            assertThat(log.containing("node 2 is waiting for a leader: ").toString())
                    .contains("it will elect itself");
        } finally {
            logger.setLevel(before);
        }
    }

    @Test
    void noReportWithTheFileOfADrillShowsTheOriginal() throws IOException {
        String original = "127.0.0.1:" + ports.get(0);
        run(0, COPY, "recover", "--drill", "--yes");
        start(COPY);
        awaitStatus(0, COPY);

        assertThat(run(0, COPY, "status", "--address", "127.0.0.1:" + ports.get(2)))
                .contains("a drill");
        assertThat(run(1, COPY, "status", "--address", original))
                .contains(original + ": not a member of the drill", "Give only the drill's addresses")
                .doesNotContain("Start the drill");
        assertThat(run(1, COPY, "top", "--count", "1", "--address", original)).contains("the file of a drill");

        writeFile(COPY, 1, ports.get(0), 1, ports.get(0));
        assertThat(run(1, COPY, "status")).contains(original + ": not a member of the drill");
    }

    @Test
    void noCommandWithTheFileOfADrillChangesTheOriginalHosts() throws IOException {
        copyAHost();
        writeFile("remote", 2, ports.get(2), 1, ports.get(0));
        String recovery = run(0, HOST_COPY, "recover", "--drill", "--yes");

        try (RunningHost original = startHost(HOST)) {
            assertThat(run(1, HOST_COPY, "group", "create", "--type", "kv", "rehearsed"))
                    .contains("the file of a drill");
            try (RunningHost drill = startHost(HOST_COPY)) {
                awaitStatus(0, HOST_COPY);
                run(0, HOST_COPY, "group", "create", "--type", "kv", "rehearsed");
                assertThat(run(0, "remote", "group", "list")).contains("rehearsed");
                assertThat(run(1, HOST_COPY, "status", "--address", "127.0.0.1:" + ports.get(0)))
                        .contains("the file of a drill");
            }
            assertThat(run(0, HOST, "group", "list")).contains("orders").doesNotContain("rehearsed");
        }
        assertThat(recovery).contains("still lists members of the original: 1=");
    }

    @Test
    void aCopyThatCannotReachTheOriginalDoesNotStopItLater() throws IOException {
        stopAll();

        assertThat(run(0, COPY, "recover", "--yes")).contains("this may be a copy", "will not stop them");
        start(COPY);
        awaitStatus(0, COPY);
        start(VOTER);
        start(LEARNER);

        awaitStatus(0, VOTER);
        assertThat(run(1, VOTER, "status", "--config", file(COPY).toString()))
                .startsWith("two histories: ")
                .contains("older history", "nodes [1]", "nodes [2]");
    }

    @Test
    void aPromotionStopsTheFirstSiteUntilItIsResumed() throws IOException {
        run(0, VOTER, "member", "remove", "2");
        run(0, LEARNER, "recover", "--standby", "--force", "--yes");

        start(LEARNER);

        await().atMost(PATIENCE).until(() -> Files.exists(folder.resolve(VOTER).resolve("stopped")));
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(run(1, LEARNER, "status"))
                        .startsWith("two histories: ")
                        .containsPattern("older history \\w+: nodes \\[1]"));
        stopAll();
        assertReportedAsStopped(VOTER);
        assertThat(run(0, VOTER, "recover", "--resume")).contains("has replaced its history", "add --yes");
        assertThat(run(0, VOTER, "recover", "--resume", "--yes")).contains("node 1 may start again");
        assertThat(Operator.run("journal", "verify", folder.resolve(VOTER).toString()))
                .doesNotContain("STOPPED");
        start(VOTER);
        awaitStatus(0, VOTER);
    }

    @Test
    void aStoppedHostIsReported() throws IOException {
        copyAHost();
        run(0, HOST_COPY, "recover", "--force", "--yes");

        try (RunningHost old = startHost(HOST);
                RunningHost recovered = startHost(HOST_COPY)) {
            await().atMost(PATIENCE)
                    .untilAsserted(() ->
                            assertThat(run(0, HOST, "recover", "--resume")).contains("has replaced its history"));
        }

        assertReportedAsStopped(HOST);
    }

    private void assertReportedAsStopped(String name) {
        StringWriter out = new StringWriter();
        assertThat(Operator.execute(
                        out, "journal", "verify", folder.resolve(name).toString()))
                .isOne();
        assertThat(out.toString()).contains("STOPPED: ", "has replaced its history");
        assertThat(run(1, name, "doctor")).containsPattern("FAIL +history").contains("recover --resume");
    }

    /** Two stopped hosts take the place of the nodes. The copy's file is that of the second, with another directory and address. */
    private void copyAHost() throws IOException {
        stopAll();
        writeFile(HOST, 1, ports.get(0), 1, ports.get(0));
        writeFile(HOST_COPY, 2, ports.get(1), 1, ports.get(0));
        try (RunningHost first = startHost(HOST);
                RunningHost second = startHost(HOST_COPY)) {
            run(0, HOST, "host", "add", "--learner", "2=127.0.0.1:" + ports.get(1));
            run(0, HOST, "group", "create", "--type", "kv", "--hosts", "1,2", "orders");
            await().atMost(PATIENCE).untilAsserted(() -> run(0, HOST_COPY, "snapshot", "--group", "orders"));
        }
        writeFile(HOST_COPY, 2, ports.get(2), 1, ports.get(0));
    }

    private RunningHost startHost(String name) throws IOException {
        return RunningHost.start(StoppedNode.of(file(name)).config());
    }

    @Test
    void aPromotionStopsTheFirstSiteOverTls() throws IOException {
        stopAll();
        TestCertificates authority = new TestCertificates(folder, "test");
        Files.writeString(file(VOTER), authority.member(1).hocon("require"), StandardOpenOption.APPEND);
        Files.writeString(file(LEARNER), authority.member(2).hocon("require"), StandardOpenOption.APPEND);
        start(VOTER);
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(
                                Operator.run("status", "--config", file(VOTER).toString()))
                        .containsPattern("1 +leader")
                        .containsPattern("1 +require"));

        aPromotionStopsTheFirstSiteUntilItIsResumed();
    }

    @Test
    void aRemovedMemberThatIsDeniedCannotStopTheCluster() throws IOException {
        stopAll();
        TestCertificates authority = new TestCertificates(folder, "test");
        Files.writeString(file(VOTER), authority.member(1).hocon("require"), StandardOpenOption.APPEND);
        Files.writeString(file(LEARNER), authority.member(2).hocon("require"), StandardOpenOption.APPEND);
        start(VOTER);
        String line = "balsa.security.denied += member-2";
        assertThat(run(0, VOTER, "member", "remove", "2")).contains(line);

        Files.writeString(file(VOTER), line, StandardOpenOption.APPEND);
        await().atMost(PATIENCE).until(() -> run(1, LEARNER, "status").contains("balsa.security.denied"));

        run(0, LEARNER, "recover", "--standby", "--force", "--yes");
        try (LoggedLines log = new LoggedLines("io.balsa.transport.aeron")) {
            start(LEARNER);
            await().atMost(PATIENCE)
                    .until(() -> log.containing("member 1").toString().contains("denied: the peer"));
        }

        assertThat(awaitStatus(0, LEARNER)).contains("node 2 leads");
        assertThat(awaitStatus(0, VOTER)).contains("node 1 leads");
        assertThat(folder.resolve(VOTER).resolve("stopped")).doesNotExist();
    }

    @Test
    void aChangeThatLeavesFewerVotersSaysWhatTheClusterTolerates() throws IOException {
        start(LEARNER);
        assertThat(run(0, VOTER, "member", "promote", "2")).doesNotContain("tolerates");

        assertThat(run(0, VOTER, "member", "demote", "2"))
                .contains("warning: the cluster has 1 voter, and tolerates no failure");
        assertThat(run(0, VOTER, "member", "remove", "2")).doesNotContain("tolerates", "denied");
    }

    @Test
    void aLearnerThatHasMissedASwitchIsNotPromotedWhileTheNewVotersServe() throws IOException {
        writeFile("third", 3, ports.get(2), 1, ports.get(0));
        RunningNode learner = start(LEARNER);
        start("third");
        run(0, VOTER, "member", "add", "--learner", "3=127.0.0.1:" + ports.get(2));
        try (RaftPorts asked = new RaftPorts(
                new TlsOptions().transport(StoppedNode.of(file(LEARNER)).config()), "test", 0)) {
            await().atMost(PATIENCE).until(() -> {
                NodeInfo info = asked.identify(List.of("127.0.0.1:" + ports.get(1)))
                        .getFirst()
                        .info();
                return info != null && info.text("learners").contains("3");
            });
        }
        stop(learner);
        run(0, VOTER, "member", "switch", "3");
        stop(running.getFirst());
        String token = run(0, LEARNER, "recover", "--standby").replaceAll("(?s).*this learner is (\\S+).*", "$1");

        assertThat(run(2, LEARNER, "recover", "--standby", "--yes", "--survivors", token))
                .contains("the cluster still serves: 3=");
    }

    @Test
    void aRemovedMemberThatCannotReachTheClusterDoesNotStopItLater() throws IOException {
        start(LEARNER);
        run(0, VOTER, "member", "promote", "2");
        run(0, VOTER, "member", "remove", "1");
        stopAll();

        assertThat(run(0, VOTER, "recover", "--yes")).contains("node 1 is not a member", "will not stop them");
    }

    @Test
    void aBackupIsRestoredAsADrill() throws IOException {
        String backup = folder.resolve("voter.backup").toString();
        run(0, VOTER, "snapshot");
        assertThat(Operator.execute(
                        new StringWriter(), "backup", folder.resolve(VOTER).toString(), backup))
                .isZero();
        writeFile("twin", 1, ports.get(0), 1, ports.get(0));
        writeFile("restored", 1, ports.get(2), 1, ports.get(2));

        assertThat(run(2, "twin", "restore", backup, "--drill")).contains("is the address of node 1");
        run(0, "restored", "restore", backup, "--drill");
        stopAll();
        writeFile("restored", 1, ports.get(0), 1, ports.get(0));
        assertThatThrownBy(() -> start("restored")).hasMessageContaining("holds a drill");
        writeFile("restored", 1, ports.get(2), 1, ports.get(2));
        start("restored");

        assertThat(awaitStatus(0, "restored")).contains("history d111000", "(a drill, restored from a backup;");
    }

    private void writeFile(String name, int id, int port, int voter, int voterPort) throws IOException {
        Files.writeString(file(name), """
            balsa.cluster { name = test, members = [{ id = %d, address = "127.0.0.1:%d" }] }
            balsa.node { id = %d, address = "127.0.0.1:%d" }
            balsa.journal { directory = "%s", segment-size = 4MiB, max-record-length = 1MiB }
            balsa.journal { reserve-size = 4MiB, prepare-limit = 4MiB }
            balsa.transport.driver.directory = "%s"
            balsa.raft { election-timeout = 2s, journal-stall-limit = 1m }
            balsa.server.port = 0
            balsa.admin.enabled = false
            balsa.limits { close-timeout = 100ms, max-command-length = 16KiB }
            """.formatted(
                        voter, voterPort, id, port, folder.resolve(name), folder.resolve(name + "-driver")));
    }

    private Path file(String name) {
        return folder.resolve(name + ".conf");
    }

    private RunningNode start(String name) throws IOException {
        running.add(RunningNode.start(StoppedNode.of(file(name)).config()));
        return running.getLast();
    }

    private void stop(RunningNode node) {
        running.remove(node);
        node.close();
    }

    private String awaitStatus(int exitCode, String name) {
        String[] last = {""};
        await().atMost(PATIENCE).untilAsserted(() -> last[0] = run(exitCode, name, "status"));
        return last[0];
    }

    private String run(int exitCode, String name, String... words) {
        StringWriter out = new StringWriter();
        String[] arguments = Stream.concat(
                        Stream.of(words), Stream.of("--config", file(name).toString()))
                .toArray(String[]::new);
        assertThat(Operator.execute(out, arguments)).as("%s", out).isEqualTo(exitCode);
        return out.toString();
    }
}
