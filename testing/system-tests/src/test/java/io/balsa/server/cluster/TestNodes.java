package io.balsa.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.command.Training;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/**
 * The flags of the JVMs that tests start. A node that loads its classes from an archive starts in half of the processor time, which pays off in
 * a thorough run. The first test JVM writes the archive, from jars: the JVM archives nothing that lies in a directory.
 */
public final class TestNodes {
    private static final String HEAP = "-Xmx256m";
    private static final String FIRST_COMPILER = "-XX:TieredStopAtLevel=1";
    private static final Path FOLDER =
            Path.of(System.getProperty("repository.root"), "testing/system-tests", "target", "node-classes");
    private static final Path ARCHIVE = FOLDER.resolve("nodes.jsa");

    /** For {@link LocalCluster#create}. */
    public static final List<String> FLAGS =
            Integer.getInteger("test.effort", 1) > 1 ? withArchive() : List.of(HEAP, FIRST_COMPILER);

    private TestNodes() {}

    /** These, and another one. */
    public static List<String> flags(String another) {
        return Stream.concat(FLAGS.stream(), Stream.of(another)).toList();
    }

    private static List<String> withArchive() {
        List<Path> folders = new ArrayList<>();
        List<String> jars = new ArrayList<>();
        String[] classPath = System.getProperty("java.class.path").split(File.pathSeparator);
        for (String entry : classPath) {
            if (Files.isDirectory(Path.of(entry))) {
                folders.add(Path.of(entry));
                jars.add(FOLDER.resolve(folders.size() + ".jar").toString());
            } else {
                jars.add(entry);
            }
        }
        try {
            Files.createDirectories(FOLDER);
            try (FileChannel lock = FileChannel.open(
                            FOLDER.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                    FileLock held = lock.lock()) {
                boolean isThere = isNewerThan(
                        Stream.of(classPath).map(Path::of).filter(Files::exists).toList());
                if (!isThere) {
                    pack(folders);
                }
                System.setProperty("java.class.path", String.join(File.pathSeparator, jars));
                if (!isThere) {
                    archive();
                }
            }
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException("the classes of nodes cannot be archived", e);
        }
        return List.of(HEAP, FIRST_COMPILER, "-XX:SharedArchiveFile=" + ARCHIVE, "-Xlog:cds=off,aot=off");
    }

    /** Whether there is an archive, and nothing was compiled after it. */
    private static boolean isNewerThan(List<Path> classPath) throws IOException {
        if (!Files.exists(ARCHIVE)) {
            return false;
        }
        long archivedMs = Files.getLastModifiedTime(ARCHIVE).toMillis();
        for (Path entry : classPath) {
            try (Stream<Path> files = Files.walk(entry)) {
                if (files.anyMatch(file -> file.toFile().lastModified() > archivedMs)) {
                    return false;
                }
            }
        }
        return true;
    }

    private static void pack(List<Path> folders) {
        ToolProvider jar = ToolProvider.findFirst("jar").orElseThrow();
        for (int i = 0; i < folders.size(); i++) {
            String file = FOLDER.resolve(i + 1 + ".jar").toString();
            String folder = folders.get(i).toString();
            assertThat(jar.run(System.out, System.err, "--create", "--no-compress", "--file", file, "-C", folder, "."))
                    .isZero();
        }
    }

    /** The JVM writes the archive when a node ends that has done what nodes do. */
    private static void archive() throws IOException, InterruptedException {
        Path fresh = FOLDER.resolve("fresh.jsa");
        List<String> flags =
                List.of(HEAP, FIRST_COMPILER, "-XX:ArchiveClassesAtExit=" + fresh, "-Xlog:cds=off,aot=off");
        Training.run(flags, Duration.ZERO);
        Files.move(fresh, ARCHIVE, StandardCopyOption.REPLACE_EXISTING);
    }
}
