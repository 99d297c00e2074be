package io.balsa.server.parity;

import static io.balsa.server.parity.EmbeddedCluster.TIMEOUT;
import static io.balsa.server.parity.EmbeddedCluster.eventually;
import static io.balsa.server.parity.Tally.ADD;
import static io.balsa.server.parity.Tally.COUNT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Identity.Role;
import io.balsa.api.Outcome;
import io.balsa.api.RoleName;
import io.balsa.cli.command.Operator;
import io.balsa.internal.security.TestCertificates;
import io.balsa.node.Counter;
import io.balsa.node.StateMachineException;
import io.balsa.server.parity.EmbeddedCluster.Replica;
import io.balsa.testing.LiveDirectory;
import java.io.IOException;
import java.io.StringWriter;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** The commands of {@code balsa}. {@link CommandCoverageTest} requires each to be here or in the manual's table of differences. */
abstract class CommandSuite {
    /** The commands that a test runs. It fails if it does not. */
    @Retention(RetentionPolicy.RUNTIME)
    @interface Covers {
        String[] value();
    }

    private final EmbeddedCluster cluster;
    private final List<String> executed = new CopyOnWriteArrayList<>();
    private final String byFile;
    private final String byAddress;

    CommandSuite(EmbeddedCluster cluster) {
        this.cluster = cluster;
        byFile = " --config " + cluster.file(1);
        byAddress = " --address " + cluster.address(2);
    }

    @AfterEach
    void ranWhatItCovers(TestInfo test) {
        for (String command :
                test.getTestMethod().orElseThrow().getAnnotation(Covers.class).value()) {
            assertThat(executed).as(command).anyMatch(line -> line.startsWith(command + " "));
        }
    }

    @Test
    @Covers({"status", "top"})
    void aHealthyClusterIsShownByItsFileOrOneAddress() {
        eventually(() -> expect(0, "status" + byFile, cluster.address(1), cluster.address(2), cluster.address(3)));
        eventually(() -> expect(0, "top --count 1 --output json" + byAddress, "\"isWell\":true", "PerSecond"));
    }

    @Test
    @Covers("status")
    void statusFailsAndNamesAMemberThatIsDown() {
        cluster.replica(3).close();

        eventually(() ->
                assertThat(expect(1, "status" + byFile)).containsPattern(cluster.address(3) + " .*does not answer"));
    }

    @Test
    @Covers({"member list", "leader transfer", "time reset"})
    void theLeaderTakesAdministrativeRequests() {
        String target = byAddress + cluster.groupOption();
        Replica successor = cluster.follower();

        eventually(() -> {
            expect(0, "leader transfer " + successor.id + target);
            assertThat(successor.node().status().role()).isEqualTo(RoleName.LEADER);
            assertThat(expect(0, "member list" + target)).containsPattern("(?m)^" + successor.id + " .*leader");
        });
        eventually(() -> expect(1, "leader transfer 9" + target, "nothing was changed: no member has that id"));
        expect(2, "time reset" + target, "--keep-delays", "--keep-deadlines");
        expect(2, "time reset --keep-delays --keep-deadlines" + target, "exactly one");
        eventually(() -> expect(1, "time reset --keep-delays" + target, "the cluster time is not ahead"));
    }

    @Test
    @Covers({"upgrade hold", "upgrade release", "status"})
    void anIdleClusterIsUpgradedAfterItsReleaseAndItsLastMember(@TempDir Path folder) throws IOException {
        try (EmbeddedCluster own = new EmbeddedCluster(cluster.kind, folder, 3, "")) {
            String file = " --config " + own.file(1);
            own.startAll();
            String scope = own.groupOption().isEmpty() ? "upgrades are held" : "created later is not held";
            eventually(() -> expect(0, "upgrade hold" + file, "upgrades are held", scope));
            for (int id : List.of(1, 2)) {
                own.replica(id).close();
                own.start(id, 7);
            }
            eventually(() -> assertThat(expect(0, "status" + file))
                    .containsPattern("(?m)^1 .* 7 +0 +none +none +held; waits for 3"));

            eventually(() -> expect(0, "upgrade release" + file + own.groupOption(), "upgrades are released"));
            own.replica(3).close();
            own.start(3, 7);

            eventually(() -> assertThat(expect(0, "status" + file)).containsPattern("(?m)^3 .* 7 +7 +none +none +-"));
            eventually(() -> assertThat(own.replica(3).metrics().values())
                    .filteredOn(metric -> metric.name().equals("balsa.code.replicas"))
                    .map(metric -> metric.tags().get("version_in_force"))
                    .containsExactly("7"));
            own.replica(3).close();
            assertThatThrownBy(() -> own.start(3, 6).node()).hasStackTraceContaining("version 7 is in force");
        }
    }

