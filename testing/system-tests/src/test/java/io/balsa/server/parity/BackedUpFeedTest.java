package io.balsa.server.parity;

import static io.balsa.server.parity.EmbeddedCluster.TIMEOUT;
import static io.balsa.server.parity.EmbeddedCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.api.CommandFeed.GapException;
import io.balsa.api.CommandFeed.LogChangedException;
import io.balsa.api.Effects;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.cli.command.Operator;
import io.balsa.harness.TestDisk;
import io.balsa.internal.security.TestCertificates;
import io.balsa.journal.backup.Manifest;
import io.balsa.server.parity.EmbeddedCluster.Kind;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Every kind of backup has the cursors and what they hold, and a restore continues the feed. */
@ParameterizedClass
@EnumSource(Kind.class)
@Tag("thorough")
@Timeout(300)
class BackedUpFeedTest {
    private static final String TOPIC = "numbers";
    private static final String EXPORTER = "exporter";
    private static final int EVENT_LENGTH = 1000;
    private static final String SMALL_SEGMENTS = """
        balsa.journal { segment-size = 1MiB, max-record-length = 256KiB }
        balsa.limits.max-command-length = 128KiB
        """;

    private final Kind kind;

    @TempDir
    private Path folder;

    private int restores;

    BackedUpFeedTest(Kind kind) {
        this.kind = kind;
    }

    /** A command says how many events to publish. They are numbered from 1. */
    private static final class Numbers implements StateMachine {
        private final UnsafeBuffer event = new UnsafeBuffer(new byte[EVENT_LENGTH]);
        private @Nullable Effects effects;
        private long last;

        @Override
        public void attach(Effects given) {
            effects = given;
        }

        @Override
        public void apply(Command command, ResultWriter result) {
            for (int left = command.buffer().getInt(command.offset()); left > 0; left--) {
                event.putLong(0, ++last);
                Objects.requireNonNull(effects).publish(TOPIC, event, 0, EVENT_LENGTH);
            }
            result.putLong(last);
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {}

        @Override
        public StateSnapshot snapshot() {
            byte[] state = ByteBuffer.allocate(Long.BYTES).putLong(last).array();
            return out -> out.write(state);
        }

        @Override
        public Runnable restore(InputStream state) throws IOException {
            long restored = ByteBuffer.wrap(state.readAllBytes()).getLong();
            return () -> last = restored;
        }
    }

    @Test
    void aFileHasTheEventsThatAnExporterHasNotRead() throws IOException {
        Checkpoint stored;
        Checkpoint ahead;
        try (EmbeddedCluster cluster = cluster("old", 3)) {
            TestCertificates authority = new TestCertificates(folder, "parity");
            for (int id : cluster.ids()) {
                Files.writeString(cluster.file(id), authority.member(id).hocon("require"), StandardOpenOption.APPEND);
            }
            cluster.startAll(Numbers::new);
            stored = exportHalf(cluster);
            // One index with several files of events.
            publish(cluster, 3000, 0);
            assertThat(run(0, "backup " + cluster.directory(cluster.follower().id) + " " + backup()))
                    .doesNotContain("warning");
            publish(cluster, 1, 0);
            try (CommandFeed feed = node(cluster).tail(stored).topics(TOPIC)) {
                read(feed, 3101);
                ahead = feed.checkpoint();
            }
        }
        run(0, "backup --verify " + backup());

        try (EmbeddedCluster restored = restore(backup().toString())) {
            assertThat(publish(restored, 1, 0)).isEqualTo(3201);
            assertContinues(restored, stored, 3201);
            assertThatThrownBy(() -> read(node(restored).tail(EXPORTER, ahead).topics(TOPIC), 1))
                    .isInstanceOfSatisfying(LogChangedException.class, changed -> {
                        CommandFeed again =
                                node(restored).tail(changed.lastShared().orElseThrow());
                        assertThat(read(again.topics(TOPIC), 1)).containsExactly(3201L);
                    });
        }
    }

    @Test
    void aStoppedMemberAndItsStaleBackupHaveThemToo() throws IOException {
        Checkpoint stored;
        Path directory;
        try (EmbeddedCluster cluster = start()) {
            stored = exportHalf(cluster);
            cluster.takeSnapshots(1);
            directory = cluster.directory(1);
            assertThat(run(0, "backup " + directory + " " + folder.resolve("running") + " --allow-stale"))
                    .contains("lacks the commands and events that the cursors [exporter] hold");
        }
        assertThat(run(0, "backup " + directory + " " + backup() + " --allow-stale"))
                .doesNotContain("cursors");

        for (String source : List.of(backup().toString(), directory + " --committed all")) {
            try (EmbeddedCluster restored = restore(source)) {
                assertContinues(restored, stored, 200);
            }
        }
    }

