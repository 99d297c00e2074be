package io.balsa.journal.chronicle;

import io.balsa.internal.security.PrivateFiles;
import io.balsa.spi.JournalException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A data directory that a node can start from once everything in it is durable. Until then it lies in a staging folder. The folder outlasts
 * an attempt that was killed or failed, and keeps a node from starting without the data. The next attempt clears it. One thread.
 *
 * <p>Where the directory does not exist, the folder lies beside it, and one rename puts the content in place. A directory that exists may be
 * a mount point, which no rename can replace. Then the folder lies inside it, and the files move up one by one, the identity last.
 */
public final class NewDirectory implements AutoCloseable {
    private static final String UNFINISHED = ".unfinished";
    private static final String INSIDE = "restore" + UNFINISHED;
    private static final String CONTENT = "data";
    /** In the staging folder, from before the first file moves up. */
    private static final String MOVING = "moving";

    private static final String IDENTITY = "identity";
    private static final String LOST_AND_FOUND = "lost+found";

    private final Path place;
    private final boolean isInside;
    private final Path folder;
    private final Path content;
    private final DirectoryLock lock;
    private boolean isFinished;

    private NewDirectory(Path place, boolean isInside) {
        this.place = place;
        this.isInside = isInside;
        this.folder = isInside ? place.resolve(INSIDE) : folderBeside(place);
        this.content = folder.resolve(CONTENT);
        this.lock = DirectoryLock.acquire(isInside ? place : folder, 0);
    }

    /**
     * Begins, and deletes what an earlier attempt left.
     *
     * @param place where the directory is to appear; see {@link #requireVacant}
     * @throws JournalException when another process is at it
     */
    public static NewDirectory begin(Path place) throws IOException {
        requireVacant(place);
        NewDirectory made = new NewDirectory(place, Files.exists(place));
        try {
            // Another process may have finished before this one had the lock.
            requireVacant(place);
            made.discard();
            if (made.isInside) {
                PrivateFiles.restrictToOwner(place, DirectoryLock.NAME::equals);
                PrivateFiles.createDirectories(made.folder);
                sync(place);
            }
            return made;
        } catch (IOException | RuntimeException failure) {
            made.lock.close();
            throw failure;
        }
    }

    /** @throws JournalException unless the directory is missing, as empty as a new volume, or holds only an attempt that did not end */
    public static void requireVacant(Path place) throws IOException {
        if (!Files.exists(place)) {
            return;
        }
        List<Path> present = dataIn(place);
        if (!present.isEmpty() && !isPartlyMoved(place)) {
            throw new JournalException(place + " exists already and holds "
                    + present.getFirst().getFileName()
                    + "; a node that is restored begins with an empty directory or none: move its content away, or"
                    + " name another in balsa.journal.directory");
        }
    }

    /** Whether an entry of a data directory belongs to the file system or to its administrator, as {@code lost+found} and hidden files do. */
    public static boolean isOfTheVolume(Path entry) {
        String name = String.valueOf(entry.getFileName());
        return name.equals(LOST_AND_FOUND) || name.startsWith(".");
    }

    /** Segments first: a node refuses those without an identity, also one of a release that knows no staging folder inside. */
    private static List<Path> dataIn(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(entry -> !isOfTheVolume(entry))
                    .filter(entry -> !entry.endsWith(INSIDE) && !entry.endsWith(DirectoryLock.NAME))
                    .sorted(Comparator.comparing((Path entry) -> !SegmentFiles.isLife(entry))
                            .thenComparing(Comparator.naturalOrder()))
                    .toList();
        }
    }

    /** Whether all data in the directory is of an attempt that ended before it moved the identity. */
    private static boolean isPartlyMoved(Path place) {
        return Files.notExists(place.resolve(IDENTITY))
                && Files.exists(place.resolve(INSIDE).resolve(MOVING))
                && Files.exists(place.resolve(INSIDE).resolve(CONTENT).resolve(IDENTITY));
    }

    /** @throws JournalException when a directory has no journal because the attempt to make it did not end, or still runs */
    public static void requireNoneBegun(Path place) {
        if (Files.exists(place.resolve(IDENTITY))) {
            return;
        }
        if (Files.exists(place.resolve(INSIDE))) {
            DirectoryLock.requireFree(place);
            throw new JournalException(place + " holds what an interrupted balsa restore left: run that again; or empty"
                    + " the directory for a node that begins without the backup");
        }
        Path folder = folderBeside(place);
        if (Files.exists(folder)) {
            DirectoryLock.requireFree(folder);
            throw new JournalException(
                    place + " holds no journal, and " + folder + " is what an interrupted balsa restore left:"
                            + " run that again; or delete " + folder + " for a node that begins without the backup");
        }
    }

    private static Path folderBeside(Path place) {
        Path whole = place.toAbsolutePath().normalize();
        return whole.resolveSibling(whole.getFileName() + UNFINISHED);
    }

    /** Where to make it. Does not exist yet. */
    public Path path() {
        return content;
    }

    /** Puts it in its place; durable on return. Nobody may write to it any more. */
    public void finish() throws IOException {
        for (Path path : below(content)) {
            sync(path);
        }
        if (isInside) {
            moveUp();
        } else {
            Files.move(content, place, StandardCopyOption.ATOMIC_MOVE);
            sync(place.toAbsolutePath().resolveSibling(""));
        }
        isFinished = true;
    }

    private void moveUp() throws IOException {
        PrivateFiles.createFile(folder.resolve(MOVING));
        sync(folder);
        for (Path entry : dataIn(content)) {
            if (!entry.endsWith(IDENTITY)) {
                Files.move(entry, place.resolve(content.relativize(entry)), StandardCopyOption.ATOMIC_MOVE);
            }
        }
        sync(place);
        Files.move(content.resolve(IDENTITY), place.resolve(IDENTITY), StandardCopyOption.ATOMIC_MOVE);
        sync(place);
    }

    private static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Gives up what was not finished. */
    @Override
    public void close() throws IOException {
        try (lock) {
            if (isFinished) {
                delete(folder);
            } else {
                discard();
            }
        }
    }

    /** What was moved goes first, while the identity in the staging folder still shows whose it is. */
    private void discard() throws IOException {
        if (isInside && isPartlyMoved(place)) {
            for (Path moved : dataIn(place)) {
                delete(moved);
            }
            sync(place);
        }
        delete(folder.resolve(MOVING));
        delete(content);
    }

    private static void delete(Path top) throws IOException {
        for (Path path : below(top)) {
            Files.deleteIfExists(path);
        }
    }

    /** What is in a folder before the folder. */
    private static List<Path> below(Path top) throws IOException {
        if (!Files.exists(top)) {
            return List.of();
        }
        try (Stream<Path> paths = Files.walk(top)) {
            return paths.sorted(Comparator.reverseOrder()).toList();
        }
    }
}
