package io.balsa.journal.snapshot;

import io.balsa.spi.SnapshotHead;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads snapshot files from their first block to their last. Changes nothing. */
public final class SnapshotCheck {
    private SnapshotCheck() {}

    /**
     * Checks all snapshots of a data directory.
     *
     * @param report is given a line for each file, newest first
     * @return the newest one that is intact, which is the one that a node would restore; null for none
     * @throws IOException when a file cannot be read or is of a later release, which keeps a node from starting
     */
    public static @Nullable SnapshotHead newestIntact(Path directory, Consumer<String> report) throws IOException {
        SnapshotHead newest = null;
        for (Path file : new Folder(directory.resolve(SnapshotFiles.FOLDER)).files(SnapshotName.WHOLE)) {
            try {
                SnapshotHead head = requireIntact(file);
                report.accept(file + ": intact, up to index " + head.index() + " of term " + head.term());
                newest = newest == null ? head : newest;
            } catch (DamagedSnapshot damage) {
                report.accept("WARNING: " + damage.getMessage());
            }
        }
        return newest;
    }

    /** @throws DamagedSnapshot when a block is missing or changed */
    static SnapshotHead requireIntact(Path file) throws IOException {
        try (SnapshotInUse opened = new SnapshotInUse(file, () -> {})) {
            BlockReader blocks = opened.blocks();
            SnapshotHead head = blocks.head();
            while (blocks.next() != SnapshotFormat.END) {
                continue;
            }
            return head;
        }
    }
}
