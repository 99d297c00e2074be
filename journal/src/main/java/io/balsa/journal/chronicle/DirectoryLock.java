package io.balsa.journal.chronicle;

import io.balsa.internal.security.PrivateFiles;
import io.balsa.journal.errors.DiskShortage;
import io.balsa.spi.JournalException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** One journal for each directory: a lock on a file keeps other processes out, a registry the rest of this one. */
public final class DirectoryLock implements AutoCloseable {
    static final String NAME = "lock";

    private static final Set<Path> HELD_HERE = ConcurrentHashMap.newKeySet();
    private static final long RETRY_NS = 10_000_000;

    private final Path key;
    private final @Nullable FileChannel channel;
    private boolean closed;

    private DirectoryLock(Path key, @Nullable FileChannel channel) {
        this.key = key;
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
        Path real = directory.toRealPath();
        DirectoryLock lock = null;
        if (HELD_HERE.add(real)) {
            try {
                lock = Files.exists(real.resolve(NAME)) ? lockFile(real, true) : new DirectoryLock(real, null);
            } finally {
                if (lock == null) {
                    HELD_HERE.remove(real);
                }
            }
        }
        if (lock == null) {
            throw new JournalException("the data directory " + directory
                    + " is in use; stop its node, or read the running cluster through its feed");
        }
        return lock;
    }

    private static @Nullable DirectoryLock attempt(Path directory) {
        Path key = null;
        try {
            PrivateFiles.createDirectories(directory);
            Path real = directory.toRealPath();
            if (!HELD_HERE.add(real)) {
                return null;
            }
            key = real;
            DirectoryLock lock = lockFile(real, false);
            if (lock != null) {
                key = null;
            }
            return lock;
        } catch (IOException failure) {
            throw new JournalException(
                    "the journal directory " + directory + " cannot be used (" + failure + "); "
                            + DiskShortage.adviceOr(
                                    failure, directory, "check balsa.journal.directory and its permissions"),
                    failure);
        } finally {
            if (key != null) {
                HELD_HERE.remove(key);
            }
        }
    }

    private static @Nullable DirectoryLock lockFile(Path directory, boolean isShared) throws IOException {
        Path file = directory.resolve(NAME);
        FileChannel channel = isShared
                ? FileChannel.open(file, StandardOpenOption.READ)
                : PrivateFiles.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock lock = null;
        try {
            lock = channel.tryLock(0, Long.MAX_VALUE, isShared);
            return lock == null ? null : new DirectoryLock(directory, channel);
        } finally {
            if (lock == null) {
                channel.close();
            }
        }
    }

    /** Releases the directory. Idempotent. */
    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        try {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException failure) {
            throw new JournalException(
                    "the lock of " + key + " could not be released: " + failure.getMessage(), failure);
        } finally {
            HELD_HERE.remove(key);
        }
    }
}
