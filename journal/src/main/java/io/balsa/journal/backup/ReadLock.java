package io.balsa.journal.backup;

import io.balsa.internal.security.PrivateFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Keeps the writer from deleting files while a backup directory is read. Readers share a lock on a file. The readers of one process share one
 * channel too, because closing any channel releases all of the process's locks on that file. Any thread.
 */
final class ReadLock {
    static final String NAME = "readers.lock";

    private static final Map<Path, ReadLock> HELD = new HashMap<>();

    private final FileChannel channel;
    private int readers;

    private ReadLock(FileChannel channel) {
        this.channel = channel;
    }

    static synchronized Closeable acquire(Path directory) throws IOException {
        Path file = directory.toRealPath().resolve(NAME);
        if (Files.notExists(file)) {
            // A copy of the directory, which has no writer.
            return () -> {};
        }
        ReadLock lock = HELD.get(file);
        if (lock == null) {
            lock = new ReadLock(share(file));
            HELD.put(file, lock);
        }
        lock.readers++;
        ReadLock held = lock;
        AtomicBoolean isClosed = new AtomicBoolean();
        return () -> {
            if (!isClosed.getAndSet(true)) {
                release(file, held);
            }
        };
    }

    private static FileChannel share(Path file) throws IOException {
        FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
        try {
            channel.lock(0, Long.MAX_VALUE, true);
            return channel;
        } catch (IOException | RuntimeException failure) {
            channel.close();
            throw failure;
        }
    }

    private static synchronized void release(Path file, ReadLock lock) throws IOException {
        if (--lock.readers == 0) {
            HELD.remove(file);
            lock.channel.close();
        }
    }

    /** If not, every later reader sees the present manifest, so the files that it does not describe can be deleted. */
    static synchronized boolean isHeld(Path directory) throws IOException {
        Path file = directory.toRealPath().resolve(NAME);
        if (HELD.containsKey(file)) {
            return true;
        }
        try (FileChannel channel = PrivateFiles.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            return channel.tryLock() == null;
        }
    }
}
