package io.balsa.cli.command;

import static io.balsa.cli.command.Counters.startHost;
import static io.balsa.cli.command.Counters.startNode;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftHost;
import io.balsa.RaftNode;
import io.balsa.api.Outcome;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.replay.Groups;
import io.balsa.journal.backup.BackupWriter;
import io.balsa.journal.backup.GroupWriter;
import io.balsa.journal.replay.StoredLog;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.LogSource;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.ExitCode;

/** A node and a host are restored from the data directories and continuous backups of ones with other ids. Real journals. */
@Timeout(180)
@Tag("thorough")
class RestoreToPointTest {
    private static final byte[] ADD = {1};
    private static final Instant CURRENT_AT = Instant.parse("2021-03-01T13:05:00Z");

    @TempDir
    private static Path old;

    private static long nodeIndex;
    private static long groupIndex;
    private static String nodeTime = "";
    private static String hostTime = "";
    private static List<RaftHost.Group> groups = List.of();

    @TempDir
    private Path folder;

    /** The node has a snapshot at count 5, and counts to 25 and then to 30. Group a counts to 10 and then to 20, and b to 3 and then to 6. */
    @BeforeAll
    static void runAndStop() throws IOException {
        try (RaftNode node = startNode(config(old, "node", 1))) {
            add(node, 5);
            node.takeSnapshot(Duration.ofSeconds(60)).join();
            nodeIndex = add(node, 20).get(6);
            nodeTime = pause();
            add(node, 5);
        }
        try (RaftHost host = startHost(config(old, "host", 1))) {
            Stream.of("a", "b", "deleted")
                    .forEach(name ->
                            host.createGroup(name, "counter", List.of(1)).join());
            add(host.node("b").join(), 3);
            host.node("b").join().takeSnapshot(Duration.ofSeconds(60)).join();
            groupIndex = add(host.node("a").join(), 10).get(3);
            hostTime = pause();
            add(host.node("a").join(), 10);
            add(host.node("b").join(), 3);
            host.deleteGroup("deleted").join();
            host.createGroup("later", "counter", List.of(1)).join();
            add(host.node("later").join(), 1);
            groups = host.groups().join();
        }
        copyAsContinuousBackup("node");
        copyAsContinuousBackup("host");
    }

    @ParameterizedTest
    @ValueSource(strings = {"node", "node-backup"})
    void aNodeIsRestoredToAnIndex(String source) throws IOException {
        long behind;
        try (LogSource log = StoredLog.open(old.resolve(source))) {
            behind = log.lastIndex() - nodeIndex;
        }

        assertThat(restore(source, "--committed", "all", "--to-index", Long.toString(nodeIndex)))
                .contains("up to index " + nodeIndex, "s ago", "every other member with --to-index " + nodeIndex)
                .contains("left out: " + behind + " later entries");

        assertThat(nextCount()).isEqualTo(13);
    }

    @ParameterizedTest
    @ValueSource(strings = {"node", "node-backup"})
    void aNodeIsRestoredToATime(String source) throws IOException {
        assertThat(restore(source, "--committed", "all", "--to-time", nodeTime)).contains("--to-time is " + nodeTime);

        assertThat(nextCount()).isEqualTo(26);
    }

    @Test
    void theEndOfAContinuousBackupSaysWhenItWasCurrent() throws IOException {
        assertThat(restore("node-backup")).contains("left out: nothing", "was last up to date at " + CURRENT_AT);

        assertThat(nextCount()).isEqualTo(31);
    }

