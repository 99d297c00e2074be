package io.balsa.journal.snapshot;

import io.balsa.journal.errors.DiskShortage;
import io.balsa.journal.errors.FileErrors;
import io.balsa.spi.CarrierSafeLogger;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The folder of the snapshots: which files it has, and how their names become durable. Any thread. */
final class Folder {
    private static final System.Logger LOG = new CarrierSafeLogger(Folder.class.getName());

    /** The journal takes its reserve back when any snapshot ends, which may be between two attempts of another. */
    private static final int MAX_ATTEMPTS = 8;

    private final Path path;
    private final FileOperations disk;
    private final SpareRoom spare;
    private volatile @Nullable IOException failedSync;

    /** An operation that needs disk space, and can be repeated after it failed. */
    interface Step<T> {
        T run() throws IOException;
    }

    /** To be read only. */
    Folder(Path path) {
        this(path, FileOperations.REAL, SpareRoom.NONE);
    }

    Folder(Path path, FileOperations disk, SpareRoom spare) {
        this.path = path;
        this.disk = disk;
        this.spare = spare;
    }

    FileOperations disk() {
        return disk;
    }

    SpareRoom.Owner journal() {
        return spare.owner();
    }

    Path file(String name) {
        return path.resolve(name);
    }

    /** Room on its disk, with what the log would give back, whether the folder is there or not. */
    long freeBytes() throws IOException {
        return disk.freeBytes(DiskShortage.existing(path)) + spare.bytes().getAsLong();
    }

    /** If less than that is free, has the journal release its spare room. */
    void makeRoom(long wanted) throws IOException {
        if (spare.bytes().getAsLong() > 0 && disk.freeBytes(path) < wanted) {
            spare.release().run();
        }
    }

    /**
     * Runs a step, and repeats it with the journal's spare room if the disk is full. After it succeeds, the room stays released until
     * {@link SpareRoom.Owner#onWritingEnded}.
     */
    <T> T allocate(Step<T> step) throws IOException {
        for (int attempt = 1; ; attempt++) {
            boolean hadSpare = spare.bytes().getAsLong() > 0;
            try {
                return step.run();
            } catch (IOException failure) {
                if (attempt == MAX_ATTEMPTS || (!hadSpare && spare.bytes().getAsLong() == 0) || !lacksRoom(failure)) {
                    journal().onWritingEnded();
                    throw failure;
                }
                spare.release().run();
            }
        }
    }

    /** The system's messages may be in another language, so the disk is asked too. */
    private boolean lacksRoom(IOException failure) throws IOException {
        return !(failure instanceof ClosedChannelException)
                && (DiskShortage.of(failure, path) != null
                        || disk.freeBytes(DiskShortage.existing(path)) < GrowingFile.LEFT_FREE);
    }

    /** Makes the folder when missing. Where no name can become durable, nothing is begun. */
    void create() throws IOException {
        requireNoFailedSync();
        try {
            allocate(() -> {
                disk.createFolder(path);
                return path;
            });
        } catch (IOException cause) {
            throw Failures.writing(path, cause);
        }
    }

    /** Files with that ending, highest index first. */
    List<Path> files(String ending) throws IOException {
        try (Stream<Path> files = Files.list(path)) {
            return files.filter(file -> SnapshotName.endsWith(file, ending))
                    .sorted(Comparator.reverseOrder())
                    .toList();
        } catch (NoSuchFileException | NotDirectoryException noneYet) {
            return List.of();
        } catch (UncheckedIOException cause) {
            throw cause.getCause();
        }
    }

    /** The newest snapshot that was not tried. The folder is listed each time, because a node that runs replaces its snapshots. */
    @Nullable
    Path next(Set<Path> tried) throws IOException {
        for (Path snapshot : files(SnapshotName.WHOLE)) {
            if (tried.add(snapshot)) {
                return snapshot;
            }
        }
        return null;
    }

    /** Moves a damaged snapshot out of the way. */
    void reject(Path damaged) throws IOException {
        setAside(damaged, SnapshotName.REJECTED);
    }

    /** Gives a snapshot another ending. Of each ending as many are kept as would be whole ones, so that they cannot fill the disk. */
    void setAside(Path snapshot, String ending) throws IOException {
        String name = String.valueOf(snapshot.getFileName());
        rename(snapshot, file(name.substring(0, name.length() - SnapshotName.WHOLE.length()) + ending));
        files(ending).stream().skip(KeptSnapshots.KEPT).forEach(this::delete);
    }

    /** Gives a file another name; durable on return. */
    void rename(Path from, Path to) throws IOException {
        try {
            allocate(() -> {
                disk.rename(from, to);
                return to;
            });
            journal().onWritingEnded();
        } catch (IOException cause) {
            throw Failures.writing(to, cause);
        }
        try {
            sync();
        } catch (IOException failure) {
            if (failedSync == null) {
                // Nothing is lost yet, and whoever tries again finds what was there.
                disk.rename(to, from);
            }
            throw failure;
        }
    }

    /** Returns once all names are durable. */
    synchronized void sync() throws IOException {
        requireNoFailedSync();
        try {
            disk.syncFolder(path);
        } catch (FileOperations.NotOpened cause) {
            throw Failures.writing(path, cause);
        } catch (IOException cause) {
            failedSync = cause;
            requireNoFailedSync();
        }
    }

    /** A sync after one that failed proves nothing about the names of before, so the failure stays until the node starts again. */
    private void requireNoFailedSync() throws IOException {
        IOException failure = failedSync;
        if (failure != null) {
            throw new IOException(
                    "names of snapshots in " + path + " could not be made durable (" + FileErrors.describe(failure)
                            + "); check that disk and start the node again",
                    failure);
        }
    }

    /** Deletes a file that nobody needs. One that stays costs room only, and the next start tries again. */
    void delete(Path file) {
        try {
            disk.delete(file);
        } catch (IOException cause) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "{0} is not needed and could not be deleted ({1}); delete it by hand if disk space is low",
                    file,
                    FileErrors.describe(cause));
        }
    }
}
