package io.balsa.journal.disk;

import io.balsa.journal.errors.RepeatedWarning;
import io.balsa.spi.DiskWork;
import io.balsa.spi.ReplicationThreads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the files of one data directory. A large file loses its name at once, and its blocks in steps, because freeing them all in one call
 * can hold up every sync on the disk for hundreds of milliseconds. Its thread runs only while there are such files. Any thread.
 */
public final class GradualDeleter {
    /** Deletes every file in one call. */
    public static final GradualDeleter NONE = new GradualDeleter(Path.of(""), DiskScheduler.NONE, 0);

    /** Bytes of one step while the journal is syncing. A file that is no longer is deleted in one call. */
    static final long STEP = 2 << 20;

    private static final long FULL_SPEED_STEP = 8 << 20;

    /** Before the first step, so that an open() that has just found the name can finish. Also between looks at a file that is in use. */
    private static final long WAIT_NS = 100_000_000;

    /**
     * Here a lease sees every user of a file, and a truncation cannot become durable before the earlier removal of the name. On overlayfs a lease
     * may miss a mapping, and on a network file system another machine's reader.
     */
    private static final Set<String> FILE_SYSTEMS = Set.of("ext4", "xfs", "btrfs");

    private final Path directory;
    private final DiskScheduler scheduler;
    private final int maxFiles;
    private final Queue<UnlinkedFile> files = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isRunning = new AtomicBoolean();
    private final RepeatedWarning notShrunk = new RepeatedWarning(
            GradualDeleter.class, "a deleted file could not be freed in steps, and is freed at once");
    private volatile @Nullable Boolean isSupported;
    private volatile @Nullable Thread thread;

    // Of the thread.
    /** What has been written to the directory and not yet made up for. Deleting keeps up with writing, so the disk's use does not grow. */
    private long owedBytes;

    private long seenWrittenBytes;

    /** @param maxFiles that may wait, each with a descriptor. Further files are deleted in one call */
    public GradualDeleter(Path directory, DiskScheduler scheduler, int maxFiles) {
        this.directory = directory;
        this.scheduler = scheduler;
        this.maxFiles = maxFiles;
    }

    public DiskScheduler scheduler() {
        return scheduler;
    }

    /** As {@link Files#deleteIfExists}, but the space may become free later. It never waits for a turn. */
    public void delete(Path path) throws IOException {
        UnlinkedFile file = mayDefer(path) ? UnlinkedFile.open(path) : null;
        try {
            scheduler.runNow(DiskWork.DELETE, () -> Files.deleteIfExists(path));
        } catch (IOException | RuntimeException failure) {
            if (file != null) {
                file.close();
            }
            throw failure;
        }
        if (file != null) {
            file.checkUse();
            files.add(file);
            if (scheduler.mustNotDelay()) {
                freeAll();
            } else {
                start();
            }
        }
    }

    private boolean mayDefer(Path path) {
        if (path.toFile().length() <= STEP || scheduler.mustNotDelay() || files.size() >= maxFiles) {
            return false;
        }
        try {
            Boolean supported = isSupported;
            if (supported == null) {
                supported = FILE_SYSTEMS.contains(Files.getFileStore(directory).type());
                isSupported = supported;
            }
            return supported
                    && Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)
                    && Files.getAttribute(path, "unix:dev").equals(Files.getAttribute(directory, "unix:dev"));
        } catch (IOException unknown) {
            return false;
        }
    }

    /** The length of the files that are deleted but not freed yet. */
    public long pendingBytes() {
        long bytes = 0;
        for (UnlinkedFile file : files) {
            bytes += file.length();
        }
        return bytes;
    }

    /** What {@link #freeAll} would free: the pending files that have no other link, and that no process has open or mapped. */
    public long reclaimableBytes() {
        long bytes = 0;
        for (UnlinkedFile file : files) {
            bytes += file.reclaimableBytes();
        }
        return bytes;
    }

    /** Returns once all deleted files are as free as if each had been deleted in one call. */
    public void freeAll() {
        // A file stays in the queue until it is closed, so that a second caller waits for it too.
        for (UnlinkedFile file : files) {
            free(file);
        }
        LockSupport.unpark(thread);
    }

    /** Frees all, and waits for the thread. The scheduler must have been stopped. */
    public void close() {
        freeAll();
        Thread last = thread;
        try {
            if (last != null) {
                last.join();
            }
        } catch (InterruptedException interrupt) {
            Thread.currentThread().interrupt();
        }
    }

    private void free(UnlinkedFile file) {
        try {
            scheduler.runNow(DiskWork.DELETE, file::close);
        } catch (IOException impossible) {
            throw new IllegalStateException(impossible);
        }
        files.remove(file);
    }

    private void start() {
        if (!isRunning.compareAndSet(false, true)) {
            return;
        }
        try {
            Thread started = ReplicationThreads.named("balsa-journal-delete-" + directory.getFileName())
                    .newThread(this::run);
            thread = started;
            started.start();
        } catch (OutOfMemoryError noThread) {
            isRunning.set(false);
            freeAll();
        }
    }

    private void run() {
        try {
            forgetOwed();
            while (!files.isEmpty()) {
                if (scheduler.mustNotDelay()) {
                    freeAll();
                } else if (!shrinkOne()) {
                    Thread.interrupted();
                    LockSupport.parkNanos(this, WAIT_NS);
                    forgetOwed();
                }
            }
        } catch (RuntimeException | Error failure) {
            freeAll();
            notShrunk.report(failure);
        } finally {
            isRunning.set(false);
        }
        // A file may have been added while this thread still counted as running.
        if (!files.isEmpty()) {
            start();
        }
    }

    private void forgetOwed() {
        owedBytes = 0;
        seenWrittenBytes = scheduler.writtenBytes();
    }

    /** Takes steps on the oldest file that is not in use. @return whether there was one */
    private boolean shrinkOne() {
        for (UnlinkedFile file : files) {
            boolean hasShrunk = false;
            while (file.ageNs() >= WAIT_NS && file.length() > 0 && !scheduler.mustNotDelay() && step(file)) {
                hasShrunk = true;
            }
            if (file.length() == 0) {
                files.remove(file);
                return true;
            }
            if (hasShrunk) {
                return true;
            }
        }
        return false;
    }

    /** @return false if the file is in use */
    private boolean step(UnlinkedFile file) {
        // The users of the files that wait behind this one may have finished.
        files.forEach(UnlinkedFile::checkUse);
        long written = scheduler.writtenBytes();
        owedBytes += written - seenWrittenBytes;
        seenWrittenBytes = written;
        long before = file.length();
        try {
            if (owedBytes >= FULL_SPEED_STEP || !scheduler.isPacing()) {
                scheduler.runNow(DiskWork.DELETE, () -> file.shrink(FULL_SPEED_STEP));
            } else {
                scheduler.run(DiskWork.DELETE, () -> file.shrink(STEP));
            }
        } catch (IOException failure) {
            free(file);
            notShrunk.report(failure);
        }
        long freed = before - file.length();
        owedBytes = Math.max(0, owedBytes - freed);
        return freed > 0;
    }
}
