package io.balsa.internal.divergence;

import io.balsa.spi.Journal;
import io.balsa.spi.SnapshotHead;
import java.util.Map;

/**
 * Tracks which member this replica counts as in a vote (Rule 53): itself, or the author of the snapshot that its state was copied from.
 *
 * <p>The author is encoded in the snapshot's id. It therefore becomes durable together with the state, and stays with the file when an
 * operator copies it. The random id of a snapshot that a release before 0.3.0 stored decodes to a number that is no
 * member's, so such a state counts as no member until it is confirmed.
 */
final class Lineage {
    /** The source of a state that counts as no member. */
    static final int UNKNOWN = 0;

    /** Holds the ids of snapshots that were confirmed after they were written. */
    private static final String NOTE = "confirmed";

    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private final Note note;
    private final int self;
    private int source;
    private long restoredIndex;
    private long restoredId;
    private long newestId;

    Lineage(Journal journal, int self) {
        this.note = new Note(journal, NOTE);
        this.self = self;
        this.source = self;
    }

    int source() {
        return source;
    }

    boolean isIndependent() {
        return source == self;
    }

    /** The index of the snapshot that the state was last restored from; 0 for none. */
    long restoredIndex() {
        return restoredIndex;
    }

    long restoredId() {
        return restoredId;
    }

    /** False for another member's snapshot that the state was not restored from. */
    boolean mayBeOwn(SnapshotHead head) {
        return head.id() == restoredId || authorOf(head) == self || authorOf(head) == UNKNOWN;
    }

    private static int authorOf(SnapshotHead head) {
        return (int) head.id() ^ mask((int) (head.id() >>> Integer.SIZE), head.index());
    }

    void onRestored(SnapshotHead head) {
        source = authorOf(head);
        restoredIndex = head.index();
        restoredId = head.id();
        newestId = head.id();
    }

    /**
     * The id for a snapshot of the present state. An unconfirmed copy names no author: its state may have the faults of both its source and
     * itself, and those two count separately once an earlier check confirms the copy.
     */
    long newSnapshotId(long index, long random) {
        int nonce = Long.hashCode(random);
        int author = isIndependent() ? self : UNKNOWN;
        newestId = (long) nonce << Integer.SIZE | Integer.toUnsignedLong(author ^ mask(nonce, index));
        return newestId;
    }

    /** Includes the index, so that all 64 bits tell snapshots of different indexes apart. Part of the data format. */
    private static int mask(int nonce, long index) {
        return Long.hashCode((index * MULTIPLIER + nonce) * MULTIPLIER);
    }

    /** The copied state has proved equal to the other members'. If the note is lost, it is only confirmed once more. */
    void confirm() {
        source = self;
        note.write(Map.of("restored", Long.toHexString(restoredId), "newest", Long.toHexString(newestId)));
    }

    /** At the start, after the restore. */
    void readNote() {
        if (wasConfirmed()) {
            source = self;
        }
    }

    private boolean wasConfirmed() {
        Map<String, String> lines = note.read();
        return lines != null && lines.containsValue(Long.toHexString(restoredId));
    }
}
