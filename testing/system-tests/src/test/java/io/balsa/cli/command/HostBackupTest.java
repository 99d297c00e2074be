package io.balsa.cli.command;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.balsa.RaftClient;
import io.balsa.RaftHost;
import io.balsa.RaftHostClient;
import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.api.CommandFeed.GapException;
import io.balsa.api.Outcome;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.restore.HostRestore;
import io.balsa.journal.ChronicleJournal;
import io.balsa.journal.snapshot.HostBackupFile;
import io.balsa.node.DropReason;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.transport.aeron.AeronTransport;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Four hosts with groups of three are backed up under load, and restored. Real journals, real UDP. */
@Timeout(180)
@Tag("thorough")
class HostBackupTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final byte[] ADD = {1};
    /** Each lacks the host with its number. */
    private static final List<String> NAMES = List.of("g1", "g2", "g3", "g4");

    private static final Map<Integer, RaftHost> RUNNING = new ConcurrentHashMap<>();
    /** The newest counter of each replica, by "host/group". */
    private static final Map<String, Counter> COUNTERS = new ConcurrentHashMap<>();

    private static final Map<String, Long> BEFORE_BACKUP = new HashMap<>();
    private static final Map<String, Long> AT_THE_END = new ConcurrentHashMap<>();
    private static final List<String> REPORTS = new ArrayList<>();
    private static List<Integer> ports = List.of();
    private static List<RaftHost.Group> oldGroups = List.of();
    private static String withoutSnapshots = "";

    @TempDir
    private static Path old;

    @TempDir
    private Path folder;

    private static final class Counter implements StateMachine {
        volatile long value;

        @Override
        public void apply(Command command, ResultWriter result) {
            long next = value + 1;
            value = next;
            result.putLong(next);
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
            result.putLong(value);
        }

        @Override
        public StateSnapshot snapshot() {
            byte[] state = ByteBuffer.allocate(Long.BYTES).putLong(value).array();
            return out -> out.write(state);
        }

        @Override
        public Runnable restore(InputStream in) throws IOException {
            long restored = new DataInputStream(in).readLong();
            return () -> value = restored;
        }
    }

    @BeforeAll
    static void backUpUnderLoad() throws Exception {
        ports = FreePorts.udp(4);
        try {
            start(old, 4, 1, 2, 3, 4);
            withoutSnapshots =
                    Operator.run("backup", "--allow-stale", data(old, 1).toString(), backup(0));
            for (int i = 1; i <= 4; i++) {
                host(1).createGroup("g" + i, "counter", List.of(i % 4 + 1, (i + 1) % 4 + 1, (i + 2) % 4 + 1))
                        .join();
            }
            host(1).createGroup("deleted", "counter").join();
            host(1).deleteGroup("deleted").join();
            oldGroups = host(1).groups().join();
            AtomicBoolean isDone = new AtomicBoolean();
            CompletableFuture<Void> load = CompletableFuture.runAsync(() -> load(isDone), Thread::startVirtualThread);
            try {
                await(() -> AT_THE_END.size() == NAMES.size());
                BEFORE_BACKUP.putAll(AT_THE_END);
                assertThat(Operator.run(
                                "group",
                                "snapshot",
                                "--config",
                                config(old, 4, 1).toString()))
                        .contains("host 1 has snapshots of 3 groups", "host 4 has snapshots of 3 groups");
                for (int id = 1; id <= 4; id++) {
                    REPORTS.add(Operator.run("backup", data(old, id).toString(), backup(id)));
                }
            } finally {
                isDone.set(true);
                load.join();
            }
        } finally {
            closeAll();
        }
    }

    /** Snapshots replace each other all the time. */
    private static void load(AtomicBoolean isDone) {
        while (!isDone.get()) {
            for (RaftHost.Group group : oldGroups) {
                RaftNode node =
                        host(group.hosts().getFirst()).node(group.name()).join();
                AT_THE_END.put(group.name(), node.submit(ADD).join().asLong());
                node.takeSnapshot();
            }
        }
    }

    @AfterEach
    void close() {
        closeAll();
    }

    @Test
    void aBackupSaysWhichGroupsItLacks() {
        assertThat(withoutSnapshots).contains("has no intact snapshot of the catalogue", "balsa group snapshot");
        assertThat(Path.of(backup(0))).doesNotExist();
        assertThat(REPORTS.get(0))
                .contains("has the catalogue and 3 of its 4 groups", "g1, on the hosts [2, 3, 4]")
                .doesNotContain("warning");
    }

    @Test
    void aNewClusterHasAllThatWasAcknowledgedBeforeTheBackup() throws IOException {
        assertThat(restore(4, 1, backup(1), backup(2), backup(3), backup(4)))
                .contains("host 1 of hosts begins with replicas of 3 of 4 groups");
        restore(4, 2, backup(4), backup(3), backup(2), backup(1));
        restore(4, 3, backup(2), backup(4), backup(1), backup(3));
        // Host 4 was forgotten, and gets its replicas from the others.
        start(folder, 4, 1, 2, 3, 4);

        assertThat(host(4).groups().join()).isEqualTo(oldGroups);
        for (RaftHost.Group group : oldGroups) {
            long value = node(group.hosts().getFirst(), group.name())
                    .submit(ADD)
                    .join()
                    .asLong();
            assertThat(value - 1).isBetween(BEFORE_BACKUP.get(group.name()), AT_THE_END.get(group.name()));
            assertThat(group.hosts())
                    .extracting(id -> node(id, group.name()).query(ADD).join().asLong())
                    .containsOnly(value);
        }
        assertThat(host(1).createGroup("new", "counter").join().id())
                .as("the old cluster may have used the next ids")
                .isGreaterThan(1_000_000);
    }

    @Test
    void restoredReplicasAndOldOnesRejectEachOther() throws IOException {
        restore(4, 1, backup(1), backup(2));
        for (int id = 2; id <= 4; id++) {
            copy(data(old, id), data(folder, id));
        }
        start(folder, 4, 1, 2, 3, 4);
        RaftNode restored = node(1, "g4");
        long value = counter(1, "g4");

        assertThat(node(2, "g4").submit(ADD).join().asLong()).isEqualTo(requireNonNull(AT_THE_END.get("g4")) + 1);
        await(() -> restored.counters().get(DropReason.CLUSTER) > 0);
        assertThat(restored.submitAndWait(ADD, Duration.ofMillis(100))).isNotInstanceOf(Outcome.Applied.class);
        assertThat(counter(1, "g4")).isEqualTo(value);
        assertThat(node(2, "g4").status().term()).isLessThan(restored.status().term());
    }

    @Test
    void hostsThatWereRestoredFromDifferentBackupsRejectEachOther() throws IOException {
        restore(2, 1, backup(1), backup(2));
        restore(2, 2, backup(1), "--skip-missing");
        start(folder, 2, 1, 2);
        RaftNode one = node(1, "g2");
        RaftNode other = node(2, "g2");
        await(() -> one.counters().get(DropReason.CLUSTER) + other.counters().get(DropReason.CLUSTER) > 0);
        assertThat(host(1).status().leaders() + host(2).status().leaders()).isZero();
    }

    @Test
    void missingGroupsAreNamedAndLeftOutOnlyOnRequest() throws IOException {
        assertThat(restore(1, 1, backup(2)))
                .contains("no backup has a snapshot of these groups", "g2, on the hosts [3, 4, 1]", "--skip-missing")
                .doesNotContain("g1", "g3");
        assertThat(data(folder, 1)).doesNotExist();

        assertThat(restore(1, 1, backup(2), "--skip-missing"))
                .contains("warning", "g2, on the hosts", "replicas of 3 of 3 groups");
        start(folder, 1, 1);
        assertThat(host(1).groups().join())
                .extracting(group -> group.name() + group.hosts())
                .containsExactly("g1[1]", "g3[1]", "g4[1]");
        assertThat(node(1, "g1").query(ADD).join().asLong()).isPositive();

        node(1, "g3").close();
        assertThat(host(1).takeSnapshots(PATIENCE).join()).containsExactly("g3");
        String later = folder.resolve("later").toString();
        assertThat(Operator.run("backup", "--timeout", "2", data(folder, 1).toString(), later))
                .contains("no backup was written", "group g3");
        assertThat(Operator.run("backup", "--allow-stale", data(folder, 1).toString(), later))
                .contains("3 of its 3 groups");
        assertThat(restore(2, 2, later, backup(1))).contains("are backups of different clusters");
    }

    @Test
    void aFeedContinuesOnlyInARestoreThatHasItsLog() throws IOException {
        restore(1, 1, backup(1), backup(2));
        start(folder, 1, 1);
        try (RaftHostClient client = client()) {
            CommandFeed running = client.group("g1").join().tail("x", 1);
            running.seek(gapOf(running).firstIndex());
            node(1, "g1").submit(ADD).join();
            assertThat(running.poll(command -> {}, PATIENCE)).isOne();
            Checkpoint stored = running.checkpoint();
            assertThat(host(1).takeSnapshots(PATIENCE).join()).isEmpty();
            String later = folder.resolve("later").toString();
            Operator.run("backup", data(folder, 1).toString(), later);

            RaftNode again = replaceHost("first", backup(1), backup(2));
            assertLogChanged(running, again.tail(stored), again.tail("x", stored), again.tail("x", stored.index()));

            RaftNode next = replaceHost("second", later);
            assertThat(next.tail(stored).poll(command -> {}, PATIENCE)).isPositive();
            assertThat(next.tail("x", stored).poll(command -> {}, PATIENCE)).isPositive();
        }
    }

    @Test
    void aDrillServesItsOwnClientsAndNoneOfTheOriginal() throws IOException {
        assertThat(restore(1, 1, backup(1), backup(2), "--drill")).contains("is the address of", "--force");
        assertThat(data(folder, 1)).doesNotExist();
        restore(1, 1, backup(1), backup(2));
        start(folder, 1, 1);
        try (RaftHostClient ofOriginal = client()) {
            RaftClient group = ofOriginal.group("g1").join();
            long original = group.submit(ADD).join().asLong();
            closeAll();
            Files.move(data(folder, 1), folder.resolve("original"));

            restore(2, 1, backup(1), backup(2), "--drill", "--force");
            restore(2, 2, backup(1), backup(2), "--drill", "--force");
            start(folder, 2, 1, 2);

            try (RaftHostClient ofDrill = client()) {
                assertThat(ofDrill.group("g1").join().submit(ADD).join().asLong())
                        .isEqualTo(original);
            }
            assertThat(Operator.run("status", "--config", config(folder, 2, 1).toString()))
                    .contains("history d111000", "a drill");
            assertThat(group.submitAndWait(ADD, Duration.ofSeconds(8)).isApplied())
                    .isFalse();
            assertThat(node(1, "g1").query(ADD).join().asLong()).isEqualTo(original);

            closeAll();
            Files.move(data(folder, 1), folder.resolve("drill"));
            Files.move(folder.resolve("original"), data(folder, 1));
            start(folder, 1, 1);
            await(() -> group.query(ADD).join().isApplied());
        }
    }

    private static RaftHostClient client() throws IOException {
        return RaftHostClient.start(RaftClient.builder(List.of("127.0.0.1:" + ports.getFirst()))
                .cluster("hosts")
                .transport(AeronClientTransport::open));
    }

    /** Moves host 1's directory aside, restores the host, and writes to the group that it returns. */
    private RaftNode replaceHost(String aside, String... backups) throws IOException {
        closeAll();
        Files.move(data(folder, 1), folder.resolve(aside));
        restore(1, 1, backups);
        start(folder, 1, 1);
        RaftNode node = node(1, "g1");
        for (int i = 0; i < 10; i++) {
            node.submit(ADD).join();
        }
        return node;
    }

    private static GapException gapOf(CommandFeed feed) {
        return catchThrowableOfType(GapException.class, () -> feed.poll(command -> {}, PATIENCE));
    }

    private static void assertLogChanged(CommandFeed... feeds) {
        for (CommandFeed feed : feeds) {
            assertThatThrownBy(() -> feed.poll(command -> {}, PATIENCE))
                    .isInstanceOf(CommandFeed.LogChangedException.class);
        }
    }

    @Test
    void nothingIsOverwritten() throws IOException {
        byte[] before = Files.readAllBytes(Path.of(backup(2)));
        assertThat(Operator.run("backup", data(old, 1).toString(), backup(2))).contains("exists already");
        assertThat(Path.of(backup(2))).hasBinaryContent(before);

        Map<Path, Long> files = filesIn(data(old, 1));
        assertThat(Operator.run(
                        "restore",
                        backup(1),
                        backup(2),
                        "--config",
                        config(old, 4, 1).toString()))
                .contains("exists already");
        assertThat(filesIn(data(old, 1))).isEqualTo(files);
    }

    @Test
    void everyChangedByteAndEveryCutIsDetected() throws IOException {
        byte[] whole = Files.readAllBytes(Path.of(backup(1)));
        Path file = folder.resolve("damaged");
        for (int at = Long.BYTES; at < whole.length; at++) {
            byte[] changed = whole.clone();
            changed[at] ^= 0x10;
            for (byte[] bytes : List.of(changed, Arrays.copyOf(whole, at))) {
                Files.write(file, bytes);
                assertThatThrownBy(() -> HostBackupFile.read(file)).hasMessageContaining(file + " is damaged");
            }
        }
        assertThat(restore(1, 1, backup(2), file.toString())).contains(file + " is damaged");
        assertThat(restore(1, 1, backup(2), "nowhere")).contains("nowhere cannot be read as the backup of a host");
        assertThat(data(folder, 1)).doesNotExist();
    }

    @Test
    void aDamagedSnapshotIsPassedOverAndFailsVerify() throws IOException {
        Path data = data(folder, 1);
        copy(data(old, 1), data);
        assertThat(Operator.run("journal", "verify", data.toString()))
                .contains("host 1 of cluster hosts", "the logs of 3 groups are complete", "sound: ");

        Path restored = folder.resolve("restored");
        HostBackups.write(plan(), stopped(restored));
        for (Path snapshot : filesIn(restored.resolve("groups/2")).keySet()) {
            Files.write(snapshot, new byte[1]);
        }
        assertThat(Operator.run(
                        "backup",
                        "--allow-stale",
                        restored.toString(),
                        folder.resolve("rest").toString()))
                .contains("warning: the snapshot " + restored.resolve("groups/2"), "2 of its 3 groups", "g2, on");
        assertThat(HostBackupFile.read(folder.resolve("rest")).heads()).containsOnlyKeys(3, 4, Catalogue.GROUP_ID);
        assertThat(Operator.run("journal", "verify", restored.toString()))
                .contains("REFUSED: no intact snapshot reaches the beginning of the log of group 2;");
    }

    @Test
    void aHostDoesNotStartFromARestoreThatFailed() throws IOException {
        HostBackupFile file = HostBackupFile.read(Path.of(backup(1)));
        HostRestore failing = new HostRestore(List.of(new HostRestore.Backup("failing", file.heads(), groupId -> {
            if (groupId == 4) {
                throw new IOException("unreadable");
            }
            return file.open(groupId);
        })));
        assertThatThrownBy(() -> HostBackups.write(failing, stopped(data(folder, 1))))
                .hasMessage("unreadable");
        assertThatThrownBy(() -> start(folder, 1, 1)).hasMessageContaining("balsa restore");

        assertThat(restore(1, 1, backup(1), backup(2))).contains("replicas of 4 of 4 groups");
    }

    @Test
    void twoSurvivorsContinueWithTheirReports() throws IOException {
        String[] reports = {
            folder.resolve("1.report").toString(), folder.resolve("2.report").toString()
        };
        for (int id = 1; id <= 2; id++) {
            copy(data(old, id), data(folder, id));
            Map<Path, Long> snapshots = filesIn(data(folder, id).resolve("groups"));
            assertThat(recover(id, "--report", reports[id - 1])).contains("nothing was changed");
            assertThat(filesIn(data(folder, id).resolve("groups"))).isEqualTo(snapshots);
        }
        assertThat(recover(1)).contains("3 groups continue", "\n  g1\n", "nothing was changed");
        assertThat(recover(1, "--survivors", reports[1])).contains("that of host 1 too");
        assertThat(recover(1, "--survivors", reports[0], backup(1))).contains("is not an intact report");
        assertThat(recover(1, "--survivors", "nowhere")).contains("nowhere is not a report");
        for (int id = 1; id <= 2; id++) {
            assertThat(recover(id, "--yes", "--survivors", reports[id - 1], reports[2 - id]))
                    .contains("4 groups continue", "is ready for recovery");
        }

        start(folder, 4, 1, 2);

        // Each majority of these groups included a survivor.
        for (String name : List.of("g3", "g4")) {
            assertThat(node(1, name).submit(ADD).join().asLong()).isGreaterThan(requireNonNull(AT_THE_END.get(name)));
        }
        assertThat(node(2, "g1").submit(ADD).join().isApplied()).isTrue();
    }

    private String recover(int id, String... arguments) throws IOException {
        List<String> line = new ArrayList<>(
                List.of("recover", "--config", config(folder, 4, id).toString()));
        line.addAll(List.of(arguments));
        return Operator.run(line.toArray(String[]::new));
    }

    private static HostRestore plan() throws IOException {
        HostBackupFile file = HostBackupFile.read(Path.of(backup(1)));
        return new HostRestore(List.of(new HostRestore.Backup("one", file.heads(), file::open)));
    }

    private StoppedNode stopped(Path directory) throws IOException {
        return new StoppedNode(
                BalsaConfig.load(config(folder, 1, 1)).with("balsa.journal.directory = \"" + directory + "\""));
    }

    private String restore(int size, int id, String... arguments) throws IOException {
        List<String> line = new ArrayList<>(
                List.of("restore", "--config", config(folder, size, id).toString()));
        line.addAll(List.of(arguments));
        return Operator.run(line.toArray(String[]::new));
    }

    private static String backup(int id) {
        return old.resolve("host-" + id + ".backup").toString();
    }

    private static Path data(Path root, int id) {
        return root.resolve("host-" + id);
    }

    private static Path config(Path root, int size, int id) throws IOException {
        String members = IntStream.rangeClosed(1, size)
                .mapToObj(member -> "{ id = %d, address = \"127.0.0.1:%d\" }".formatted(member, ports.get(member - 1)))
                .collect(Collectors.joining(", "));
        return Files.writeString(root.resolve("host-" + id + ".conf"), """
            balsa.cluster { name = hosts, members = [ %s ] }
            balsa.node.id = %d
            balsa.journal { directory = "%s", durability = page-cache, segment-size = 1MiB, max-record-length = 256KiB }
            balsa.limits { submit-timeout = 60s, max-command-length = 64KiB, close-timeout = 200ms }
            """.formatted(members, id, data(root, id)));
    }

    private static void start(Path root, int size, int... ids) throws IOException {
        for (int id : ids) {
            RUNNING.put(
                    id,
                    RaftHost.builder(BalsaConfig.load(config(root, size, id)))
                            .journal(ChronicleJournal::open)
                            .transport(AeronTransport::open)
                            .stateMachines(
                                    group -> COUNTERS.compute(id + "/" + group.name(), (key, earlier) -> new Counter()))
                            .start());
        }
    }

    private static RaftHost host(int id) {
        return requireNonNull(RUNNING.get(id));
    }

    private static RaftNode node(int id, String name) {
        return host(id).node(name).join();
    }

    private static long counter(int id, String name) {
        return requireNonNull(COUNTERS.get(id + "/" + name)).value;
    }

    private static void closeAll() {
        RUNNING.values().stream()
                .map(host -> CompletableFuture.runAsync(host::close, Thread::startVirtualThread))
                .toList()
                .forEach(CompletableFuture::join);
        RUNNING.clear();
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await().atMost(PATIENCE).pollInterval(Duration.ofMillis(10)).until(condition);
    }

    /** With the time of each one's last change. */
    private static Map<Path, Long> filesIn(Path directory) throws IOException {
        Map<Path, Long> files = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(directory)) {
            paths.filter(Files::isRegularFile)
                    .forEach(file -> files.put(file, file.toFile().lastModified()));
        }
        return files;
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}
