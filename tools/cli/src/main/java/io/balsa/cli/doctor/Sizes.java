package io.balsa.cli.doctor;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/** Room on disks, and how it is told. */
final class Sizes {
    private static final long MIB = 1L << 20;

    private Sizes() {}

    static String mib(long bytes) {
        return bytes / MIB + " MiB";
    }

    /** Where a directory is or will be. */
    static Path existing(Path directory) {
        Path path = directory.toAbsolutePath().normalize();
        while (!Files.isDirectory(path) && path.getParent() != null) {
            path = path.getParent();
        }
        return path;
    }

    static FileStore storeOf(Path directory) throws IOException {
        return Files.getFileStore(existing(directory));
    }
}