    @Test
    void whatIsKnownToBeCommittedEndsWithTheSnapshot() throws IOException {
        assertThat(restore("node", "--committed", "known")).containsPattern("left out: \\d+ later entries");

        assertThat(nextCount()).isEqualTo(6);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-backup"})
    void aPointThatTheSourceLacksIsRefused(String form) throws IOException {
        String node = "node" + form;
        String host = "host" + form;
        assertThat(refusal(node, "--to-index", "9999")).contains("cannot restore to index 9999", "has the indexes");
        assertThat(refusal(node, "--to-time", "2020-01-01T00:00Z")).contains("--to-time is", "has the indexes");
        assertThat(refusal(node, "--to-time", "2999-01-01T00:00Z")).contains("has the indexes");
        assertThat(refusal(node, "--to-index", "3", "--group", "a")).contains("is of a node");
        assertThat(refusal(host, "--to-index", "3")).contains("--to-index needs --group");
        assertThat(refusal(host, "--to-index", "3", "--group", "c")).contains("has no group c");
        assertThat(refusal(host, "--to-index", "999", "--group", "a")).contains("group a: cannot restore to index");
        assertThat(refusal(host, "--to-time", "2020-01-01T00:00Z")).contains("cannot restore to 2020");
        assertThat(refusal(host, "--to-time", "2999-01-01T00:00Z")).contains("the newest entry of any group");
    }

    @Test
    void badOptionsAreRefused() throws IOException {
        assertThat(refusal("node")).contains("does not record its commit index", "--committed all");
        assertThat(refusal("host")).contains("--committed all");
        assertThat(refusal("host", "--committed", "5")).contains("all or known for hosts");
        assertThat(refusal("node", "--committed", "most")).contains("all, known or an index");
        assertThat(refusal("node", "--committed", "known", "--to-index", Long.toString(nodeIndex)))
                .contains("cannot restore to index", "--committed");
        assertThat(refusal("node", "--to-time", "yesterday")).contains("is not a date and time");
        assertThat(refusal("node", "--to-index", "0")).contains("at least 1");
        assertThat(refusal("node", "--to-index", "3", "--to-time", nodeTime)).contains("not both");
        assertThat(refusal("node", old.resolve("host").toString())).contains("a node is restored from one path");
    }

    @ParameterizedTest
    @ValueSource(strings = {"node", "node-backup"})
    void aSourceThatLacksCommittedEntriesIsRestoredOnlyToAGivenPoint(String source) throws IOException {
        assertThat(refusal(source, "--committed", "9999")).contains("lacks committed entries");

        restore(source, "--committed", "9999", "--to-index", Long.toString(nodeIndex));
    }

    @Test
    void theBackupOfAHostNamesNoTimeForAGroupWithoutCommands() throws IOException {
        try (RaftHost host = startHost(config(folder, "host", 1))) {
            host.createGroup("unused", "counter", List.of(1)).join();
            RaftNode unused = host.node("unused").join();
            unused.query(ADD).join();
            unused.takeSnapshot(Duration.ofSeconds(60)).join();
            host.takeSnapshots(Duration.ofSeconds(60)).join();
        }

        assertThat(Operator.run(
                        "backup",
                        "--allow-stale",
                        folder.resolve("host").toString(),
                        folder.resolve("file").toString()))
                .contains("1 of its 1 groups", "last changed between")
                .doesNotContain("1970-");
    }

    @Test
    void aGroupThatBeginsEmptyIsNamed(@TempDir Path other) throws IOException {
        int groupId;
        try (RaftHost host = startHost(config(other, "host", 1))) {
            host.createGroup("a", "counter", List.of(1)).join();
            add(host.node("a").join(), 1);
            host.takeSnapshots(Duration.ofSeconds(60)).join();
            groupId = host.groups().join().getFirst().id();
        }
        Files.move(other.resolve("host/groups/" + groupId), other.resolve("snapshots"));

        assertThat(restore(ExitCode.OK, other.resolve("host"), "host", "--committed", "known"))
                .contains("warning: the groups [a] begin empty");
    }

    @Test
    void aPathWithoutDataIsRefused(@TempDir Path empty) throws IOException {
        assertThat(refusal(empty, "node", "--to-index", "3")).contains(empty.toString());
        assertThat(refusal(empty.resolve("typo"), "node", "--to-index", "3")).contains("typo");
    }

    @Test
    void aDamagedBackupIsRestoredOnlyUpToTheDamage(@TempDir Path copy) throws IOException {
        Path backup = old.resolve("node-backup");
        try (Stream<Path> files = Files.walk(backup)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                byte[] bytes = Files.readAllBytes(file);
                if (file.toString().endsWith(".log")) {
                    bytes[bytes.length - 20] ^= 1;
                }
                Path target = copy.resolve(backup.relativize(file));
                Files.createDirectories(target.getParent());
                Files.write(target, bytes);
            }
        }

        assertThat(refusal(copy, "node")).contains("can be restored only up to index");

        restore(ExitCode.OK, copy, "node", "--to-index", Long.toString(nodeIndex));
        assertThat(nextCount()).isEqualTo(13);
    }

    @Test
    void neitherARunningNodeNorAnOccupiedDirectoryIsUsed(@TempDir Path other) throws IOException {
        try (RaftNode node = startNode(config(other, "node", 1))) {
            add(node, 1);
            assertThat(refusal(other.resolve("node"), "node", "--committed", "all"))
                    .contains("stop");
        }
        restore("node-backup");

        assertThat(restore(ExitCode.USAGE, other.resolve("node"), "node", "--committed", "all"))
                .contains("empty");

        assertThat(nextCount()).isEqualTo(31);
    }

    @ParameterizedTest
    @ValueSource(strings = {"host", "host-backup"})
    void aTimeAppliesToAllGroupsAndTheCatalogue(String source) throws IOException {
        // A host deletes the data of a deleted group.
        assertThat(restore(source, "--committed", "all", "--to-time", hostTime, "--skip-missing"))
                .contains("fingerprint")
                .containsPattern("left out: \\d+ later entries");

        assertThat(nextCounts()).containsEntry("a", 11L).containsEntry("b", 4L).doesNotContainKey("later");
    }

    @Test
    void aTimeAtWhichABackupOfHostsWasNotCurrentGetsAWarning() throws IOException {
        assertThat(restore("host-backup", "--to-time", hostTime, "--skip-missing"))
                .contains("warning: the backup was not up to date for every group");
    }