    @Test
    @Covers({"tail", "cursor list", "cursor delete"})
    void tailPrintsCommandsAndLeavesItsCursor() {
        String target = byFile + cluster.groupOption();
        long index =
                ((Outcome.Applied) cluster.leader().node().submitAndWait("audited".getBytes(UTF_8), TIMEOUT)).index();

        expect(0, "tail --no-follow --cursor auditor --from " + index + target, "audited");

        assertThat(expect(0, "tail --no-follow --cursor auditor" + target)).doesNotContain("audited");
        expect(0, "cursor list" + target, "auditor");
        expect(0, "cursor delete auditor" + target, "deleted");
    }

    @Test
    @Covers("tail")
    void tailPrintsEventsOnRequest() {
        String target = byFile + cluster.groupOption();
        Outcome.Applied set = (Outcome.Applied) cluster.leader().node().submitAndWait(Tally.ADD_AGAIN_LATER, TIMEOUT);
        EmbeddedCluster.eventually(() -> assertThat(cluster.leader()
                        .node()
                        .queryAndWait(Tally.COUNT, TIMEOUT)
                        .asLong())
                .isGreaterThan(set.asLong()));
        String tail = "tail --no-follow --from " + set.index() + target;

        expect(0, tail + " --events --cursor timers", "event=timer timer=" + set.index());

        assertThat(expect(0, tail)).doesNotContain("event=");
        assertThat(expect(0, "tail --no-follow --events --cursor timers" + target))
                .doesNotContain("event=timer");
        expect(0, "cursor delete timers" + target, "deleted");
    }

    @Test
    @Covers({"replay", "restore"})
    void aCommandThatStoppedTheClusterIsFoundAndLeftBehind(@TempDir Path folder) throws IOException {
        String tally = " --class " + Tally.class.getName() + "#forReplay" + cluster.groupOption();
        Path before = folder.resolve("before");
        try (EmbeddedCluster own = new EmbeddedCluster(cluster.kind, folder.resolve("old"), 1, "");
                EmbeddedCluster restored = new EmbeddedCluster(cluster.kind, folder.resolve("new"), 1, "")) {
            own.startAll();
            own.replica(1).node().submitAndWait(ADD, TIMEOUT).asLong();
            expect(0, "replay --config " + own.file(1) + tally, "replayed 1 commands");
            var unused = own.replica(1).node().submit(Tally.POISON, TIMEOUT);
            long index = ((StateMachineException) own.replica(1).stopped.join().orElseThrow()).index();
            own.replica(1).close();

            String stored = own.directory(1) + " --committed all";
            StringWriter found = new StringWriter();
            assertThat(execute("replay " + stored + tally, found)).isOne();
            assertThat(found.toString()).contains("the command at index " + index + " throws", "poison");
            expect(0, "replay " + stored + tally + " --to-index " + (index - 1) + " --write-backup " + before);
            String source = cluster.kind == EmbeddedCluster.Kind.HOSTS
                    ? stored + " --replace tally=" + before
                    : before.toString();
            expect(0, "restore " + source + " --config " + restored.file(1));

            assertThat(restored.start(1).node().submitAndWait(ADD, TIMEOUT).asLong())
                    .isEqualTo(2);
        }
    }

