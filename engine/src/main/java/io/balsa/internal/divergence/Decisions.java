package io.balsa.internal.divergence;

import io.balsa.internal.wire.Decision;
import io.balsa.spi.Journal;
import io.balsa.spi.SnapshotHead;
import java.util.Map;

/**
 * Tracks which decision of an operator this replica's state follows (Rule 70). A state follows a decision if it is the chosen member's, or
 * was restored from a snapshot that follows it. A replica that knows of a later decision is <em>overruled</em>.
 *
 * <p>The note is written only after the snapshot that it describes. If it is lost, the replica fetches the chosen state once more.
 */
final class Decisions {
    private static final String NOTE = "decided";
    private static final String FOLLOWED = "followed";
    private static final String NEWEST = "newest";
    private static final String ID = "-id";
    private static final String MEMBER = "-member";
    private static final String FROM = "from-index";

    private final Journal journal;
    private final Note note;
    private Decision followed = Decision.NONE;
    private Decision newest = Decision.NONE;
    /** Of the snapshot that was last fetched. */
    private Decision fetched = Decision.NONE;
    /** This replica's snapshots follow the decision from this index on. A replay from an earlier one may give another state. */
    private long fromIndex;

    private boolean isStoring;

    Decisions(Journal journal) {
        this.journal = journal;
        this.note = new Note(journal, NOTE);
    }

    /** At the start. {@code restoredIndex} is 0 if no snapshot was restored. */
    void readNote(long restoredIndex) {
        Map<String, String> lines = note.read();
        if (lines == null || lines.isEmpty()) {
            return;
        }
        try {
            fromIndex = Long.parseLong(lines.get(FROM));
            newest = parse(lines, NEWEST);
            followed = parse(lines, FOLLOWED);
        } catch (NumberFormatException damaged) {
            followed = Decision.NONE;
        }
        if (restoredIndex < fromIndex) {
            // No member may have the chosen state any more. One that does will say so.
            newest = isOverruled() ? newest : Decision.NONE;
            follow(Decision.NONE, 0);
        }
    }

    private static Decision parse(Map<String, String> lines, String name) {
        return new Decision(Long.parseLong(lines.get(name + ID)), Integer.parseInt(lines.get(name + MEMBER)));
    }

    Decision followed() {
        return followed;
    }

    Decision newest() {
        return newest;
    }

    long fromIndex() {
        return fromIndex;
    }

    Decision of(SnapshotHead own) {
        return own.index() >= fromIndex ? followed : Decision.NONE;
    }

    boolean isOverruled() {
        return newest.isAfter(followed);
    }

    /** Returns whether it is later than all that were known. */
    boolean learn(Decision decision) {
        if (!decision.isAfter(newest)) {
            return false;
        }
        newest = decision;
        write();
        return true;
    }

    /** This replica is chosen, and has a durable snapshot of its state at that index. */
    void make(Decision decision, long snapshotIndex) {
        follow(decision, snapshotIndex);
        isStoring = true;
    }

    /** Whether a decision for this replica is not durable yet. No member may hear of it until it is. */
    boolean isStoring() {
        return isStoring;
    }

    /** Returns true once, when that decision has become durable. */
    boolean pollStored() {
        boolean isStored = isStoring && journal.hasKeptNotes();
        isStoring &= !isStored;
        return isStored;
    }

    void onFetching(Decision ofSnapshot) {
        fetched = ofSnapshot;
    }

    Decision fetched() {
        return fetched;
    }

    /** The fetched snapshot is installed at that index, and no snapshot of an overruled state is in use any more. */
    void onInstalled(long index) {
        if (fetched.isAfter(followed) || followed.isAfter(fetched)) {
            follow(fetched, index);
        }
    }

    private void follow(Decision decision, long index) {
        followed = decision;
        fromIndex = index;
        newest = decision.isAfter(newest) ? decision : newest;
        write();
    }

    private void write() {
        note.write(Map.of(
                FOLLOWED + ID,
                Long.toString(followed.id()),
                FOLLOWED + MEMBER,
                Integer.toString(followed.member()),
                NEWEST + ID,
                Long.toString(newest.id()),
                NEWEST + MEMBER,
                Integer.toString(newest.member()),
                FROM,
                Long.toString(fromIndex)));
    }
}
