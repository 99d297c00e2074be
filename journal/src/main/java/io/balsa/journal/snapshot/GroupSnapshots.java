package io.balsa.journal.snapshot;

import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The snapshots that one group keeps: the two newest of those in its own files and in its bundle. Any thread; changed under the bundle's lock. */
public final class GroupSnapshots {
    final int id;
    final SnapshotStore files;

    /** Durable, and newest first. The group's own files may have superseded them. */
    volatile List<SmallSnapshot> bundled = List.of();

    volatile boolean isDeleted;
    private volatile @Nullable Listing listing;

    private record Listing(List<SnapshotHead> own, List<SmallSnapshot> bundled, List<SnapshotHead> kept) {}

    GroupSnapshots(int id, SnapshotStore files) {
        this.id = id;
        this.files = files;
    }

    /** Of two with the same index, the group's own file is the later one. @return highest index first */
    public static List<SnapshotHead> merge(List<SnapshotHead> own, List<SmallSnapshot> bundled) {
        List<SnapshotHead> all = new ArrayList<>(own);
        for (SmallSnapshot snapshot : bundled) {
            if (!isAmong(own, snapshot.head())) {
                all.add(snapshot.head());
            }
        }
        all.sort(Comparator.comparingLong(SnapshotHead::index).reversed());
        return List.copyOf(all.subList(0, Math.min(all.size(), KeptSnapshots.KEPT)));
    }

    static boolean isAmong(List<SnapshotHead> heads, SnapshotHead head) {
        return heads.stream().anyMatch(head::isSame);
    }

    /** Null if none of them has that head. */
    static @Nullable SmallSnapshot find(List<SmallSnapshot> snapshots, SnapshotHead head) {
        return snapshots.stream()
                .filter(snapshot -> snapshot.head().isSame(head))
                .findFirst()
                .orElse(null);
    }

    /** Every turn asks for this, so it allocates only after a change. */
    @SuppressWarnings("ReferenceEquality")
    List<SnapshotHead> list() {
        List<SnapshotHead> own = files.list();
        List<SmallSnapshot> small = bundled;
        if (small.isEmpty()) {
            return own;
        }
        Listing last = listing;
        if (last == null || last.own != own || last.bundled != small) {
            last = new Listing(own, small, merge(own, small));
            listing = last;
        }
        return last.kept;
    }

    /** Those of some snapshots, newest first, that the group would keep if its bundle had them. */
    List<SmallSnapshot> keptOf(List<SmallSnapshot> snapshots) {
        List<SnapshotHead> kept = merge(files.list(), snapshots);
        return snapshots.stream()
                .filter(snapshot -> isAmong(kept, snapshot.head()))
                .toList();
    }

    /** Deletes the files that bundled snapshots have superseded. */
    void deleteSuperseded() throws IOException {
        List<SnapshotHead> own = files.list();
        List<SnapshotHead> kept = merge(own, bundled);
        for (SnapshotHead head : own) {
            if (!isAmong(kept, head)) {
                try {
                    files.delete(head);
                } catch (IOException failure) {
                    // A snapshot that was received meanwhile may have displaced it.
                    if (isAmong(files.list(), head)) {
                        throw failure;
                    }
                }
            }
        }
    }
}