    @Test
    void aContinuousBackupWithoutASnapshotHasTheCursors() throws IOException {
        Checkpoint stored;
        try (EmbeddedCluster cluster = start()) {
            stored = exportHalf(cluster);
            try (RunningBackup running = follow(cluster, "")) {
                eventually(
                        () -> assertThat(node(cluster).cursors(TIMEOUT).join()).hasSize(2));
                running.awaitComplete();
            }
        }

        try (EmbeddedCluster restored = restore(backup().toString())) {
            assertThat(node(restored).cursors(TIMEOUT).join()).containsOnlyKeys(EXPORTER);
            assertContinues(restored, stored, 200);
            try (RunningBackup again = follow(restored, "")) {
                assertThat(again.awaitExit()).as("%s", again).isOne();
            }
        }
    }

    @Test
    void retentionDropsNothingThatACursorHolds() throws IOException {
        Checkpoint stored;
        try (EmbeddedCluster cluster = start();
                RunningBackup running = follow(cluster, " --retain 1ms --snapshot-interval 50ms")) {
            stored = exportHalf(cluster);
            long snapshot = node(cluster).takeSnapshot(TIMEOUT).join();
            running.awaitComplete();
            eventually(() -> {
                publish(cluster, 0, 0);
                assertThat(base()).isGreaterThanOrEqualTo(snapshot);
            });
        }
        run(0, "backup --verify " + backup());

        try (EmbeddedCluster restored = restore(backup().toString())) {
            assertContinues(restored, stored, 200);
        }
    }

    @Test
    void aContinuousBackupThatBeginsWithASnapshotHasWhatItsCursorsHold() throws IOException {
        Checkpoint stored;
        try (EmbeddedCluster cluster = start()) {
            compact(cluster);
            stored = exportHalf(cluster);
            compact(cluster);
            try (RunningBackup running = follow(cluster, "")) {
                running.awaitComplete();
            }
        }
        assertThat(base()).isGreaterThan(stored.index());

        try (EmbeddedCluster restored = restore(backup().toString())) {
            assertContinues(restored, stored, 200);
        }
    }

    @Test
    void aStalledCursorDoesNotMultiplyAContinuousBackup() throws IOException {
        Checkpoint stored;
        try (EmbeddedCluster cluster = start();
                RunningBackup running = follow(cluster, " --snapshot-interval 50ms")) {
            stored = exportHalf(cluster);
            publish(cluster, 70_000, 0);
            cluster.takeSnapshots(1);
            eventually(() -> assertThat(largeFiles()).hasSize(1));
            for (int round = 0; round < 3; round++) {
                publish(cluster, 1, 0);
                cluster.takeSnapshots(1);
                for (int i = 0; i < 10; i++) {
                    running.awaitComplete();
                }
            }
            assertThat(running.output()).doesNotContain("warning");
        }
        assertThat(largeFiles()).hasSize(1);

        try (EmbeddedCluster restored = restore(backup().toString())) {
            assertContinues(restored, stored, 70_203);
        }
    }

    @Test
    void aFileThatHasNoRoomForTheEventsIsNotWritten() throws IOException {
        TestDisk.inMemory(backup(), 2);
        try (EmbeddedCluster cluster = start()) {
            exportHalf(cluster);
            publish(cluster, 3000, 0);

            assertThat(run(2, "backup " + cluster.directory(1) + " " + backup().resolve("file")))
                    .contains("could not be written");
            assertThat(backup()).isEmptyDirectory();
        }
    }

    @Test
    void aContinuousBackupFreesItsFullDiskAndKeepsWhatTheCursorsHold() throws IOException {
        TestDisk disk = TestDisk.inMemory(backup(), 6);
        Checkpoint stored;
        try (EmbeddedCluster cluster = start()) {
            try (RunningBackup running = follow(cluster, "")) {
                running.awaitComplete();
                for (int i = 0; i < 30; i++) {
                    publish(cluster, 0, 100_000);
                }
                stored = exportHalf(cluster);
                running.awaitComplete();
            }
            disk.fill();
            publish(cluster, 0, 0);
            cluster.takeSnapshots(1);
            try (RunningBackup running = follow(cluster, " --max-size 2MiB --retain 1s")) {
                running.awaitComplete();
            }
        }
        assertThat(base()).isGreaterThan(stored.index());

        try (EmbeddedCluster restored = restore(backup().toString())) {
            assertContinues(restored, stored, 200);
        }
    }

    @Test
    void damagedEventsInAFileAreFound() throws IOException {
        try (EmbeddedCluster cluster = start()) {
            exportHalf(cluster);
            run(0, "backup " + cluster.directory(1) + " " + backup());
        }
        try (RandomAccessFile file = new RandomAccessFile(backup().toFile(), "rw")) {
            assertThat(file.length()).isGreaterThan(100 * EVENT_LENGTH);
            file.seek(file.length() / 2);
            file.writeLong(-1);
        }

        assertThat(run(1, "backup --verify " + backup())).contains("wrong checksum");
        try (EmbeddedCluster restored = cluster("new", 1)) {
            assertThat(run(2, "restore " + backup() + " --config " + restored.file(1)))
                    .contains("wrong checksum");
        }
    }

