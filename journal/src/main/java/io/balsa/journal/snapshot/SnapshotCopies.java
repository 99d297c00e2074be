package io.balsa.journal.snapshot;

import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** A directory of snapshot files that belongs to no node. It keeps any number of them, and each is a valid {@link BackupFile}. */
public final class SnapshotCopies {
    private static final Pattern OWN_NAME = Pattern.compile("\\d{19}-\\d+-\\p{XDigit}{16}\\.[a-z]+");

    private final Folder folder;

    public SnapshotCopies(Path directory) {
        // No journal shares this disk, so a snapshot may take all of it.
        SpareRoom.Owner nobody = new SpareRoom.Owner() {
            @Override
            public boolean survivesFullDisk() {
                return true;
            }
        };
        folder = new Folder(directory, FileOperations.REAL, new SpareRoom(() -> 0, () -> {}, nobody));
    }

    /** The complete snapshots, highest index first. */
    public List<Path> files() throws IOException {
        return ownFiles(SnapshotName.WHOLE);
    }

    /** A file that a user has put here or renamed is left alone. */
    private List<Path> ownFiles(String ending) throws IOException {
        return folder.files(ending).stream()
                .filter(file ->
                        OWN_NAME.matcher(String.valueOf(file.getFileName())).matches())
                .toList();
    }

    /** Gives a damaged snapshot the ending {@code .rejected}. */
    public void reject(Path damaged) throws IOException {
        folder.reject(damaged);
    }

    public Path file(SnapshotHead head) {
        return folder.file(SnapshotName.of(head) + SnapshotName.WHOLE);
    }

    /** The index in a file's name. */
    public static long index(Path file) {
        return SnapshotName.index(file);
    }

    /** Reads only the head. */
    public static SnapshotHead head(Path file) throws IOException {
        try (SnapshotInUse opened = new SnapshotInUse(file, () -> {})) {
            return opened.blocks().head();
        }
    }

    /** Checks every block. */
    public static SnapshotHead verify(Path file) throws IOException {
        return SnapshotFiles.requireIntact(file);
    }

    public SnapshotStore.Content open(SnapshotHead head) throws IOException {
        SnapshotInUse opened = new SnapshotInUse(file(head), () -> {});
        try {
            return new StateStream(opened, head);
        } catch (IOException | RuntimeException failure) {
            opened.close();
            throw failure;
        }
    }

    /** Writes a whole snapshot. It appears when the result is finished, and is discarded if that is closed first. */
    public SnapshotStore.Writing copy(SnapshotHead head, SnapshotStore.Content content) throws IOException {
        folder.create();
        SnapshotWriter writer = new SnapshotWriter(folder, head, (written, file) -> {});
        try {
            content.state().transferTo(writer.state());
            try (OutputStream sessions = writer.writeSessions()) {
                content.readSessions().transferTo(sessions);
            }
            content.readTimers().transferTo(writer.writeTimers());
            return writer;
        } catch (IOException | RuntimeException failure) {
            writer.close();
            throw failure;
        }
    }

    /** Deletes what a crash has left of copies that were not finished. */
    public void deleteUnfinished() throws IOException {
        for (Path file : ownFiles(SnapshotName.WRITTEN)) {
            Files.delete(file);
        }
    }
}
