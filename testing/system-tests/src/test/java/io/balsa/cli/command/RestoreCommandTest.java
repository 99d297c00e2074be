package io.balsa.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.config.BalsaConfig;
import io.balsa.internal.restore.RestorePoint;
import io.balsa.journal.ChronicleJournal;
import io.balsa.spi.Journal;
import io.balsa.spi.JournalException;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node has all of a backup, or does not start. */
class RestoreCommandTest {
    private static final SnapshotHead HEAD = new SnapshotHead(7, 2, 1_000, 7, new byte[0], 42);

    @TempDir
    private Path folder;

    private Path machine;

    @BeforeEach
    void createMachine() throws IOException {
        machine = Files.createDirectory(folder.resolve("machine"));
    }

    @Test
    void aNodeDoesNotStartFromARestoreThatWasKilled() throws IOException {
        Path killed = folder.resolve("killed");
        RestoreCommand.restore(node(machine), point(() -> copy(machine, killed)), new DrillOptions());

        assertThatThrownBy(() -> start(killed).close())
                .isInstanceOf(JournalException.class)
                .hasMessageContaining("balsa restore");
        assertThat(killed.resolve("data")).doesNotExist();

        RestoreCommand.restore(node(killed), point(() -> {}), new DrillOptions());
        assertRestored(killed);
        assertRestored(machine);
    }

    @Test
    void aNodeDoesNotStartFromARestoreThatFailed() throws IOException {
        IOException full = new IOException("no space left");
        assertThatThrownBy(() -> RestoreCommand.restore(
                        node(machine),
                        point(() -> {
                            throw full;
                        }),
                        new DrillOptions()))
                .isSameAs(full);

        assertThatThrownBy(() -> start(machine).close()).isInstanceOf(JournalException.class);

        RestoreCommand.restore(node(machine), point(() -> {}), new DrillOptions());
        assertRestored(machine);
    }

    /** Somebody may want to go back to what {@code balsa recover} copied. */
    @Test
    void halfACopyIsNotTakenForOne() throws IOException {
        start(machine).close();
        Path lost = Files.createSymbolicLink(machine.resolve("data/lost"), machine.resolve("nowhere"));
        RecoveryCopy copy = new RecoveryCopy(machine.resolve("data"), null, "");
        assertThatThrownBy(copy::make).hasCauseInstanceOf(IOException.class);
        assertThat(copy.path()).doesNotExist();

        Files.delete(lost);
        copy.make();
        assertThat(machine.resolve("data.before-recovery/identity"))
                .hasSameBinaryContentAs(machine.resolve("data/identity"));
    }

    private static void assertRestored(Path machine) throws IOException {
        try (Journal journal = start(machine);
                Stream<Path> names = Files.list(machine)) {
            assertThat(journal.recovered().lastIndex()).isGreaterThan(HEAD.index());
            assertThat(journal.snapshots()).isNotNull();
            assertThat(names).containsExactly(machine.resolve("data"));
        }
    }

    private static Journal start(Path machine) {
        return ChronicleJournal.open(
                new NodeIdentity("test", 0, 1), node(machine).config());
    }

    private static StoppedNode node(Path machine) {
        return new StoppedNode(BalsaConfig.parse("""
            balsa.cluster { name = test, members = [{ id = 1, address = "127.0.0.1:1" }] }
            balsa.node.id = 1
            balsa.journal.directory = "%s"
            """.formatted(machine.resolve("data")), "test"));
    }

    private interface Step {
        void run() throws IOException;
    }

    /** A backup during whose copy something happens. Its first reading only checks it. */
    private static RestorePoint point(Step within) throws IOException {
        AtomicBoolean isChecked = new AtomicBoolean();
        return RestorePoint.of("the backup", HEAD, () -> state(isChecked.getAndSet(true) ? within : () -> {}));
    }

    private static SnapshotStore.Content state(Step within) {
        return new SnapshotStore.Content() {
            @Override
            public InputStream state() {
                return new ByteArrayInputStream(new byte[1]) {
                    @Override
                    public long transferTo(OutputStream out) throws IOException {
                        within.run();
                        return super.transferTo(out);
                    }
                };
            }

            @Override
            public void close() {}
        };
    }

    /** What the end of the process would leave. */
    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}