    @Test
    @Covers({"config check", "config show", "doctor"})
    void theFileOfARunningMemberIsChecked() {
        expect(0, "config check" + byFile);
        expect(0, "config show --set" + byFile, "parity");

        eventually(() -> {
            StringWriter findings = new StringWriter();
            // The other findings, and so the exit code, depend on the machine.
            execute("doctor" + byFile, findings);
            assertThat(findings.toString().lines().filter(line -> line.contains(cluster.address(1))))
                    .as(findings.toString())
                    .isNotEmpty()
                    .noneMatch(line -> line.startsWith("FAIL"));
        });
    }

    @Test
    @Covers({"backup", "restore", "journal verify", "journal dump"})
    void aNewClusterBeginsWithTheBackupOfARunningMember(@TempDir Path folder) throws IOException {
        long count = cluster.replica(1).node().submitAndWait(ADD, TIMEOUT).asLong();
        assertThat(cluster.replica(1).node().queryAndWait(COUNT, TIMEOUT).asLong())
                .isEqualTo(count);
        Path backup = folder.resolve("backup");
        expect(0, "backup " + cluster.directory(1) + " " + backup);
        expect(0, "backup --verify " + backup, "is intact");

        try (EmbeddedCluster restored = new EmbeddedCluster(cluster.kind, folder, 1, "")) {
            expect(0, "restore " + backup + " --config " + restored.file(1));
            assertThat(restored.start(1).node().submitAndWait(ADD, TIMEOUT).asLong())
                    .isEqualTo(count + 1);
            restored.replica(1).close();

            expect(2, "restore " + backup + " --config " + restored.file(1));
            expect(0, "journal verify " + restored.directory(1), "sound: ");
            expect(0, "journal dump " + restored.directory(1), "sound: ");
        }
    }

    @Test
    @Covers("snapshot")
    void theNamedMemberTakesASnapshot() {
        Replica follower = cluster.follower();
        long index = ((Outcome.Applied) follower.node().submitAndWait(ADD, TIMEOUT)).index();
        follower.node().queryAndWait(COUNT, TIMEOUT).asLong();

        String printed = expect(0, "snapshot --config " + cluster.file(follower.id) + cluster.groupOption());

        assertThat(follower.node().snapshotIndex()).isGreaterThanOrEqualTo(index);
        assertThat(printed)
                .contains(
                        cluster.address(follower.id), "index " + follower.node().snapshotIndex());
        assertThat(cluster.replica(follower.id % 3 + 1).node().snapshotIndex()).isLessThan(index);
        expect(0, "snapshot" + byAddress, "snapshot");
        expect(2, "snapshot --group none" + byAddress, "group");
    }

    @Test
    @Covers({"backup", "restore"})
    void aNewClusterHasWhatTheContinuousBackupReported(@TempDir Path folder) throws IOException {
        Path backup = folder.resolve("backup");
        long count;
        try (RunningBackup running = new RunningBackup(backup, byAddress.strip())) {
            running.awaitComplete();
            count = cluster.leader().node().submitAndWait(ADD, TIMEOUT).asLong();
            running.awaitComplete();
            assertThat(running.output()).contains("0 entries behind");
            expect(2, "backup --follow " + backup + byFile, "another process writes");
            expect(0, "backup --verify " + backup, "is intact, and complete as of");
        }

        try (EmbeddedCluster restored = new EmbeddedCluster(cluster.kind, folder, 1, "")) {
            expect(0, "restore " + backup + " --config " + restored.file(1));
            assertThat(restored.start(1).node().submitAndWait(ADD, TIMEOUT).asLong())
                    .isEqualTo(count + 1);
        }
    }

