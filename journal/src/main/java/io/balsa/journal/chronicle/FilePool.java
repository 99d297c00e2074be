package io.balsa.journal.chronicle;

import io.balsa.internal.security.PrivateFiles;
import io.balsa.journal.disk.GradualDeleter;
import io.balsa.journal.errors.RepeatedWarning;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Deque;
import java.util.Locale;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Files of purged segments, kept to be written again: their blocks on the disk and their pages in memory are there, and to make these
 * costs more than to write the records. They lie in a folder of their own, where recovery does not look. Any thread.
 */
final class FilePool {
    static final String FOLDER = "pool";
    private static final String SUFFIX = ".used";

    private final Path folder;
    private final long fileSize;
    private final long most;
    private final Deque<Path> files = new ConcurrentLinkedDeque<>();
    private final Queue<Path> unknown = new ConcurrentLinkedQueue<>();
    private final RepeatedWarning notDeleted = new RepeatedWarning(
            FilePool.class, "a purged journal file could not be deleted and stays until the next start");
    private final RepeatedWarning notKept =
            new RepeatedWarning(FilePool.class, "a purged journal file could not be kept for reuse and is deleted");
    private final RecentFiles recent;
    private final GradualDeleter deleter;
    private volatile @Nullable Path life;
    private int named;

    /**
     * Finds what earlier lives left.
     *
     * @param size     bytes of all files together
     * @param fileSize bytes of each
     */
    FilePool(Path directory, long size, long fileSize, GradualDeleter deleter) throws IOException {
        this(directory, size, fileSize, deleter, Files::list);
    }

    /** As {@link Files#list}. */
    @FunctionalInterface
    interface Lister {
        Stream<Path> list(Path folder) throws IOException;
    }

    FilePool(Path directory, long size, long fileSize, GradualDeleter deleter, Lister lister) {
        this.deleter = deleter;
        this.folder = directory.resolve(FOLDER);
        this.fileSize = fileSize;
        this.most = size / fileSize;
        // The files here, and as many in the log.
        this.recent = new RecentFiles(2 * most, System::nanoTime);
        if (Files.isDirectory(folder)) {
            try (Stream<Path> paths = lister.list(folder)) {
                paths.filter(file -> file.toString().endsWith(SUFFIX)).sorted().forEach(files::add);
            } catch (IOException unreadable) {
                notDeleted.report(unreadable);
            } catch (UncheckedIOException unreadable) {
                notDeleted.report(Objects.requireNonNull(unreadable.getCause()));
            }
        }
    }

    /** The loop has left a mapped file. If that comes here soon, it is written again without zeros, and through the mapping that it has. */
    void remember(PreparedFile full) {
        recent.add(full);
    }

    /** What a file from {@link #take} was as a segment, if that is known and was recently; the caller's from now on. */
    @Nullable
    PreparedFile recall(Path taken) {
        return recent.take(taken);
    }

    /** That file is not written again through a mapping, even if it is in memory when it is taken. */
    void forget(Path file) {
        recent.forget(file);
    }

    /** Releases all mappings. */
    void forgetAll() {
        recent.clear();
    }

    /**
     * From now on only files of that folder are kept. Of others nobody knows whether the disk has what can be read of them: a sync that failed
     * in an earlier life may have left pages that it never got.
     */
    void keepOnly(Path ofLife) {
        life = ofLife;
        for (Path file = files.poll(); file != null; file = files.poll()) {
            unknown.add(file);
        }
    }

    /** Deletes what {@link #keepOnly} found. */
    void deleteUnknown() {
        for (Path file = unknown.poll(); file != null; file = unknown.poll()) {
            delete(file);
        }
    }

    /** Deletes what is too much: after the limit was lowered, and where the disk has less room than the pool takes. */
    void trim() throws IOException {
        recent.trim();
        while (!files.isEmpty() && files.size() > roomFor(folder)) {
            Path oldest = files.poll();
            if (oldest != null) {
                remove(oldest);
            }
        }
    }

    /** Deletes all that is here, and frees the space of all deleted files of the directory. @return whether there was anything */
    boolean clear() {
        boolean hadFiles = bytes() > 0 || deleter.pendingBytes() > 0 || !unknown.isEmpty();
        deleteUnknown();
        for (Path file = files.poll(); file != null; file = files.poll()) {
            delete(file);
        }
        deleter.freeAll();
        return hadFiles;
    }

    private void delete(Path file) {
        try {
            remove(file);
        } catch (IOException stays) {
            notDeleted.report(stays);
        }
    }

    /** Deletes a file. If space is short, it is free on return, which takes that it is not mapped. */
    void remove(Path file) throws IOException {
        if (recent.forget(file)) {
            ChronicleQueues.awaitReleases();
        }
        deleter.delete(file);
    }

    /** How many files may be here: no more than the limit, nor than the disk has room for beside them, because others need it too. */
    private long roomFor(Path there) {
        // Not through Files.getFileStore, which reads the table of mounts each time.
        return Math.min(most, (there.toFile().getUsableSpace() + deleter.reclaimableBytes()) / fileSize);
    }

    /**
     * Moves a file here if there is room, and deletes it if not. What was moved is {@link #add added} once the folder that it was in is
     * synced: until then a power cut may bring it back there, and nobody may write to it.
     *
     * @return where it is now; null when it is gone
     */
    @Nullable
    Path move(Path file) throws IOException {
        try {
            if (mayKeep(file)) {
                PrivateFiles.createDirectories(folder);
                Path moved = Files.move(file, freeName(), StandardCopyOption.ATOMIC_MOVE);
                recent.rename(file, moved);
                return moved;
            }
        } catch (IOException unusable) {
            notKept.report(unusable);
        }
        remove(file);
        return null;
    }

    /** Segments of two lives can have the same name. A file that was taken keeps its name here until it is renamed. */
    private synchronized Path freeName() {
        Path name;
        do {
            name = folder.resolve(String.format(Locale.ROOT, "%08d%s", ++named, SUFFIX));
        } while (Files.exists(name));
        return name;
    }

    /** What {@link #clear} would free. */
    long bytes() {
        return files.size() * fileSize + deleter.reclaimableBytes();
    }

    private boolean mayKeep(Path file) throws IOException {
        Path known = life;
        if (most == 0 || known != null && !file.startsWith(known) || !Files.isRegularFile(file) || isLinked(file)) {
            return false;
        }
        trim();
        return files.size() < roomFor(file);
    }

    boolean isEmpty() {
        return files.isEmpty();
    }

    /** That file may be written again. */
    void add(Path file) {
        files.add(file);
    }

    /** The file that came last, whose pages are most likely still in memory; the caller's from now on. Null when there is none. */
    @Nullable
    Path take() {
        Path file = files.pollLast();
        while (file != null && isLinked(file)) {
            delete(file);
            file = files.pollLast();
        }
        return file;
    }

    /** Whether it may have another hard link, whose content a reuse would overwrite. */
    private static boolean isLinked(Path file) {
        try {
            return (int) Files.getAttribute(file, "unix:nlink") > 1;
        } catch (UnsupportedOperationException notUnix) {
            return false;
        } catch (IOException unknown) {
            return true;
        }
    }
}
