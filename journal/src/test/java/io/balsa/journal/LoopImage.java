package io.balsa.journal;

import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.Stream;

/** A real file system in a sparse file. Unlike tmpfs, it needs space to create a file or a directory. Mounting it takes root. */
final class LoopImage {
    /** XFS needs at least 300 MiB. */
    private static final long BYTES = 320 << 20;

    private static final int BLOCK = 4096;
    private static final int MAX_FILES = 20_000;

    private final Path path;
    private final Path ballast;

    /** Both have few inodes, so that a test can use them up. */
    enum Type {
        EXT4("mkfs.ext4 -q -b 4096 -N 256"),
        XFS("mkfs.xfs -q -i maxpct=1,size=2048");

        private final String format;

        Type(String format) {
            this.format = format;
        }
    }

    private LoopImage(Path path) throws IOException {
        this.path = path;
        this.ballast = Files.createDirectory(path.resolve("ballast"));
        Files.createFile(ballast.resolve("blocks"));
    }

    /** Makes an image in a directory and mounts it there, or skips the test. */
    static LoopImage mount(Type type, Path directory) throws IOException, InterruptedException {
        String image = directory.resolve("image").toString();
        try (RandomAccessFile file = new RandomAccessFile(image, "rw")) {
            file.setLength(BYTES);
        }
        Path path = Files.createDirectory(directory.resolve("disk"));
        assumeTrue(TinyDisk.run("sh", "-c", type.format + " \"$0\"", image), type.format + " is missing or failed");
        assumeTrue(TinyDisk.run("mount", "-o", "loop", image, path.toString()), "this user cannot mount a loop image");
        return new LoopImage(path);
    }

    Path path() {
        return path;
    }

    /** Takes all free space but about that much. */
    void leaveFree(long bytes) throws IOException, InterruptedException {
        Path file = ballast.resolve("blocks");
        long count = path.toFile().getUsableSpace() - bytes;
        if (count > 0) {
            assumeTrue(
                    TinyDisk.run("fallocate", "-o", "" + Files.size(file), "-l", "" + count, file.toString()),
                    "fallocate is missing or failed");
        }
    }

    /** Takes every free block, including those that ext4 keeps for root. */
    void fill() throws IOException, InterruptedException {
        leaveFree(2 << 20);
        byte[] block = new byte[BLOCK];
        try (OutputStream out = Files.newOutputStream(ballast.resolve("blocks"), StandardOpenOption.APPEND)) {
            assertThatIOException().isThrownBy(() -> {
                for (long written = 0; written < BYTES; written += BLOCK) {
                    out.write(block);
                }
            });
        }
    }

    void useUpInodes() {
        assertThatIOException().isThrownBy(() -> {
            for (int files = 0; files < MAX_FILES; files++) {
                Files.createTempFile(ballast, "", "");
            }
        });
    }

    /** Frees the blocks and inodes that were taken. */
    void free() throws IOException {
        try (Stream<Path> files = Files.list(ballast)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
    }

    void unmount() throws IOException, InterruptedException {
        new TinyDisk(path, true).unmount();
    }
}
