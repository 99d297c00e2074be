package io.balsa.harness;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assumptions.abort;

import io.balsa.server.cluster.LoopDisk;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** A small {@link LoopDisk} that a test can fill. It is unmounted when the test ends. The test is skipped if this user cannot mount it. */
public final class TestDisk {
    /** Hidden, so that a node accepts it in its data directory. */
    private static final String BALLAST = ".ballast";

    private static final int MAX_FILES = 20_000;

    private final Path path;

    private TestDisk(Path path, int mib, String format) {
        this.path = path;
        try {
            CleanUp.later(LoopDisk.create(path, (long) mib << 20, format)::detach);
        } catch (IOException e) {
            abort("cannot mount a disk: " + e.getMessage());
        }
    }

    /** Creates the directory and mounts a tmpfs there. */
    public static TestDisk inMemory(Path path, int mib) {
        return new TestDisk(path, mib, LoopDisk.TMPFS);
    }

    /** Unlike a tmpfs, an image needs space to create a file. @param format "ext4" or "xfs" (300 MiB or more), and options of mkfs */
    public static TestDisk image(Path path, int mib, String format) throws IOException {
        TestDisk disk = new TestDisk(path, mib, format);
        Files.createFile(path.resolve(BALLAST));
        return disk;
    }

    public Path path() {
        return path;
    }

    /** Takes all free space but about that much. */
    public void leaveFree(long bytes) {
        Path ballast = path.resolve(BALLAST);
        long count = path.toFile().getUsableSpace() - bytes;
        if (count > 0) {
            Program.optional("fallocate", "-o", ballast.toFile().length(), "-l", count, ballast)
                    .run(0);
        }
    }

    /** Takes every free block, including those that ext4 keeps for root. */
    public void fill() throws IOException {
        // A running node may take more meanwhile, and fallocate would then fail.
        leaveFree(32 << 20);
        byte[] block = new byte[4096];
        try (OutputStream out = Files.newOutputStream(path.resolve(BALLAST), CREATE, APPEND)) {
            assertThatIOException().isThrownBy(() -> {
                for (long left = path.toFile().getTotalSpace(); left >= 0; left -= block.length) {
                    out.write(block);
                }
            });
        }
    }

    public void useUpInodes() {
        assertThatIOException().isThrownBy(() -> {
            for (int files = 0; files < MAX_FILES; files++) {
                Files.createTempFile(path, BALLAST, "");
            }
        });
    }

    /** Frees the blocks and inodes that were taken. */
    public void free() throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(path, BALLAST + "*")) {
            for (Path file : files) {
                Files.delete(file);
            }
        }
    }

    public void makeReadOnly() {
        Program.of("mount", "-o", "remount,ro", path).run(0);
    }
}