    @Test
    void aRestoreNamesTheCursorWhoseEventsAreDamagedInADirectory() throws IOException {
        Path directory;
        try (EmbeddedCluster cluster = start()) {
            compact(cluster);
            exportHalf(cluster);
            compact(cluster);
            directory = cluster.directory(1);
        }
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith(".events")).toList()) {
                Files.write(file, new byte[(int) Files.size(file)]);
            }
        }

        try (EmbeddedCluster restored = cluster("new", 1)) {
            assertThat(run(0, "restore " + directory + " --committed all --config " + restored.file(1)))
                    .contains("the cursor exporter is at index", "GapException");
            restored.start(1, Numbers::new);
            assertThatThrownBy(() -> read(node(restored).tail(EXPORTER).topics(TOPIC), 1))
                    .isInstanceOf(GapException.class);
        }
    }

    /** Publishes 200 events, of which the exporter has stored and committed 100. */
    private static Checkpoint exportHalf(EmbeddedCluster cluster) {
        try (CommandFeed feed = node(cluster).tail(EXPORTER, CommandFeed.END).topics(TOPIC)) {
            eventually(() -> {
                feed.pollTopics(_ -> {}, Duration.ZERO);
                assertThat(feed.position()).isPositive();
            });
            for (int i = 0; i < 10; i++) {
                publish(cluster, 10, 0);
            }
            read(feed, 100);
            feed.commit().join();
            for (int i = 0; i < 10; i++) {
                publish(cluster, 10, 0);
            }
            return feed.checkpoint();
        }
    }

    /** By its cursor, with commands too, and by its checkpoint. */
    private static void assertContinues(EmbeddedCluster restored, Checkpoint stored, int last) {
        List<Long> rest = LongStream.rangeClosed(101, last).boxed().toList();
        try (CommandFeed feed = node(restored).tail(EXPORTER).topics(TOPIC)) {
            assertThat(read(feed, rest.size())).isEqualTo(rest);
        }
        try (CommandFeed feed = node(restored).tail(EXPORTER)) {
            List<Long> commands = new ArrayList<>();
            feed.poll(command -> commands.add(command.index()), TIMEOUT);
            assertThat(commands.getFirst()).isBetween(stored.index(), stored.index() + 2);
        }
        try (CommandFeed feed = node(restored).tail(EXPORTER, stored).topics(TOPIC)) {
            assertThat(read(feed, rest.size())).isEqualTo(rest);
        }
    }

    private static List<Long> read(CommandFeed feed, int count) {
        List<Long> numbers = new ArrayList<>();
        while (numbers.size() < count) {
            assertThat(feed.pollTopics(event -> numbers.add(event.buffer().getLong(event.offset())), TIMEOUT))
                    .isPositive();
        }
        return numbers;
    }

    private static long publish(EmbeddedCluster cluster, int events, int padding) {
        UnsafeBuffer command = new UnsafeBuffer(new byte[Integer.BYTES + padding]);
        command.putInt(0, events);
        return node(cluster)
                .submitAndWait(Objects.requireNonNull(command.byteArray()), TIMEOUT)
                .asLong();
    }

    private static void compact(EmbeddedCluster cluster) {
        for (int round = 0; round < 3; round++) {
            for (int i = 0; i < 12; i++) {
                publish(cluster, 0, 100_000);
            }
            cluster.takeSnapshots(1);
        }
    }

    private static RaftNode node(EmbeddedCluster cluster) {
        return cluster.leader().node();
    }

    private EmbeddedCluster cluster(String name, int size) throws IOException {
        return new EmbeddedCluster(kind, folder.resolve(name), size, SMALL_SEGMENTS);
    }

    private EmbeddedCluster start() throws IOException {
        EmbeddedCluster cluster = cluster("old", 1);
        cluster.startAll(Numbers::new);
        return cluster;
    }

    private EmbeddedCluster restore(String source) throws IOException {
        EmbeddedCluster restored = cluster("new-" + ++restores, 1);
        assertThat(run(0, "restore " + source + " --config " + restored.file(1)))
                .doesNotContain("cursor");
        restored.start(1, Numbers::new);
        return restored;
    }

    private RunningBackup follow(EmbeddedCluster cluster, String options) {
        return new RunningBackup(backup(), "--config " + cluster.file(1) + options);
    }

    private long base() throws IOException {
        return Manifest.read(backup()).groups().stream()
                .filter(group -> kind == Kind.NODES || group.name().equals("tally"))
                .flatMap(group -> group.ranges().stream())
                .mapToLong(Manifest.Range::base)
                .min()
                .orElse(0);
    }

    private List<File> largeFiles() {
        // Not a walk, which fails at a file that the backup has just renamed.
        return Stream.of(Objects.requireNonNull(backup().toFile().listFiles(File::isDirectory)))
                .flatMap(group -> Stream.of(Objects.requireNonNull(group.listFiles())))
                .filter(file -> file.getName().endsWith(".snapshot") && file.length() > 64 << 20)
                .toList();
    }

    private Path backup() {
        return folder.resolve("backup");
    }

    private static String run(int exitCode, String command) {
        StringWriter out = new StringWriter();
        assertThat(Operator.execute(out, command.split(" ", -1))).as("%s", out).isEqualTo(exitCode);
        return out.toString();
    }
}
