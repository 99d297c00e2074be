package io.balsa.server.parity;

import static io.balsa.server.parity.EmbeddedCluster.TIMEOUT;
import static io.balsa.server.parity.EmbeddedCluster.eventually;
import static io.balsa.server.parity.Tally.ADD;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Identity.Role;
import io.balsa.api.NodeStatus;
import io.balsa.cli.command.Operator;
import io.balsa.harness.TestDisk;
import io.balsa.internal.security.TestCertificates;
import io.balsa.journal.backup.Manifest;
import io.balsa.server.parity.EmbeddedCluster.Kind;
import io.balsa.server.parity.EmbeddedCluster.Replica;
import io.balsa.testing.LiveDirectory;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code balsa backup --follow} against nodes and hosts that fail, compact their logs and are replaced. {@link CommandSuite} has the plain case. */
@ParameterizedClass
@EnumSource(Kind.class)
@Tag("thorough")
@Timeout(180)
class ContinuousBackupTest {
    private static final String SMALL_SEGMENTS = """
        balsa.journal { segment-size = 1MiB, max-record-length = 256KiB }
        balsa.limits.max-command-length = 128KiB
        """;
    private static final String NO_CURSOR_HOLDS = SMALL_SEGMENTS + "balsa.snapshots.max-cursor-lag = 0\n";

    private final Kind kind;

    @TempDir
    private Path folder;

    private Path backup = Path.of("");

    ContinuousBackupTest(Kind kind) {
        this.kind = kind;
    }

    @BeforeEach
    void nameTheBackup() {
        backup = folder.resolve("backup");
    }

    @Test
    void itBeginsWhileAMemberIsDownAndSurvivesALostLeader() throws IOException {
        try (EmbeddedCluster cluster = start(3, "")) {
            add(cluster, 5);
            Replica down = cluster.follower();
            down.close();
            try (RunningBackup running = follow(cluster, "")) {
                running.awaitComplete();
                cluster.start(down.id);
                add(cluster, 5);
                cluster.leader().close();
                add(cluster, 5);
                running.awaitComplete();
            }
        }
        assertThat(restoredCount()).isEqualTo(15);
    }

    @Test
    void itsCursorKeepsTheLogWhileItIsAway() throws IOException {
        try (EmbeddedCluster cluster = start(1, SMALL_SEGMENTS)) {
            try (RunningBackup running = follow(cluster, "")) {
                running.awaitComplete();
                String cursor = Manifest.read(backup).cursor();
                eventually(() -> assertThat(
                                cluster.leader().node().cursors(TIMEOUT).join())
                        .containsKey(cursor));
            }
            compact(cluster);
            catchUp(cluster);
        }
        assertThat(ranges()).hasSize(1);
        assertThat(restoredCount()).isEqualTo(40);
    }

    @Test
    void behindCompactionItContinuesWithASnapshotAndKeepsTheOldPoints() throws IOException {
        try (EmbeddedCluster cluster = start(1, NO_CURSOR_HOLDS)) {
            add(cluster, 3);
            catchUp(cluster);
            compact(cluster);
            add(cluster, 2);

            assertThat(catchUp(cluster)).contains("warning", "has compacted its log", "cannot be restored");
        }
        assertThat(ranges()).hasSize(2);
        assertThat(restoredCount()).isEqualTo(45);
        assertThat(restoredCount(
                        "--to-index " + ranges().getFirst().lastIndex() + (kind == Kind.HOSTS ? " --group tally" : "")))
                .isEqualTo(3);
    }

    @Test
    void retentionByAgeDropsWhatANewerSnapshotCovers() throws IOException {
        assertDropsTheOldest("--retain 1ms --snapshot-interval 50ms");
    }

    @Test
    void retentionBySizeDropsWhatANewerSnapshotCovers() throws IOException {
        assertThat(assertDropsTheOldest("--max-size 1B")).contains("exceeds --max-size");
    }

    private String assertDropsTheOldest(String options) throws IOException {
        try (EmbeddedCluster cluster = start(1, "");
                RunningBackup running = follow(cluster, " " + options)) {
            add(cluster, 5);
            running.awaitComplete();
            assertThat(ranges().getFirst().base()).isZero();
            long snapshot = cluster.leader().node().takeSnapshot(TIMEOUT).join();

            eventually(() -> {
                add(cluster, 1);
                assertThat(ranges().getFirst().base()).isGreaterThanOrEqualTo(snapshot);
            });

            running.awaitComplete();
            assertThat(restoredCount()).isEqualTo(cluster.count());
            return running.output();
        }
    }