    @Test
    void oneGroupOfAContinuousBackupStopsAtAnIndex() throws IOException {
        assertThat(restore("host-backup", "--group=a", "--to-index=" + groupIndex))
                .contains("group a has the state up to index " + groupIndex, "was last up to date at " + CURRENT_AT);

        assertThat(nextCounts()).isEqualTo(Map.of("a", 5L, "b", 7L, "later", 2L));
    }

    @Test
    void oneGroupStopsAtAnIndexAndAnotherIsReplaced() throws IOException {
        Path file = folder.resolve("five.backup");
        Operator.run("backup", "--allow-stale", old.resolve("node").toString(), file.toString());

        assertThat(restore(
                        "host", "--committed=all", "--group=a", "--to-index=" + groupIndex, "--replace=later=" + file))
                .contains("group a has the state up to index " + groupIndex, "group later gets the state");

        assertThat(nextCounts()).isEqualTo(Map.of("a", 5L, "b", 7L, "later", 6L));
    }

    private Map<String, Long> nextCounts() throws IOException {
        Map<String, Long> counts = new TreeMap<>();
        try (RaftHost host = startHost(folder.resolve("host.conf"))) {
            for (RaftHost.Group group : host.groups().join()) {
                counts.put(
                        group.name(),
                        host.node(group.name()).join().submit(ADD).join().asLong());
            }
        }
        return counts;
    }

    /** @return a time after all commands so far, and before all later ones */
    private static String pause() {
        long nowMs = System.currentTimeMillis() + 100;
        Awaitility.await().pollInterval(Duration.ofMillis(10)).until(() -> System.currentTimeMillis() > nowMs + 100);
        return Instant.ofEpochMilli(nowMs).toString();
    }

    /** @return the indexes of the commands */
    private static List<Long> add(RaftNode node, int count) {
        List<CompletableFuture<Outcome>> outcomes =
                Stream.generate(() -> node.submit(ADD)).limit(count).toList();
        return outcomes.stream()
                .map(outcome -> ((Outcome.Applied) outcome.join()).index())
                .toList();
    }

    private long nextCount() throws IOException {
        try (RaftNode node = startNode(folder.resolve("node.conf"))) {
            return node.submit(ADD).join().asLong();
        }
    }

    /** @param source {@code node} or {@code host}, with a suffix for its continuous backup */
    private String restore(String source, String... options) throws IOException {
        return restore(ExitCode.OK, old.resolve(source), source.substring(0, "node".length()), options);
    }

    private String refusal(String source, String... options) throws IOException {
        return refusal(old.resolve(source), source.substring(0, "node".length()), options);
    }

    private String refusal(Path source, String kind, String... options) throws IOException {
        String text = restore(ExitCode.USAGE, source, kind, options);
        assertThat(folder).isDirectoryNotContaining(Files::isDirectory);
        return text;
    }

    private String restore(int exitCode, Path source, String kind, String... options) throws IOException {
        List<String> line = new ArrayList<>(List.of(
                "restore",
                source.toString(),
                "--config",
                config(folder, kind, 7).toString()));
        line.addAll(List.of(options));
        StringWriter out = new StringWriter();
        assertThat(Operator.execute(out, line.toArray(String[]::new)))
                .as(out::toString)
                .isEqualTo(exitCode);
        return out.toString();
    }

    private static Path config(Path root, String kind, int id) throws IOException {
        return Counters.configure(root, kind, List.of(id)).getFirst();
    }

    /** Writes what {@code balsa backup --follow} would have, had it seen every entry and the newest snapshots. */
    private static void copyAsContinuousBackup(String kind) throws IOException {
        try (LogSource source = Groups.resolve(StoredLog.open(old.resolve(kind)));
                BackupWriter backup = BackupWriter.open(
                        old.resolve(kind + "-backup"), "test", source.isOfHosts(), null, BackupWriter.SEGMENT_LENGTH)) {
            if (!source.isOfHosts()) {
                copy(source, backup.group(0, ""));
            } else {
                copy(Objects.requireNonNull(source.ofGroup(Catalogue.GROUP_ID)), backup.group(Catalogue.GROUP_ID, ""));
                for (RaftHost.Group group : groups) {
                    copy(Objects.requireNonNull(source.ofGroup(group.id())), backup.group(group.id(), group.name()));
                }
            }
            backup.sync();
        }
    }

    private static void copy(LogSource log, GroupWriter copy) throws IOException {
        if (!log.snapshots().isEmpty()) {
            SnapshotHead head = log.snapshots().getFirst();
            try (SnapshotStore.Content content = log.open(head);
                    GroupWriter.Copy snapshot = copy.copySnapshot(head, content)) {
                copy.beginRange(snapshot);
            }
        }
        try (LogSource.Entries entries = log.read(copy.next().index())) {
            for (EntryFrame entry = entries.next(); entry != null; entry = entries.next()) {
                copy.append(entry);
            }
        }
        copy.currentAt(CURRENT_AT.toEpochMilli());
    }
}