    @Test
    @Covers("member readmit")
    void aMemberWithAnEmptyDiskIsReadmitted(@TempDir Path folder) throws IOException {
        try (EmbeddedCluster own = new EmbeddedCluster(cluster.kind, folder, 3, "")) {
            own.startAll();
            own.replicas()
                    .forEach(replica ->
                            replica.node().submitAndWait(ADD, TIMEOUT).asLong());
            own.replica(3).close();
            Files.move(own.directory(3), folder.resolve("lost"));
            Replica empty = own.start(3);
            eventually(() -> assertThat(expect(1, "status --config " + own.file(1)))
                    .containsAnyOf("member readmit", "Lost data"));

            eventually(() -> expect(0, "member readmit 3 --config " + own.file(1)));

            eventually(() -> assertThat(empty.tally.count).isEqualTo(3));
            own.replica(2).close();
            assertThat(empty.node().submitAndWait(ADD, TIMEOUT).asLong()).isEqualTo(4);
        }
    }

    @Test
    @Covers({"status", "backup", "dispute resolve"})
    void aDisputeAndTheCertificatesAreShownAndAnOperatorEndsIt(@TempDir Path folder) throws IOException {
        TestCertificates authority = new TestCertificates(folder, "parity");
        try (EmbeddedCluster pair = new EmbeddedCluster(cluster.kind, folder, 2, "")) {
            for (int id : pair.ids()) {
                Files.writeString(pair.file(id), authority.member(id).hocon("require"), StandardOpenOption.APPEND);
            }
            pair.startAll();
            pair.replica(2).tally.count = 100;

            eventually(() -> {
                pair.replica(1).node().submitAndWait(ADD, TIMEOUT);
                assertThat(expect(1, "status --config " + pair.file(1), "divergence.md", "balsa dispute resolve"))
                        .containsPattern("2 +require +\\d{4}-\\S+ +1 +none");
            });
            String backup = "backup " + pair.directory(1) + " " + folder.resolve("backup");
            eventually(() -> {
                Files.deleteIfExists(folder.resolve("backup"));
                expect(2, backup, "--allow-disputed", "divergence.md");
            });
            expect(0, backup + " --allow-disputed", "warning", "divergence.md");
            pair.replicas().forEach(Replica::close);
            String stopped = pair.directory(1) + " --committed all";
            expect(
                    0,
                    "replay " + stopped + pair.groupOption() + " --class " + Tally.class.getName() + "#forReplay",
                    "divergence.md");
            try (EmbeddedCluster next = new EmbeddedCluster(cluster.kind, folder.resolve("next"), 1, "")) {
                String restore = "restore " + stopped + " --config " + next.file(1);
                expect(2, restore, "--allow-disputed");
                expect(0, restore + " --allow-disputed", "divergence.md");
            }
            pair.startAll();
            endDispute(pair, authority);
        }
    }

    private void endDispute(EmbeddedCluster pair, TestCertificates authority) throws IOException {
        Replica right = pair.follower();
        Replica wrong = pair.replica(3 - right.id);
        // A query would be answered by the leader's side.
        long committed = wrong.node().status().commitIndex();
        eventually(() -> assertThat(right.node().status().appliedIndex()).isGreaterThanOrEqualTo(committed));
        long count = right.tally.count;
        String command = "dispute resolve " + right.id + pair.groupOption() + " --address " + pair.address(wrong.id);
        String asOperator = command + as(authority.client("o", Role.OPERATE));

        expect(1, command + as(authority.client("w", Role.WRITE)), "nothing was changed", "role operate");
        expect(0, asOperator, "is chosen", "member " + wrong.id + " has fetched", "an existing backup");

        eventually(() -> assertThat(wrong.tally.count).isEqualTo(count));
        assertThat(LiveDirectory.filesEndingIn(pair.directory(wrong.id), ".diverged"))
                .isNotEmpty();
        expect(0, asOperator, "was already chosen");
        eventually(() -> expect(0, "status --config " + pair.file(1)));
    }

    private static String as(TestCertificates.Issued client) {
        return " --cert " + client.certificate() + " --key " + client.key() + " --cacert " + client.authorities();
    }

    @Test
    @Covers("dispute resolve")
    void aStateIsChosenOnlyInADisputeAndOfAMember() {
        eventually(() -> expect(1, "dispute resolve 2" + byFile + cluster.groupOption(), "no dispute"));
        expect(2, "dispute resolve 9" + byAddress + cluster.groupOption(), "name one of [1, 2, 3]");
    }

