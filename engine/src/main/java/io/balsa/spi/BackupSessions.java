package io.balsa.spi;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * The marks at the start of a snapshot's sessions. A restored cluster continues no session of its backup, but a state machine that saw
 * them open must see them end (Rule 44). Earlier releases refuse each mark, as the messages of a session that does not exist.
 *
 * @hidden Internal, not part of the API.
 */
public final class BackupSessions {
    public static final int MARK_LENGTH = 2 * Long.BYTES;

    /** The state machine was told of these sessions. */
    public static final long EVENTS = -3;

    /** Sessions with the mark {@link #EVENTS} follow, which the next entry evicts. */
    public static final long EVICTED = -4;

    /** The state of the feed follows, with its length as an {@code int} before it, and then the sessions. */
    public static final long FEED = -12;

    /** As {@link #FEED}, and each cursor names its owner. */
    public static final long FEED_WITH_OWNERS = -13;

    private BackupSessions() {}

    public static void mark(ByteBuffer into, long mark) {
        into.putLong(0).putLong(mark);
    }

    public static boolean hasMark(byte[] sessions, long mark) {
        ByteBuffer bytes = ByteBuffer.wrap(sessions).order(ByteOrder.LITTLE_ENDIAN);
        return sessions.length >= MARK_LENGTH && bytes.getLong() == 0 && bytes.getLong() == mark;
    }

    public static byte[] withoutMark(byte[] sessions) {
        return Arrays.copyOfRange(sessions, MARK_LENGTH, sessions.length);
    }

    /** What a restored cluster keeps of the sessions in a backup; empty for nothing. */
    public static byte[] afterRestore(byte[] sessions) {
        if (hasMark(sessions, FEED) || hasMark(sessions, FEED_WITH_OWNERS)) {
            int length =
                    ByteBuffer.wrap(sessions).order(ByteOrder.LITTLE_ENDIAN).getInt(MARK_LENGTH);
            return afterRestore(Arrays.copyOfRange(sessions, MARK_LENGTH + Integer.BYTES + length, sessions.length));
        }
        if (!hasMark(sessions, EVENTS)) {
            return hasMark(sessions, EVICTED) ? sessions : new byte[0];
        }
        ByteBuffer bytes = ByteBuffer.allocate(MARK_LENGTH + sessions.length).order(ByteOrder.LITTLE_ENDIAN);
        mark(bytes, EVICTED);
        return bytes.put(sessions).array();
    }
}
