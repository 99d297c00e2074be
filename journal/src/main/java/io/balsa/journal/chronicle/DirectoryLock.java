package io.balsa.journal.chronicle;

import io.balsa.internal.security.PrivateFiles;
import io.balsa.journal.errors.DiskShortage;
import io.balsa.spi.JournalException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * One journal for each directory. A lock on a file keeps other processes out. A process loses that lock when it closes any channel to the file, so
 * the rest of this one must not even open it. A lock on the directory itself ensures that: the JVM tracks its locks across all class loaders.
 */
public final class DirectoryLock implements AutoCloseable {
    static final String NAME = "lock";

    private static final long RETRY_NS = 10_000_000;

    private final Path directory;
    private final FileChannel guard;
    private final @Nullable FileChannel channel;

    private DirectoryLock(Path directory, FileChannel guard, @Nullable FileChannel channel) {
        this.directory = directory;
        this.guard = guard;
        this.channel = channel;
    }

    /**
     * Locks a directory, which is created when missing.
     *
     * @param waitNs most to wait for whoever holds it
     * @throws JournalException when it stays locked or cannot be used
     */
    public static DirectoryLock acquire(Path directory, long waitNs) {
        long deadline = System.nanoTime() + waitNs;
        while (true) {
            DirectoryLock lock = attempt(directory);
            if (lock != null) {
                return lock;
            }
            if (deadline - System.nanoTime() <= 0) {
                throw inUse(directory);
            }
            LockSupport.parkNanos(RETRY_NS);
        }
    }

    /** Creates nothing. @throws JournalException when the directory is locked, or was deleted by its holder just now */
    static void requireFree(Path directory) {
        try {
            share(directory).close();
        } catch (JournalException | NoSuchFileException held) {
            throw inUse(directory);
        } catch (IOException unknown) {
            // The caller refuses the directory anyway.
        }
    }

    /** Whether a node or a tool uses the directory. Creates nothing. */
    public static boolean isHeld(Path directory) throws IOException {
        try {
            share(directory).close();
            return false;
        } catch (JournalException held) {
            return true;
        }
    }

    /** Its cause tells a supervised process that a later start may succeed. */
    private static JournalException inUse(Path directory) {
        return new JournalException(
                "the journal directory " + directory
                        + " is in use, by a running node or another process: stop that one and try again; two nodes"
                        + " need two directories (balsa.journal.directory)",
                new OverlappingFileLockException());
    }

    /**
     * Keeps nodes out of a directory, but not the readers of other processes. Needs no permission to write, and creates nothing.
     *
     * @throws JournalException when a node uses it
     */
    static DirectoryLock share(Path directory) throws IOException {
        DirectoryLock lock = tryLock(directory, true);
        if (lock == null) {
            throw new JournalException("the data directory " + directory
                    + " is in use; stop its node, or read the running cluster through its feed");
        }
        return lock;
    }

    private static @Nullable DirectoryLock attempt(Path directory) {
        try {
            PrivateFiles.createDirectories(directory);
            return tryLock(directory, false);
        } catch (IOException failure) {
            throw new JournalException(
                    "the journal directory " + directory + " cannot be used (" + failure + "); "
                            + DiskShortage.adviceOr(
                                    failure, directory, "check balsa.journal.directory and its permissions"),
                    failure);
        }
    }

    private static @Nullable DirectoryLock tryLock(Path directory, boolean isShared) throws IOException {
        FileChannel guard = FileChannel.open(directory, StandardOpenOption.READ);
        FileChannel channel = null;
        DirectoryLock lock = null;
        try {
            // Shared, so it fails only within this JVM.
            guard.tryLock(0, Long.MAX_VALUE, true);
            Path file = directory.resolve(NAME);
            if (!isShared) {
                channel = PrivateFiles.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            } else if (Files.exists(file)) {
                channel = FileChannel.open(file, StandardOpenOption.READ);
            }
            if (channel == null || channel.tryLock(0, Long.MAX_VALUE, isShared) != null) {
                lock = new DirectoryLock(directory, guard, channel);
            }
            return lock;
        } catch (OverlappingFileLockException heldInThisJvm) {
            return null;
        } finally {
            if (lock == null) {
                new DirectoryLock(directory, guard, channel).close();
            }
        }
    }

    /** Releases the directory. Idempotent. */
    @Override
    public void close() {
        try (guard) {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException failure) {
            throw new JournalException(
                    "the lock of " + directory + " could not be released: " + failure.getMessage(), failure);
        }
    }
}