    @Test
    void theTimeAsOfWhichAnIdleLogIsCompleteCanBeRestoredAndReplayed() throws IOException {
        try (EmbeddedCluster cluster = start(1, "")) {
            add(cluster, 3);
            try (RunningBackup running = follow(cluster, "")) {
                for (int i = 0; i < 20; i++) {
                    running.awaitComplete();
                }
            }
            String point =
                    "--to-time " + Instant.ofEpochMilli(Manifest.read(backup).currentAtMs());

            assertThat(restoredCount(point)).isEqualTo(3);
            assertThat(run("replay " + backup + cluster.groupOption() + " " + point + " --class "
                            + Tally.class.getName() + "#forReplay"))
                    .contains("replayed 3 commands")
                    .doesNotContain("warning");
        }
    }

    @Test
    void aRestoreWarnsOfTimersUnlessThereCanBeNone() throws IOException {
        try (EmbeddedCluster cluster = start(1, "")) {
            add(cluster, 1);
            cluster.takeSnapshots(1);
            run("backup " + cluster.directory(1) + " " + folder.resolve("without"));
            cluster.leader()
                    .node()
                    .submitAndWait(Tally.ADD_AGAIN_TOMORROW, TIMEOUT)
                    .asLong();
            catchUp(cluster);
            cluster.takeSnapshots(1);
            run("backup " + cluster.directory(1) + " " + folder.resolve("with"));
        }
        for (String source : List.of("without", "with", "backup")) {
            try (EmbeddedCluster next = new EmbeddedCluster(kind, folder.resolve("from-" + source), 1, "")) {
                String output = run("restore " + folder.resolve(source) + " --config " + next.file(1));
                assertThat(output.contains("warning: timers that are due"))
                        .as(output)
                        .isEqualTo(!source.equals("without"));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({".snapshot, true", ".log, true", ".snapshot, false"})
    void filesThatDisappearAreCopiedAgain(String ending, boolean isRunning) throws IOException {
        try (EmbeddedCluster cluster = start(1, NO_CURSOR_HOLDS)) {
            if (ending.equals(".snapshot")) {
                compact(cluster);
            }
            add(cluster, 3);
            if (!isRunning) {
                catchUp(cluster);
                delete(ending);
            }
            try (RunningBackup running = follow(cluster, "")) {
                if (isRunning) {
                    running.awaitComplete();
                    delete(ending);
                }
                add(cluster, 2);
                running.awaitComplete();

                assertThat(running.output()).contains("warning", "missing or damaged");
            }
            assertThat(restoredCount()).isEqualTo(cluster.count());
        }
    }

    private void delete(String ending) throws IOException {
        try (Stream<Path> files = Files.list(backup.resolve(
                "group-" + Manifest.read(backup).groups().getFirst().id()))) {
            List<Path> chosen =
                    files.filter(file -> file.toString().endsWith(ending)).toList();
            assertThat(chosen).isNotEmpty();
            for (Path file : chosen) {
                Files.delete(file);
            }
        }
    }

    /** @param snapshots when the member takes its snapshot */
    @ParameterizedTest
    @ValueSource(strings = {"while copying", "before the end", "after the end"})
    void onAFullDiskItFreesSpaceFirstAndGoesOn(String snapshots) throws IOException {
        TestDisk disk = TestDisk.inMemory(backup, 6);
        try (EmbeddedCluster cluster = start(1, "")) {
            try (RunningBackup running =
                    follow(cluster, snapshots.equals("while copying") ? " --snapshot-interval 20ms" : "")) {
                running.awaitComplete();
                addLong(cluster, 40);
                if (!snapshots.equals("after the end")) {
                    cluster.takeSnapshots(1);
                }
                for (int i = 0; i < 10; i++) {
                    add(cluster, 1);
                    running.awaitComplete();
                }
                disk.fill();
                addLong(cluster, 1);
                assertThat(running.awaitExit()).as("%s", running).isOne();
            }
            assertThat(ranges().getFirst().base())
                    .as("without a limit nothing is dropped")
                    .isZero();
            disk.fill();
            if (snapshots.equals("after the end")) {
                cluster.takeSnapshots(1);
            }

            try (RunningBackup running = follow(cluster, " --max-size 2MiB --retain 1s")) {
                add(cluster, 1);
                running.awaitComplete();
            }
            assertThat(restoredCount()).isEqualTo(52);
        }
    }

    /** Retention then frees no whole file, so there is no room for the manifest that would drop the old points. */
    @Test
    void onAFullDiskItSplitsTheSegmentThatReachesBeyondItsSnapshot() throws IOException {
        TestDisk disk = TestDisk.inMemory(backup, 6);
        try (EmbeddedCluster cluster = start(1, "")) {
            addLong(cluster, 40);
            try (RunningBackup running = follow(cluster, "")) {
                running.awaitComplete();
            }
            cluster.takeSnapshots(1);
            add(cluster, 1);
            try (RunningBackup running = follow(cluster, " --snapshot-interval 20ms")) {
                running.awaitComplete();
                eventually(() -> assertThat(LiveDirectory.filesEndingIn(backup, ".snapshot"))
                        .isNotEmpty());
            }
            disk.fill();

            try (RunningBackup running = follow(cluster, " --max-size 2MiB --retain 1s")) {
                add(cluster, 1);
                running.awaitComplete();
            }
            assertThat(restoredCount()).isEqualTo(42);
        }
    }

    private static void addLong(EmbeddedCluster cluster, int count) {
        for (int i = 0; i < count; i++) {
            cluster.leader().node().submitAndWait(new byte[100_000], TIMEOUT).asLong();
        }
    }

    @Test
    void itWarnsOfADisputeAndKeepsTheLogInsteadOfADisputedSnapshot() throws IOException {
        try (EmbeddedCluster pair = start(2, "balsa.divergence.check-interval = 20ms\n");
                RunningBackup running = follow(pair, " --retain 1ms --snapshot-interval 20ms")) {
            running.awaitComplete();
            assertThat(running.output()).doesNotContain("dispute");
            pair.replica(2).tally.count = 100;
            eventually(() -> {
                add(pair, 1);
                assertThat(pair.replicas())
                        .allMatch(replica ->
                                replica.node().status().divergence().state() == NodeStatus.Divergence.State.DISPUTED);
            });
            pair.ids().forEach(pair::takeSnapshots);
            for (int i = 0; i < 10; i++) {
                add(pair, 1);
                running.awaitComplete();
            }

            assertThat(running.output()).contains("warning", "divergence.md");
            assertThat(ranges().getFirst().base()).isZero();
        }
    }

    @Test
    void itBeginsWithADisputedSnapshotOnlyOnRequest() throws IOException {
        try (EmbeddedCluster pair = start(2, NO_CURSOR_HOLDS + "balsa.divergence.check-interval = 20ms\n")) {
            eventually(() -> {
                compact(pair);
                pair.takeSnapshots(2);
                assertThat(pair.replicas())
                        .allMatch(replica -> replica.node().status().firstIndex() > 1);
            });
            pair.replica(2).tally.count = -100;
            eventually(() -> {
                add(pair, 1);
                assertThat(pair.replicas())
                        .allMatch(replica ->
                                replica.node().status().divergence().state() == NodeStatus.Divergence.State.DISPUTED);
            });

            RunningBackup waiting = follow(pair, "");
            try (waiting) {
                eventually(() -> assertThat(waiting.output()).contains("--allow-disputed"));
            }
            assertThat(waiting.awaitExit()).isOne();
            try (RunningBackup running = follow(pair, " --allow-disputed")) {
                running.awaitComplete();
            }
        }
    }

    private static String run(String command) {
        StringWriter out = new StringWriter();
        assertThat(Operator.execute(out, command.split(" ", -1)))
                .as("%s%n%s", command, out)
                .isZero();
        return out.toString();
    }

    @Test
    void itRefusesTheClusterThatWasRestoredFromIt() throws IOException {
        try (EmbeddedCluster cluster = start(1, "")) {
            add(cluster, 3);
            catchUp(cluster);
        }
        try (EmbeddedCluster restored = restore("")) {
            add(restored, 30);
            assertRefuses(restored);
        }
        assertThat(restoredCount()).isEqualTo(3);
    }

    @Test
    void aRunningBackupEndsWhenItsClusterIsCreatedAnew() throws IOException {
        try (EmbeddedCluster cluster = start(1, "");
                RunningBackup running = follow(cluster, "")) {
            add(cluster, 3);
            running.awaitComplete();
            cluster.replica(1).close();
            Files.move(cluster.directory(1), folder.resolve("lost"));
            cluster.startAll();
            add(cluster, 30);

            assertThat(running.awaitExit()).as("%s", running).isOne();
            assertThat(running.output()).contains("does not continue this backup");
            assertRefuses(cluster);
        }
        assertThat(restoredCount()).isEqualTo(3);
    }

    @Test
    void itContinuesAfterARecoveryThatKeptItsLog() throws IOException {
        try (EmbeddedCluster pair = start(2, "")) {
            backUpAndRecover(pair);
            add(pair, 2);
            catchUp(pair);
        }
        assertThat(restoredCount()).isEqualTo(5);
    }

    @Test
    void itRefusesAGapThatHidesARecovery() throws IOException {
        try (EmbeddedCluster pair = start(2, NO_CURSOR_HOLDS)) {
            add(pair, 3);
            pair.replicas().forEach(Replica::close);
            Path earlier = folder.resolve("earlier");
            copy(pair.directory(1), earlier);
            pair.ids().forEach(pair::start);
            add(pair, 2);
            catchUp(pair);
            pair.replicas().forEach(Replica::close);
            // The survivor lacks entries that the backup has.
            swap(earlier, pair.directory(1));
            recoverMember1(pair);
            pair.start(1).node();
            compact(pair);

            try (RunningBackup running = follow(pair, "")) {
                assertThat(running.awaitExit()).as("%s", running).isOne();
                assertThat(running.output()).contains("does not continue this backup");
            }
        }
        assertThat(ranges()).hasSize(1);
    }

    /** The same recovered directory is started twice, so both histories have the same terms. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void atAGapItTellsItsHistoryFromATwin(boolean beginsWithASnapshot) throws IOException {
        Path twin = folder.resolve("twin");
        try (EmbeddedCluster pair = start(2, NO_CURSOR_HOLDS)) {
            add(pair, 3);
            recoverMember1(pair);
            copy(pair.directory(1), twin);
            pair.start(1).node();
            add(pair, 2);
            if (beginsWithASnapshot) {
                compact(pair);
            }
            catchUp(pair);
            assertThat(ranges().getFirst().base() > 0).isEqualTo(beginsWithASnapshot);

            switchTo(twin, pair);
            for (int i = 0; i < 3; i++) {
                compact(pair);
            }
            assertRefuses(pair);

            switchTo(twin, pair);
            compact(pair);
            assertThat(catchUp(pair)).contains("has compacted its log");
            assertThat(restoredCount()).isEqualTo(pair.count());
        }
    }

    /** Restarts member 1 with the other directory, and leaves its own in that place. */
    private void switchTo(Path other, EmbeddedCluster pair) throws IOException {
        pair.replica(1).close();
        swap(other, pair.directory(1));
        pair.start(1).node();
        add(pair, 1);
    }

    private void swap(Path one, Path other) throws IOException {
        Path aside = Files.move(one, folder.resolve("aside"));
        Files.move(other, one);
        Files.move(aside, other);
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }

    /** With two members, member 1 has every committed entry. */
    private void backUpAndRecover(EmbeddedCluster pair) {
        add(pair, 3);
        catchUp(pair);
        recoverMember1(pair);
        pair.start(1).node();
    }

    private static void recoverMember1(EmbeddedCluster pair) {
        pair.replicas().forEach(Replica::close);
        StringWriter out = new StringWriter();
        assertThat(Operator.execute(
                        out, "recover", "--yes", "--config", pair.file(1).toString()))
                .as("%s", out)
                .isZero();
    }

    private void assertRefuses(EmbeddedCluster other) throws IOException {
        Manifest before = Manifest.read(backup);
        try (RunningBackup running = follow(other, "")) {
            assertThat(running.awaitExit()).as("%s", running).isOne();
            assertThat(running.output()).contains("does not continue this backup", "new directory");
        }
        assertThat(Manifest.read(backup)).isEqualTo(before);
    }

    @Test
    void withTlsSnapshotsNeedTheRoleOperateAndFollowingThatOrAListedName() throws IOException {
        TestCertificates authority = new TestCertificates(folder, "parity");
        try (EmbeddedCluster cluster =
                new EmbeddedCluster(kind, folder.resolve("old"), 1, "balsa.security.feed-readers = [listed]\n")) {
            Files.writeString(cluster.file(1), authority.member(1).hocon("require"), StandardOpenOption.APPEND);
            cluster.startAll();
            add(cluster, 3);

            String snapshot = "snapshot" + cluster.groupOption() + " ";
            assertThat(Operator.run((snapshot + as(authority.client("r", Role.READ), cluster)).split(" ", -1)))
                    .contains("took no snapshot", "role operate");
            assertThat(cluster.replica(1).node().snapshotIndex()).isZero();
            assertThat(Operator.run((snapshot + as(authority.client("o", Role.OPERATE), cluster)).split(" ", -1)))
                    .contains("has a snapshot");

            try (RunningBackup reader = new RunningBackup(backup, as(authority.client("r", Role.READ), cluster))) {
                assertThat(reader.awaitExit()).as("%s", reader).isOne();
                assertThat(reader.output()).contains("role operate");
            }
            try (RunningBackup running =
                    new RunningBackup(backup, as(authority.client("listed", Role.READ), cluster))) {
                running.awaitComplete();
            }
            add(cluster, 1);
            try (RunningBackup running = new RunningBackup(backup, as(authority.client("o", Role.OPERATE), cluster))) {
                running.awaitComplete();
            }
        }
        assertThat(restoredCount()).isEqualTo(4);
    }

    private static String as(TestCertificates.Issued client, EmbeddedCluster cluster) {
        return "--address " + cluster.address(1) + " --cert " + client.certificate() + " --key " + client.key()
                + " --cacert " + client.authorities();
    }

    private EmbeddedCluster start(int size, String settings) throws IOException {
        EmbeddedCluster cluster = new EmbeddedCluster(kind, folder.resolve("old"), size, settings);
        cluster.startAll();
        return cluster;
    }

    private RunningBackup follow(EmbeddedCluster cluster, String options) {
        return new RunningBackup(backup, "--config " + cluster.file(1) + options);
    }

    /** @return what the backup printed */
    private String catchUp(EmbeddedCluster cluster) {
        try (RunningBackup running = follow(cluster, "")) {
            running.awaitComplete();
            return running.output();
        }
    }

    private static void add(EmbeddedCluster cluster, int count) {
        Replica leader = cluster.leader();
        for (int i = 0; i < count; i++) {
            leader.node().submitAndWait(ADD, TIMEOUT).asLong();
        }
    }

    /** Adds 40. A member keeps the log after its older snapshots. */
    private static void compact(EmbeddedCluster cluster) {
        for (int i = 0; i < 4; i++) {
            for (int command = 0; command < 10; command++) {
                cluster.replica(1)
                        .node()
                        .submitAndWait(new byte[100_000], TIMEOUT)
                        .asLong();
            }
            cluster.takeSnapshots(1);
        }
    }

    /** Of the tally, which has the lowest id. */
    private List<Manifest.Range> ranges() throws IOException {
        return Manifest.read(backup).groups().getFirst().ranges();
    }

    private EmbeddedCluster restore(String options) throws IOException {
        EmbeddedCluster restored = new EmbeddedCluster(kind, Files.createTempDirectory(folder, "new"), 1, "");
        for (String command : List.of(
                "backup --verify " + backup, "restore " + backup + " --config " + restored.file(1) + " " + options)) {
            StringWriter out = new StringWriter();
            assertThat(Operator.execute(out, command.strip().split(" ", -1)))
                    .as("%s%n%s", command, out)
                    .isZero();
        }
        restored.start(1).node();
        return restored;
    }

    private long restoredCount() throws IOException {
        return restoredCount("");
    }

    private long restoredCount(String options) throws IOException {
        try (EmbeddedCluster restored = restore(options)) {
            return restored.count();
        }
    }
}
