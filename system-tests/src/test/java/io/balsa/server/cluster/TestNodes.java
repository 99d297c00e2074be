package io.balsa.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.command.Training;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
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
 * How tests start nodes. A node that loads its classes from an archive needs half of the processor time until it is there. Whoever comes
 * first writes the archive, from jars: the JVM archives nothing that lies in a directory.
 */
public final class TestNodes {
    private static final String HEAP = "-Xmx256m";
    private static final Path FOLDER =
            Path.of(System.getProperty("repository.root"), "system-tests", "target", "node-classes");
    private static final Path ARCHIVE = FOLDER.resolve("nodes.jsa");

    /** For {@link LocalCluster#create}. */
    public static final List<String> FLAGS = flags();

    private TestNodes() {}

    /** These, and another one. */
    public static List<String> flags(String another) {
        return Stream.concat(FLAGS.stream(), Stream.of(another)).toList();
    }

    private static List<String> flags() {
        List<Path> folders = new ArrayList<>();
        List<String> jars = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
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
                boolean isThere = isNewerThan(folders);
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
        return List.of(HEAP, "-XX:SharedArchiveFile=" + ARCHIVE, "-Xlog:cds=off,aot=off");
    }

    /** Whether there is an archive, and nothing was compiled after it. */
    private static boolean isNewerThan(List<Path> folders) throws IOException {
        if (!Files.exists(ARCHIVE)) {
            return false;
        }
        long archivedMs = Files.getLastModifiedTime(ARCHIVE).toMillis();
        for (Path folder : folders) {
            try (Stream<Path> files = Files.walk(folder)) {
                if (files.anyMatch(file -> modifiedMs(file) > archivedMs)) {
                    return false;
                }
            }
        }
        return true;
    }

    private static long modifiedMs(Path file) {
        try {
            return Files.getLastModifiedTime(file).toMillis();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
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
        List<String> flags = List.of(HEAP, "-XX:ArchiveClassesAtExit=" + fresh, "-Xlog:cds=off,aot=off");
        Training.run(flags, Duration.ZERO);
        Files.move(fresh, ARCHIVE, StandardCopyOption.REPLACE_EXISTING);
    }
}
