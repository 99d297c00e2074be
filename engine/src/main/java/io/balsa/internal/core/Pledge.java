package io.balsa.internal.core;

import io.balsa.config.RaftConfig;
import io.balsa.internal.membership.Notes;
import io.balsa.spi.Journal;
import java.util.Map;
import java.util.TreeMap;

/**
 * The voter's side of a {@link Lease} (dissertation §6.4.1): a node that answers its leader gives no vote for an election timeout, not even to
 * itself, unless that leader hands over. Entering a later term does not end that, and neither does a restart: a note beside the log says how
 * long an earlier life may have promised it for. Where there is none, a node that starts may vote at once.
 */
final class Pledge {
    static final String NOTE = "pledge";
    private static final String LENGTH = "withheld-ns";

    private final Journal journal;
    /** 0: this node promises nothing. */
    private final long lengthNs;

    private long notedNs;
    private boolean isNoting;
    private boolean isGiven;
    /** Counts from the next turn on; 0 for nothing. */
    private long owedNs;

    private boolean isRunning;
    private long untilNs;
    private boolean isBegun;
    private long earlierUntilNs;

    private Pledge(Journal journal, long lengthNs, long earlierNs) {
        this.journal = journal;
        this.lengthNs = lengthNs;
        this.notedNs = earlierNs;
        this.owedNs = earlierNs;
    }

    /** A journal that keeps no notes could not tell the next life, so its node promises nothing. */
    static Pledge of(Journal journal, RaftConfig config) {
        byte[] note = journal.note(NOTE);
        if (note == null) {
            return new Pledge(journal, 0, 0);
        }
        long earlierNs =
                note.length == 0 ? 0 : Long.parseLong(Notes.read(NOTE, note).getOrDefault(LENGTH, "0"));
        return new Pledge(journal, config.leaseClockDriftNs() > 0 ? config.electionTimeoutNs() : 0, earlierNs);
    }

    /**
     * A turn begins. What was promised in the turn before counts from now: that turn may have lasted long after it read the clock, and the
     * leader counts from when it asked.
     */
    void onTurn(long nowNs) {
        if (owedNs != 0) {
            if (!isRunning || nowNs + owedNs - untilNs > 0) {
                untilNs = nowNs + owedNs;
            }
            isRunning = true;
            owedNs = 0;
        } else if (isRunning && nowNs - untilNs >= 0) {
            isRunning = false;
        }
        if (notedNs > lengthNs) {
            forgetEarlierLives(nowNs);
        }
    }

    /** Once their promise is over, the next life need not keep it. */
    private void forgetEarlierLives(long nowNs) {
        if (!isBegun) {
            isBegun = true;
            earlierUntilNs = untilNs;
        } else if (nowNs - earlierUntilNs >= 0) {
            notedNs = lengthNs;
            note();
        }
    }

    private void note() {
        Map<String, String> lines = new TreeMap<>();
        lines.put(LENGTH, Long.toString(lengthNs));
        journal.keepNote(NOTE, Notes.write(lines));
    }

    /** The leader is heard, and will be answered. */
    void give() {
        if (lengthNs == 0) {
            return;
        }
        if (notedNs < lengthNs) {
            if (!isNoting) {
                isNoting = true;
                note();
            }
            if (!journal.hasKeptNotes()) {
                return;
            }
            notedNs = lengthNs;
        }
        isGiven = true;
        owedNs = Math.max(owedNs, lengthNs);
    }

    /** What the leader is told: for so long after its append this node gives no vote; 0 when that is not promised. */
    long givenNs() {
        return isGiven ? lengthNs : 0;
    }

    /** Whether this node has to keep its vote to itself now. */
    boolean binds() {
        return isRunning || owedNs != 0;
    }
}