    @Test
    @Covers("dispute resolve")
    void aDisputeIsEndedWhileAMemberIsDown(@TempDir Path folder) throws IOException {
        try (EmbeddedCluster own = new EmbeddedCluster(cluster.kind, folder, 3, "")) {
            own.startAll();
            own.replica(3).node().submitAndWait(ADD, TIMEOUT).asLong();
            own.replica(3).close();
            String file = " --config " + own.file(1);
            expect(1, "dispute resolve 2" + file, own.groupOption().isEmpty() ? "no dispute" : "add --group");
            expect(2, "dispute resolve 2 --group none" + file, "group");
            own.replica(2).tally.count = 100;
            eventually(() -> {
                own.replica(1).node().submitAndWait(ADD, TIMEOUT);
                expect(1, "status" + file, "balsa dispute resolve");
            });

            expect(1, "dispute resolve 3" + file + own.groupOption(), "nothing was changed", "does not answer");
            expect(
                    0,
                    "dispute resolve 2" + file + own.groupOption(),
                    "member 1 has fetched",
                    "member 3 does not answer");

            Replica returned = own.start(3);
            eventually(() -> assertThat(returned.tally.count).isGreaterThan(100).isEqualTo(own.replica(2).tally.count));
        }
    }

    @Test
    @Covers({"status", "backup"})
    void aFencedMemberIsShownAndNotBackedUp(@TempDir Path folder) throws IOException {
        try (EmbeddedCluster own =
                new EmbeddedCluster(cluster.kind, folder, 3, "balsa.divergence.repair-backoff = 10m")) {
            own.startAll();
            own.replica(3).node().submitAndWait(ADD, TIMEOUT).asLong();
            own.takeSnapshots(3);
            // The first repair follows at once.
            eventually(() -> {
                own.replica(3).tally.count = -1;
                own.replica(1).node().submitAndWait(ADD, TIMEOUT);
                assertThat(own.replica(3).node().counters().get(Counter.DIVERGENCES))
                        .isGreaterThan(1);
            });

            eventually(() -> expect(1, "status --config " + own.file(1), "diverged"));
            Path backup = folder.resolve("backup");
            eventually(() -> {
                Files.deleteIfExists(backup);
                expect(2, "backup --allow-stale " + own.directory(3) + " " + backup, "diverged");
            });
            expect(
                    cluster.kind == EmbeddedCluster.Kind.HOSTS ? 1 : 2,
                    "backup " + own.directory(3) + " " + backup,
                    "diverged");
            assertThat(backup).doesNotExist();
        }
    }

    @Test
    @Covers({"recover", "journal verify"})
    void theSurvivorOfALostMajorityContinuesFromItsJournal(@TempDir Path folder) throws IOException {
        try (EmbeddedCluster pair = new EmbeddedCluster(cluster.kind, folder, 2, "")) {
            pair.startAll();
            assertThat(pair.replica(2).node().submitAndWait(ADD, TIMEOUT).asLong())
                    .isOne();
            pair.replicas().forEach(Replica::close);

            expect(0, "recover --config " + pair.file(2), "nothing was changed");
            expect(0, "recover --yes --config " + pair.file(2), "data2.before-recovery");

            assertThat(pair.start(2).node().submitAndWait(ADD, TIMEOUT).asLong())
                    .isEqualTo(2);
            expect(0, "journal verify " + folder.resolve("data2.before-recovery"), "sound: ");
        }
    }

    private int execute(String command, StringWriter out) {
        executed.add(command);
        return Operator.execute(out, command.split(" ", -1));
    }

    /** @return what the command printed */
    private String expect(int exitCode, String command, String... parts) {
        StringWriter out = new StringWriter();
        assertThat(execute(command, out)).as("%s%n%s", command, out).isEqualTo(exitCode);
        assertThat(out.toString()).doesNotContain("\tat ");
        for (String part : parts) {
            assertThat(out.toString()).contains(part);
        }
        return out.toString();
    }
}
