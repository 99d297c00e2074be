package io.balsa.internal.divergence;

import io.balsa.internal.membership.Notes;
import io.balsa.spi.Backoff;
import io.balsa.spi.Journal;
import io.balsa.spi.JournalException;
import io.balsa.spi.SnapshotHead;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The steps of an outvoted replica, from the fence to its repair (Rule 49). Its snapshots may hold the wrong state, so a note keeps it
 * fenced across restarts until they are out of use.
 */
final class Fence {
    static final String NOTE = "diverged";
    private static final String FROM = "from-index";
    private static final String TO = "to-index";
    private static final int MAX_DOUBLINGS = 6;

    private enum Step {
        OPEN,
        /** The note is being written, and the state machine finishes the entry that it has begun. */
        STOPPING,
        /** A snapshot of the wrong state is being written. */
        KEEPING_EVIDENCE,
        /** The state machine has none, so only a restart replaces its state. */
        NO_SNAPSHOTS,
        /** Waits for the leader's snapshot. */
        FETCHING,
        INSTALLED,
        /** The earlier snapshots are being moved out of use. */
        SETTING_ASIDE,
        DONE
    }

    /** The indexes in which a replica diverged, both inclusive. */
    record Range(long from, long to) {}

    private final Journal journal;
    private final long backoffNs;
    private boolean keepsNotes;
    private Step step = Step.OPEN;
    private @Nullable SnapshotHead installed;
    /** Repairs in a row that did not last. */
    private int repairs;

    private long openedAtNs;
    private long closedAtNs;
    private long waitNs;

    Fence(Journal journal, long backoffNs) {
        this.journal = journal;
        this.backoffNs = backoffNs;
    }

    /** What an earlier run has noted; null if it was not fenced. A damaged note counts as a fence, because a repair is always safe. */
    @Nullable
    Range readNote(long appliedIndex) {
        byte[] note = journal.note(NOTE);
        keepsNotes = note != null;
        return note == null ? null : parseNote(note, appliedIndex);
    }

    static @Nullable Range parseNote(byte[] note, long appliedIndex) {
        if (note.length == 0) {
            return null;
        }
        try {
            Map<String, String> lines = Notes.read(NOTE, note);
            return lines.isEmpty() ? null : new Range(Long.parseLong(lines.get(FROM)), Long.parseLong(lines.get(TO)));
        } catch (JournalException | NumberFormatException damaged) {
            return new Range(1, Math.max(1, appliedIndex));
        }
    }

    void clearNote() {
        keep(Map.of());
    }

    private void keep(Map<String, String> lines) {
        if (keepsNotes) {
            journal.keepNote(NOTE, Notes.write(lines));
        }
    }

    /** Each repair costs the leader a snapshot, and lets wrong answers out until the next check. So they get rarer while they do not last. */
    void close(Range range, long nowNs) {
        long maxNs = backoffNs << MAX_DOUBLINGS;
        if (nowNs - openedAtNs > maxNs) {
            repairs = 0;
        }
        closedAtNs = nowNs;
        waitNs = repairs == 0 ? 0 : Backoff.doubled(backoffNs, repairs - 1, maxNs);
        step = Step.STOPPING;
        Map<String, String> lines = new LinkedHashMap<>();
        lines.put(FROM, Long.toString(range.from));
        lines.put(TO, Long.toString(range.to));
        keep(lines);
    }

    /** An operator has asked for this repair. */
    void skipBackoff() {
        waitNs = 0;
    }

    void open(long nowNs) {
        step = Step.OPEN;
        installed = null;
        openedAtNs = nowNs;
        repairs++;
        clearNote();
    }

    /** The state machine has the leader's snapshot, whether that was asked for or this log had fallen behind. */
    void onInstalled(SnapshotHead head) {
        installed = head;
        step = Step.INSTALLED;
    }

    /** The last run may have stored a fetched snapshot. The evidence is set aside now, or the next one would push it out of the store. */
    void resumeInstall(Snapshots snapshots) {
        SnapshotHead restored = snapshots.newest();
        if (restored != null) {
            onInstalled(restored);
        }
    }

    /** The installed snapshot is not known to follow the newest decision. */
    void fetchAgain() {
        step = Step.FETCHING;
    }

    /** Whether the evidence is kept, and the state may be replaced. */
    boolean awaitsState() {
        return step == Step.FETCHING;
    }

    /** Whether the leader is to be asked for its state. */
    boolean asksForState(long nowNs) {
        return step == Step.FETCHING && (waitNs == 0 || nowNs - closedAtNs >= waitNs);
    }

    /** Whether the fence may be lifted without a repair: the evidence is kept if it can be, and no other state has arrived. */
    boolean mayResume() {
        return step == Step.FETCHING || step == Step.NO_SNAPSHOTS;
    }

    /**
     * Once a turn while it is closed.
     *
     * @param needsEvidence whether the state may be the right one, and so is not replaced before it is saved
     * @return whether the repair is complete
     */
    boolean poll(@Nullable Snapshots snapshots, boolean isBetweenEntries, boolean needsEvidence) {
        SnapshotHead head = installed;
        if (snapshots == null || !snapshots.isSupported()) {
            step = Step.NO_SNAPSHOTS;
        } else if (step == Step.STOPPING && isBetweenEntries && journal.hasKeptNotes()) {
            step = Step.KEEPING_EVIDENCE;
            snapshots.want();
        } else if (step == Step.KEEPING_EVIDENCE) {
            keepEvidence(snapshots, needsEvidence);
        } else if (step == Step.INSTALLED && head != null && !snapshots.isTaking()) {
            step = Step.SETTING_ASIDE;
            snapshots.setAsideBefore(head, () -> step = Step.DONE);
        }
        return step == Step.DONE;
    }

    /** An outvoted state is not worth a snapshot that would prevent a rollback. */
    private void keepEvidence(Snapshots snapshots, boolean needsEvidence) {
        if (needsEvidence && snapshots.awaitsRetry() && snapshots.areDeferred()) {
            snapshots.save();
        } else if (!snapshots.isTaking() && !(needsEvidence && snapshots.awaitsRetry())) {
            step = Step.FETCHING;
        }
    }
}
