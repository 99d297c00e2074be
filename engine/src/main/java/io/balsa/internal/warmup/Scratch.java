package io.balsa.internal.warmup;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Comparator;
import java.util.stream.Stream;

/**
 * The directory of one warm-up, which only its user can read. It holds a file lock, by which a later warm-up recognizes and deletes what a
 * killed process has left.
 */
final class Scratch implements AutoCloseable {
    private static final String PREFIX = "balsa-warm-up-";
    private static final String LOCK = "owner.lock";
    /**
     * Begins the names of this process's directories, in every class loader. Their locks must not be probed: closing any channel to a file releases
     * its POSIX locks.
     */
    private static final String OWN = PREFIX + ProcessHandle.current().pid() + "-"
            + ProcessHandle.current()
                    .info()
                    .startInstant()
                    .map(Instant::toEpochMilli)
                    .orElse(0L) + "-";

    private final Path path;
    private final FileChannel lock;

    private Scratch(Path path) throws IOException {
        this.path = path;
        lock = FileChannel.open(path.resolve(LOCK + ".new"), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    }

    static Scratch create(Path parent) throws IOException {
        Scratch scratch = new Scratch(Files.createTempDirectory(parent.toAbsolutePath(), OWN));
        try (DirectoryStream<Path> all = Files.newDirectoryStream(parent, PREFIX + "*")) {
            // Under its final name, the file is never unlocked while this process lives.
            scratch.lock.lock();
            Files.move(scratch.path.resolve(LOCK + ".new"), scratch.path.resolve(LOCK));
            all.forEach(scratch::deleteIfAbandoned);
            return scratch;
        } catch (IOException | RuntimeException e) {
            try (scratch) {
                throw e;
            }
        }
    }

    private void deleteIfAbandoned(Path other) {
        try {
            if (String.valueOf(other.getFileName()).startsWith(OWN)
                    || !Files.getOwner(other, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(path))) {
                return;
            }
            try (FileChannel probe = FileChannel.open(other.resolve(LOCK), StandardOpenOption.WRITE)) {
                if (probe.tryLock() != null) {
                    delete(other);
                }
            }
        } catch (IOException | UncheckedIOException | OverlappingFileLockException e) {
            // Another warm-up is creating or deleting it.
            WarmUpRun.LOG.log(System.Logger.Level.DEBUG, "{0} is left in place: {1}", other, e);
        }
    }

    Path path() {
        return path;
    }

    static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        }
    }

    @Override
    public void close() throws IOException {
        try (lock) {
            delete(path);
        }
    }
}
