package io.balsa.journal.snapshot;

import io.balsa.spi.SnapshotHead;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The whole snapshots: the two newest, and older ones for as long as somebody reads them. Any thread. */
final class KeptSnapshots {
    /** So that a damaged one falls back to the other. */
    static final int KEPT = 2;

    private final Folder folder;
    private final List<Kept> newestFirst = new ArrayList<>();
    private volatile List<SnapshotHead> heads = List.of();

    KeptSnapshots(Folder folder) {
        this.folder = folder;
    }

    /** A file, and how many read it. */
    private static final class Kept {
        private final SnapshotHead head;
        private final Path file;
        private int readers;
        private boolean isNeeded = true;

        private Kept(SnapshotHead head, Path file) {
            this.head = head;
            this.file = file;
        }
    }

    List<SnapshotHead> heads() {
        return heads;
    }

    /** Of two with the same index the one that was added later counts as the newer. */
    synchronized void add(SnapshotHead head, Path file) {
        newestFirst.removeIf(kept -> kept.head.isSame(head));
        int place = 0;
        while (place < newestFirst.size() && newestFirst.get(place).head.index() > head.index()) {
            place++;
        }
        newestFirst.add(place, new Kept(head, file));
        while (newestFirst.size() > KEPT) {
            Kept old = newestFirst.removeLast();
            old.isNeeded = false;
            deleteUnlessRead(old);
        }
        publish();
        folder.journal().onNewestSnapshot(newestFirst.getFirst().file.toFile().length());
    }

    private void publish() {
        heads = newestFirst.stream().map(kept -> kept.head).toList();
    }

    private void deleteUnlessRead(Kept old) {
        if (!old.isNeeded && old.readers == 0) {
            folder.delete(old.file);
        }
    }

    /** Opens a file, which stays until it is closed. */
    synchronized SnapshotInUse open(SnapshotHead head) throws IOException {
        Kept kept = find(head);
        SnapshotInUse opened = new SnapshotInUse(kept.file, () -> release(kept));
        kept.readers++;
        return opened;
    }

    private synchronized void release(Kept kept) {
        kept.readers--;
        deleteUnlessRead(kept);
    }

    /** Takes a snapshot off the list in any case, and gives its file another name. Who reads it goes on. */
    synchronized void setAside(SnapshotHead head, String ending) throws IOException {
        Kept kept = find(head);
        newestFirst.remove(kept);
        publish();
        folder.setAside(kept.file, ending);
    }

    /** Takes a snapshot off the list. Its file goes with its last reader. */
    synchronized void delete(SnapshotHead head) throws IOException {
        Kept kept = find(head);
        newestFirst.remove(kept);
        publish();
        kept.isNeeded = false;
        deleteUnlessRead(kept);
    }

    synchronized boolean lacksAFile() {
        return newestFirst.stream().anyMatch(kept -> Files.notExists(kept.file));
    }

    /** Null if it is not kept any more. */
    synchronized @Nullable Path fileOf(SnapshotHead head) {
        for (Kept kept : newestFirst) {
            if (kept.head.isSame(head)) {
                return kept.file;
            }
        }
        return null;
    }

    private Kept find(SnapshotHead head) throws IOException {
        for (Kept kept : newestFirst) {
            if (kept.head.isSame(head)) {
                return kept;
            }
        }
        throw new IOException("the snapshot " + folder.file(SnapshotName.of(head) + SnapshotName.WHOLE)
                + " is gone: take a newer one");
    }
}
