package io.balsa.journal.snapshot;

import io.balsa.internal.security.PrivateFiles;
import io.balsa.journal.disk.DiskScheduler;
import io.balsa.journal.disk.GradualDeleter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/** Everything that snapshots change on a disk. Tests end a life between two operations, or let one fail. Any thread. */
interface FileOperations {
    /** The real ones. */
    FileOperations REAL = new FileOperations() {};

    /** The real ones, beside a running journal. */
    static FileOperations scheduled(GradualDeleter deleter) {
        return new FileOperations() {
            @Override
            public DiskScheduler scheduler() {
                return deleter.scheduler();
            }

            @Override
            public void delete(Path file) throws IOException {
                deleter.delete(file);
            }
        };
    }

    default DiskScheduler scheduler() {
        return DiskScheduler.NONE;
    }

    /** A folder could not be opened, so that no sync began: it can be tried again, as when too many files were open. */
    final class NotOpened extends IOException {
        private static final long serialVersionUID = 1;

        NotOpened(IOException cause) {
            super(cause.getMessage(), cause);
        }
    }

    /** Creates a folder unless it is there, and makes its name durable. */
    default void createFolder(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            PrivateFiles.createDirectories(folder);
            try {
                syncFolder(folder.toAbsolutePath().resolveSibling(""));
            } catch (IOException failure) {
                // Whoever finds it takes its name for durable.
                Files.deleteIfExists(folder);
                throw failure;
            }
        }
    }

    /** Opens a file for writing, which is created when missing. */
    default FileChannel open(Path file) throws IOException {
        return PrivateFiles.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    }

    /** Writes all that remains in the buffer. */
    default void write(FileChannel file, ByteBuffer bytes, long position) throws IOException {
        long at = position;
        while (bytes.hasRemaining()) {
            at += file.write(bytes, at);
        }
    }

    /** Cuts a file that is longer. */
    default void truncate(FileChannel file, long length) throws IOException {
        file.truncate(length);
    }

    /** Returns once the whole file is durable. */
    default void sync(FileChannel file) throws IOException {
        file.force(true);
    }

    /** Returns once the names in a folder are durable. */
    default void syncFolder(Path folder) throws IOException {
        try (FileChannel channel = openFolder(folder)) {
            channel.force(true);
        }
    }

    private static FileChannel openFolder(Path folder) throws NotOpened {
        try {
            return FileChannel.open(folder, StandardOpenOption.READ);
        } catch (IOException cause) {
            throw new NotOpened(cause);
        }
    }

    /** Room that this process may use on the disk of a file or folder that is there. */
    default long freeBytes(Path there) throws IOException {
        long free = there.toFile().getUsableSpace();
        // The slow way reads the table of mounts, and tells a failure from a full disk.
        return free > 0 ? free : Files.getFileStore(there).getUsableSpace();
    }

    default void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    }

    default void delete(Path file) throws IOException {
        Files.deleteIfExists(file);
    }
}
