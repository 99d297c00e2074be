package io.balsa.journal.snapshot;

import io.balsa.spi.SnapshotHead;
import java.nio.file.Path;
import java.util.Locale;

/** What the files in the folder of snapshots are called: index, term and id of the snapshot, and an ending that says what the file is. */
final class SnapshotName {
    /** A whole snapshot. */
    static final String WHOLE = ".snapshot";

    /** One that this node writes. */
    static final String WRITTEN = ".writing";

    /** One that comes from another node. */
    static final String RECEIVED = ".receiving";

    /** A damaged one, kept for whoever wants to look into it. */
    static final String REJECTED = ".rejected";

    /** An intact one of a state that differed from the majority's, kept as evidence. */
    static final String DIVERGED = ".diverged";

    private SnapshotName() {}

    /** Sorts by index, as all of them do. */
    static String of(SnapshotHead head) {
        return String.format(Locale.ROOT, "%019d-%d-%016x", head.index(), head.term(), head.id());
    }

    /** Tells by the length too whether a file is the beginning of the same bytes. */
    static String received(SnapshotHead head, long length) {
        return of(head) + "-" + length + RECEIVED;
    }

    /** Index in the name of a file; beyond all where a foreign name has none. */
    static long index(Path file) {
        String name = String.valueOf(file.getFileName());
        try {
            return Long.parseLong(name.substring(0, Math.max(name.indexOf('-'), 0)));
        } catch (NumberFormatException foreign) {
            return Long.MAX_VALUE;
        }
    }

    static boolean endsWith(Path file, String ending) {
        return String.valueOf(file.getFileName()).endsWith(ending);
    }
}
