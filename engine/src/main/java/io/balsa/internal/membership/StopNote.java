package io.balsa.internal.membership;

import io.balsa.spi.Journal;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a member of a replaced history stopped across restarts, until an operator resumes it (Rule 84).
 *
 * @param reason what the node reports; empty if it may run
 * @param name   of the recovery that has stopped it, or that it ignores if it may run; 0 for none
 */
public record StopNote(String reason, long name) {
    /** Name of the note beside the log. */
    public static final String NOTE = "stopped";

    public static final StopNote NONE = new StopNote("", 0);

    private static final String REASON = "reason";
    private static final String RECOVERY = "recovery";

    /** {@link #NONE} where there is no note. */
    public static StopNote of(byte @Nullable [] note) {
        if (note == null || note.length == 0) {
            return NONE;
        }
        Map<String, String> lines = Notes.read(NOTE, note);
        return new StopNote(lines.getOrDefault(REASON, ""), Long.parseLong(lines.getOrDefault(RECOVERY, "0"), 16));
    }

    public boolean isStopped() {
        return !reason.isEmpty();
    }

    /** Whether an operator has chosen this node's history over that one, or over one of its ancestors. */
    public boolean ignores(Timeline other) {
        return other.forks().stream().anyMatch(fork -> fork.name() == name);
    }

    /** @param ignoresRecovery whether the recovery that has stopped the node cannot do so again */
    public StopNote resumed(boolean ignoresRecovery) {
        return ignoresRecovery ? new StopNote("", name) : NONE;
    }

    /** Returns before the note is durable. */
    public void keepIn(Journal journal) {
        byte[] note = journal.note(NOTE);
        if (note != null && !equals(of(note))) {
            journal.keepNote(
                    NOTE, Notes.write(new TreeMap<>(Map.of(REASON, reason, RECOVERY, Long.toHexString(name)))));
        }
    }
}
