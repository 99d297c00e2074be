package io.balsa.server.parity;

import static io.balsa.server.parity.EmbeddedCluster.TIMEOUT;
import static io.balsa.server.parity.EmbeddedCluster.eventually;
import static io.balsa.server.parity.Tally.ADD;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftHost;
import io.balsa.cli.command.Operator;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.server.parity.EmbeddedCluster.Kind;
import io.balsa.transport.aeron.AeronTransport;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a continuous backup of a host restores of a group that was deleted. The group has counted to 3. */
@Tag("thorough")
@Timeout(180)
class DeletedGroupBackupTest {
    private final Path folder;
    private final Path backup;
    private final Path file;
    private final RaftHost host;

    DeletedGroupBackupTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        backup = folder.resolve("backup");
        file = configure();
        host = start(file);
    }

    @BeforeEach
    void createTheGroups() {
        add("orders", 3);
        add("other", 1);
    }

    @AfterEach
    void stop() {
        host.close();
    }

    @Test
    void aTimeAtWhichItsCopyMayLackAWriteIsRefused() throws IOException {
        Instant copied = catchUp();
        add("orders", 1);
        Instant written = Instant.now();
        eventually(() -> assertThat(Instant.now()).isAfter(written.plusMillis(50)));
        host.deleteGroup("orders").join();
        catchUp();

        for (String only : List.of("", " --group orders")) {
            assertThat(expect(2, "restore " + backup + " --config " + configure() + only + " --to-time " + written))
                    .contains("orders", "deleted", "complete only as of");
        }
        assertThat(restored("--skip-missing --to-time " + written)).isEqualTo(Map.of("other", 1L));
        assertThat(restored("--to-time " + copied)).isEqualTo(Map.of("orders", 3L, "other", 1L));
    }

    @Test
    void aReplayWritesNoBackupForATimeThatItsCopyLacks() {
        Instant copied = catchUp();
        add("orders", 1);
        Instant written = Instant.now();
        host.deleteGroup("orders").join();
        catchUp();
        Path state = folder.resolve("state");
        String toTime = "--group orders --write-backup " + state + " --to-time ";

        assertThat(replay(2, toTime + written)).contains("may lack entries");
        assertThat(state).doesNotExist();
        assertThat(replay(toTime + copied)).contains("replayed 3 commands").doesNotContain("warning");
    }

    @Test
    void aReplayToTheEndWarnsThatTheLastWritesMayBeMissing() {
        catchUp();
        add("orders", 1);
        host.deleteGroup("orders").join();
        catchUp();

        assertThat(replay("--group orders")).contains("replayed 3 commands", "warning: group orders was deleted");
        assertThat(replay("--group other")).doesNotContain("warning");
    }

    @Test
    void aNameMeansTheGroupThatHadItAtTheChosenTime() throws IOException {
        String first = "--group orders --to-time " + catchUp();
        host.deleteGroup("orders").join();
        add("other", 1);
        catchUp();
        assertThat(restored(first)).isEqualTo(Map.of("orders", 3L, "other", 2L));

        add("orders", 7);
        String second = "--group orders --to-time " + catchUp();
        assertThat(restored(first)).isEqualTo(Map.of("orders", 3L, "other", 2L));
        assertThat(expect(0, "restore " + backup + " --config " + configure() + " " + first))
                .contains("warning: the later group named orders is left out");
        assertThat(replay(first)).contains("replayed 3 commands");
        assertThat(replay(second)).contains("replayed 7 commands");
    }

    @Test
    void withoutATimeANameMeansTheLastGroupThatHadIt() throws IOException {
        catchUp();
        host.deleteGroup("orders").join();
        add("orders", 7);
        catchUp();
        host.deleteGroup("orders").join();
        Instant deleted = catchUp();
        Path state = folder.resolve("state");

        assertThat(replay("--group orders --write-backup " + state))
                .contains("replayed 7 commands", "warning: 2 groups");
        assertThat(restored("--replace orders=" + state)).isEqualTo(Map.of("orders", 7L, "other", 1L));
        assertThat(expect(2, "restore " + backup + " --config " + configure() + " --group orders --to-time " + deleted))
                .contains("was deleted");
    }

    private Path configure() throws IOException {
        return new EmbeddedCluster(Kind.HOSTS, Files.createTempDirectory(folder, "host"), 1, "").file(1);
    }

    private static RaftHost start(Path config) {
        return RaftHost.builder(BalsaConfig.load(config))
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachines(_ -> new Tally(1))
                .start();
    }

    private void add(String group, int count) {
        host.createGroup(group, "tally", List.of(1)).join();
        for (int i = 0; i < count; i++) {
            host.node(group).join().submitAndWait(ADD, TIMEOUT).asLong();
        }
    }

    private Instant catchUp() {
        try (RunningBackup running = new RunningBackup(backup, "--config " + file)) {
            return running.completeTime();
        }
    }

    private String replay(String options) {
        return replay(0, options);
    }

    private String replay(int exitCode, String options) {
        return expect(exitCode, "replay " + backup + " --class " + Tally.class.getName() + "#forReplay " + options);
    }

    private Map<String, Long> restored(String options) throws IOException {
        Path config = configure();
        expect(0, "restore " + backup + " --config " + config + " " + options);
        try (RaftHost next = start(config)) {
            return next.groups().join().stream()
                    .map(RaftHost.Group::name)
                    .collect(Collectors.toMap(
                            name -> name,
                            name -> next.node(name)
                                    .join()
                                    .queryAndWait(Tally.COUNT, TIMEOUT)
                                    .asLong()));
        }
    }

    private static String expect(int exitCode, String command) {
        StringWriter out = new StringWriter();
        assertThat(Operator.execute(out, command.split(" ", -1)))
                .as("%s%n%s", command, out)
                .isEqualTo(exitCode);
        return out.toString();
    }
}
