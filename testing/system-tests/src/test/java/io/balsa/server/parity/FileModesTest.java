package io.balsa.server.parity;

import static io.balsa.server.parity.EmbeddedCluster.TIMEOUT;
import static io.balsa.server.parity.Tally.ADD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.cli.command.Operator;
import io.balsa.harness.Program;
import io.balsa.journal.chronicle.FeedQueue;
import io.balsa.journal.chronicle.NewDirectory;
import io.balsa.server.parity.EmbeddedCluster.Kind;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What the user {@code nobody} can read of a cluster's files. Needs root, to become that user. */
@Tag("thorough")
class FileModesTest {
    @TempDir
    Path folder;

    @BeforeEach
    void openTheFolder() throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root") && Files.isExecutable(Path.of("/usr/bin/setpriv")));
        chmod(folder, "rwxr-xr-x");
        Path control = Files.createFile(folder.resolve("control"));
        assumeTrue(readableByNobody(control).equals(List.of(control.toString())), "the umask hides new files");
    }

    @ParameterizedTest
    @EnumSource
    void nothingThatHoldsDataIsReadable(Kind kind) throws Exception {
        Path out = Files.createDirectory(folder.resolve("out"));
        Path memory = Files.createDirectory(folder.resolve("shm"));
        String driver = "balsa.transport.driver.directory = \"" + memory + "\"";
        try (EmbeddedCluster cluster = new EmbeddedCluster(kind, folder.resolve("old"), 1, driver);
                EmbeddedCluster next = new EmbeddedCluster(kind, folder.resolve("next"), 1, "")) {
            cluster.startAll();
            cluster.replica(1).node().submitAndWait(ADD, TIMEOUT).asLong();
            cluster.takeSnapshots(1);
            String file = " --config " + cluster.file(1);
            run("backup " + cluster.directory(1) + " " + out.resolve("file"));
            try (RunningBackup running = new RunningBackup(out.resolve("log"), file.strip())) {
                running.awaitComplete();
            }
            assertThat(memory).isNotEmptyDirectory();
            assertThat(readableByNobody(memory)).isEmpty();
            cluster.replica(1).close();
            run("restore " + out.resolve("file") + " --config " + next.file(1));
            run("replay " + out.resolve("log") + cluster.groupOption() + " --class " + Tally.class.getName()
                    + "#forReplay --write-backup " + out.resolve("replayed"));
            run("recover --yes --copy-to " + out + file);

            for (Path top : List.of(cluster.directory(1), next.directory(1), out)) {
                assertThat(readableByNobody(top)).isEmpty();
                assertThat(withOtherModes(top)).isSubsetOf(List.of(out));
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void directoriesThatWereLeftOpenAreClosed(Kind kind) throws Exception {
        try (EmbeddedCluster cluster = new EmbeddedCluster(kind, folder, 1, "")) {
            cluster.startAll();
            cluster.replica(1).node().submitAndWait(ADD, TIMEOUT).asLong();
            cluster.takeSnapshots(1);
            cluster.replica(1).close();
            openAll(cluster.directory(1));
            Path backup = Files.createDirectory(folder.resolve("backup"));

            cluster.start(1);
            try (RunningBackup running = new RunningBackup(backup, "--config " + cluster.file(1))) {
                running.awaitComplete();
            }

            assertThat(readableByNobody(cluster.directory(1))).isEmpty();
            assertThat(modeOf(backup)).isEqualTo("rwx------");
        }
    }

    /** The sticky bit stands for any directory that the node cannot close, such as the root of a volume. */
    @ParameterizedTest
    @EnumSource
    void aSharedDirectoryKeepsItsModeAndShowsNoCommands(Kind kind) throws Exception {
        try (EmbeddedCluster cluster = new EmbeddedCluster(kind, folder, 1, "")) {
            cluster.startAll();
            cluster.replica(1).node().submitAndWait(ADD, TIMEOUT).asLong();
            cluster.takeSnapshots(1);
            cluster.replica(1).close();
            Path data = cluster.directory(1);
            openAll(data);
            Files.setAttribute(data, "unix:mode", 01777);
            Path foreign = Files.createDirectory(data.resolve("of-the-operator"));

            cluster.start(1);

            assertThat(modeOf(data)).isEqualTo("rwxrwxrwx");
            assertThat(modeOf(foreign)).isEqualTo("rwxr-xr-x");
            assertThat(readableByNobody(data))
                    .as("only notes")
                    .allMatch(file -> data.equals(Path.of(file).getParent()));
        }
    }

    @ParameterizedTest
    @EnumSource
    void aDirectoryWithFilesOfOtherProgramsKeepsItsModeAndTheirs(Kind kind) throws Exception {
        try (EmbeddedCluster cluster = new EmbeddedCluster(kind, folder, 1, "")) {
            Path data = Files.createDirectories(cluster.directory(1));
            Path report = Files.writeString(
                    Files.createDirectory(data.resolve("life-insurance")).resolve("report"), "theirs");
            openAll(data);

            cluster.startAll();
            cluster.replica(1).node().submitAndWait(ADD, TIMEOUT).asLong();
            cluster.takeSnapshots(1);

            assertThat(modeOf(data)).isEqualTo("rwxr-xr-x");
            assertThat(readableByNobody(data)).containsExactly(report.toString());
        }
    }

    @Test
    void aRestoreLeavesTheHiddenFilesOfOtherProgramsReadable() throws Exception {
        Path home = Files.createDirectory(folder.resolve("home"));
        Files.writeString(home.resolve(".profile"), "theirs");
        openAll(home);

        NewDirectory.begin(home).close();

        assertThat(modeOf(home)).isEqualTo("rwxr-xr-x");
    }

    @Test
    void aQueueDoesNotCloseADirectoryWithFilesOfOtherPrograms() throws Exception {
        Path shared = Files.createDirectory(folder.resolve("shared"));
        Files.writeString(shared.resolve("report"), "theirs");
        openAll(shared);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> FeedQueue.open(shared, "DAILY", 1024).close())
                .withMessageContaining("name a new directory inside it");
        assertThat(modeOf(shared)).isEqualTo("rwxr-xr-x");
    }

    @Test
    void aQueueIsSharedOnlyWithTheGroupThatTheOperatorChose() throws Exception {
        Path shared = Files.createDirectory(folder.resolve("shared"));
        chmod(shared, "rwxrwxr-x");

        FeedQueue.open(folder.resolve("new"), "DAILY", 1024).close();
        FeedQueue.open(shared, "DAILY", 1024).close();

        assertThat(modeOf(folder.resolve("new"))).isEqualTo("rwx------");
        assertThat(modeOf(shared)).isEqualTo("rwxrwx---");
        assertThat(readableByNobody(shared)).isEmpty();
    }

    private static void run(String command) {
        StringWriter out = new StringWriter();
        assertThat(Operator.execute(out, command.split(" ", -1))).as("%s", out).isZero();
    }

    private static List<String> readableByNobody(Path top) {
        List<String> command = new ArrayList<>(List.of(
                "/usr/bin/setpriv",
                "--reuid=65534",
                "--regid=65534",
                "--clear-groups",
                "sh",
                "-c",
                "for file; do if head -c 1 \"$file\" >/dev/null 2>&1; then echo \"$file\"; fi; done",
                "sh"));
        below(top).stream().filter(Files::isRegularFile).forEach(file -> command.add(file.toString()));
        return Program.of(command.toArray()).run(0).lines().toList();
    }

    private static List<Path> withOtherModes(Path top) throws IOException {
        List<Path> found = new ArrayList<>();
        for (Path path : below(top)) {
            if (!modeOf(path).equals(Files.isDirectory(path) ? "rwx------" : "rw-------")) {
                found.add(path);
            }
        }
        return found;
    }

    private static void openAll(Path top) throws IOException {
        for (Path path : below(top)) {
            chmod(path, Files.isDirectory(path) ? "rwxr-xr-x" : "rw-r--r--");
        }
    }

    /** A running node deletes files meanwhile, which would end {@link Files#walk}. */
    private static List<Path> below(Path top) {
        String[] names = top.toFile().list();
        return Stream.concat(
                        Stream.of(top),
                        Stream.ofNullable(names).flatMap(Stream::of).flatMap(name -> below(top.resolve(name)).stream()))
                .toList();
    }

    private static String modeOf(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    private static void chmod(Path path, String mode) throws IOException {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
    }
}
