package io.balsa.journal.snapshot;

import io.balsa.internal.security.PrivateFiles;
import io.balsa.journal.errors.FileErrors;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/** A snapshot outside of any data directory. It has the same bytes as inside, and what its cursors hold. See {@link SnapshotFormat}. One thread. */
public final class BackupFile implements Closeable {
    private static final String UNFINISHED = ".unfinished";

    private final SnapshotInUse file;
    private final SnapshotHead head;

    private BackupFile(SnapshotInUse file) throws IOException {
        this.file = file;
        this.head = file.blocks().head();
    }

    /**
     * Opens a backup after it was read as a whole.
     *
     * @throws IOException when it cannot be read, or is damaged; the message names it
     */
    public static BackupFile open(Path path) throws IOException {
        SnapshotFiles.requireIntact(path);
        SnapshotInUse file = new SnapshotInUse(path, () -> {});
        try {
            return new BackupFile(file);
        } catch (IOException | RuntimeException failure) {
            file.close();
            throw failure;
        }
    }

    /**
     * Copies the newest intact snapshot in a data directory, whose node may run, and checks the copy. The file appears as a whole, and is
     * durable then.
     *
     * @param warnings is told each newer snapshot that is passed over, and why
     * @throws IOException when there is no snapshot, none that is intact, something at {@code target} already, or that cannot be written
     */
    public static SnapshotHead copyNewest(
            Path directory, Path target, HeldSection.Source held, Consumer<String> warnings) throws IOException {
        requireVacant(target);
        Folder folder = new Folder(directory.resolve(SnapshotFiles.FOLDER));
        Set<Path> tried = new HashSet<>();
        for (Path snapshot = folder.next(tried); snapshot != null; snapshot = folder.next(tried)) {
            try {
                SnapshotHead head = copy(snapshot, target, held);
                reportRejected(folder, head.index(), warnings);
                return head;
            } catch (IOException failure) {
                if (!isUnusable(snapshot, warnings)) {
                    throw notWritten(target, failure);
                }
            }
        }
        reportRejected(folder, 0, warnings);
        throw new NoSnapshot(directory + (tried.isEmpty() ? " has no snapshot yet" : " has no intact snapshot"));
    }

    /** A data directory has no snapshot that can be copied. The caller knows what to advise. */
    public static final class NoSnapshot extends IOException {
        private static final long serialVersionUID = 1;

        NoSnapshot(String message) {
            super(message);
        }
    }

    /** Writes the state and what follows it. */
    @FunctionalInterface
    public interface Filling {
        void fill(SnapshotStore.Writing file) throws IOException;
    }

    /**
     * Writes a new backup. The file appears as a whole, and is durable then.
     *
     * @throws IOException when there is something at {@code target} already, or that cannot be written
     */
    public static void write(Path target, SnapshotHead head, Filling filling) throws IOException {
        requireVacant(target);
        Folder folder = new Folder(target.toAbsolutePath().resolveSibling(""));
        Files.deleteIfExists(unfinished(target));
        try (SnapshotStore.Writing file = new SnapshotWriter(
                folder, head, unfinished(target).getFileName().toString(), target, (_, _) -> {})) {
            filling.fill(file);
            file.finish();
        } catch (IOException failure) {
            throw notWritten(target, failure);
        }
    }

    /** @throws IOException when there is something at that path */
    public static void requireVacant(Path target) throws IOException {
        if (FileErrors.exists(target)) {
            throw new IOException(target + " exists already; choose another name");
        }
    }

    static IOException notWritten(Path target, IOException failure) {
        return new IOException(
                "the backup " + target + " could not be written (" + FileErrors.describe(failure) + ")", failure);
    }

    /** Whether a copy failed because of its source. Only then is another snapshot worth trying. */
    static boolean isUnusable(Path snapshot, Consumer<String> warnings) {
        try {
            SnapshotFiles.requireIntact(snapshot);
            return false;
        } catch (IOException failure) {
            warnings.accept(
                    Files.notExists(snapshot)
                            ? "the snapshot " + snapshot + " was removed before it could be copied"
                            : FileErrors.describe(failure));
            return true;
        }
    }

    static void reportRejected(Folder folder, long afterIndex, Consumer<String> warnings) throws IOException {
        for (Path rejected : folder.files(SnapshotName.REJECTED)) {
            if (SnapshotName.index(rejected) > afterIndex) {
                warnings.accept("the node has set the snapshot " + rejected + " aside as damaged");
            }
        }
    }

    private static SnapshotHead copy(Path snapshot, Path target, HeldSection.Source held) throws IOException {
        Path unfinished = unfinished(target);
        try {
            PrivateFiles.copy(snapshot, unfinished);
            HeldSection.append(unfinished, 0, 0, held);
            SnapshotHead head = SnapshotFiles.requireIntact(unfinished);
            publish(unfinished, target);
            return head;
        } finally {
            Files.deleteIfExists(unfinished);
        }
    }

    /** Where a backup lies until it is whole. */
    static Path unfinished(Path target) {
        return target.resolveSibling(target.getFileName() + UNFINISHED);
    }

    /** Gives a whole backup its name; durable on return. */
    static void publish(Path unfinished, Path target) throws IOException {
        try (FileChannel channel = FileChannel.open(unfinished, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
        Files.move(unfinished, target, StandardCopyOption.ATOMIC_MOVE);
        FileOperations.REAL.syncFolder(target.toAbsolutePath().resolveSibling(""));
    }

    public SnapshotHead head() {
        return head;
    }

    /** The state of the state machine, with its timers and the sessions of its clients. It ends only where the whole file was found intact. */
    public SnapshotStore.Content content() throws IOException {
        return new StateStream(file, head);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
