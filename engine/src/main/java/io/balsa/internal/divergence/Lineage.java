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
 *
 * <p>An unconfirmed copy names no author. Its ids hold its {@linkplain #origin origin} instead, as a negative number that only it can decode.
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
    private int origin;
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

    /**
     * The only member besides this replica whose fault the restored state may have: itself if there is none, and no member's id if it is unknown.
     * Unlike the source, it survives a restart from a snapshot of an unconfirmed copy.
     */
    int origin() {
        return isIndependent() ? self : origin;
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
        return head.id() == restoredId || authorOf(head) == self || authorOf(head) <= UNKNOWN;
    }

    private static int authorOf(SnapshotHead head) {
        return (int) head.id() ^ mask((int) (head.id() >>> Integer.SIZE), head.index());
    }

    void onRestored(SnapshotHead head) {
        int author = authorOf(head);
        source = Math.max(author, UNKNOWN);
        origin = author < UNKNOWN ? author ^ originKey(head.index()) : author;
        restoredIndex = head.index();
        restoredId = head.id();
        newestId = head.id();
    }

    /**
     * The id for a snapshot of the present state. An unconfirmed copy names no author: its state may have the faults of both its source and
     * itself, and those two count separately once an earlier check confirms the copy.
     *
     * @param presentOrigin the {@link #origin}, or this replica if a witness has had its state since the restore
     */
    long newSnapshotId(long index, long random, int presentOrigin) {
        int nonce = Long.hashCode(random);
        int author = isIndependent() ? self : presentOrigin ^ originKey(index);
        newestId = (long) nonce << Integer.SIZE | Integer.toUnsignedLong(author ^ mask(nonce, index));
        return newestId;
    }

    /** Negative, and another for each member. One that installs the snapshot decodes no member's id, because it may inherit the faults of two. */
    private int originKey(long index) {
        return mask(self, index) | Integer.MIN_VALUE;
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
