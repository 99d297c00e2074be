package io.balsa.internal.stored;

import static io.balsa.internal.stored.SnapshotSections.EVICTED;
import static io.balsa.internal.stored.SnapshotSections.MARK_LENGTH;
import static io.balsa.internal.stored.SnapshotSections.RULES;

import java.io.IOException;
import java.io.InputStream;

/** The marks directly before the sessions of a snapshot. They say which rules the sessions follow, and so which fields each has. */
public final class SessionMarks {
    private SessionMarks() {}

    /** Precedes the sessions of a backup, which the next entry evicts. */
    public static byte[] evicted() {
        return SnapshotSections.mark(EVICTED);
    }

    /** Reads {@link #evicted}, if it comes next. */
    public static boolean readEvicted(InputStream sessions) throws IOException {
        boolean isEvicted = SnapshotSections.peekMark(sessions) == EVICTED;
        sessions.skipNBytes(isEvicted ? MARK_LENGTH : 0);
        return isEvicted;
    }

    /** @param level from 0 for session events, through order, strict order and managed sessions, to 4 for expiry by the leader */
    public static byte[] rules(int level) {
        return SnapshotSections.mark(RULES.get(level));
    }

    /** Reads {@link #rules}, and returns their level; -1 for sessions from before session events, which have no mark. */
    public static int readRules(InputStream sessions) throws IOException {
        int level = RULES.indexOf(SnapshotSections.peekMark(sessions));
        sessions.skipNBytes(level < 0 ? 0 : MARK_LENGTH);
        return level;
    }
}
