package io.balsa.internal.wire;

import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * The limits that follow the block of a {@code VoteReply} or {@code AppendReply} (Rule 88). They need no wire version: earlier releases
 * neither send nor read bytes after the block.
 */
public final class ReportedLimits {
    /** Without the longest entry, which is rarely sent. */
    public static final int LENGTH = 2 * Integer.BYTES;

    /** The sender reports no limit. */
    public static final int NONE = Integer.MAX_VALUE;

    private ReportedLimits() {}

    /** Returns the end of the frame. */
    static int put(
            MutableDirectBuffer frame, int blockEnd, int maxCommandLength, int electionTimeoutMs, int maxEntryLength) {
        frame.putInt(blockEnd, maxCommandLength, ByteOrder.LITTLE_ENDIAN);
        frame.putInt(blockEnd + Integer.BYTES, electionTimeoutMs, ByteOrder.LITTLE_ENDIAN);
        if (maxEntryLength == NONE) {
            return blockEnd + LENGTH;
        }
        frame.putInt(blockEnd + LENGTH, maxEntryLength, ByteOrder.LITTLE_ENDIAN);
        return blockEnd + LENGTH + Integer.BYTES;
    }

    /** The sender's {@code balsa.limits.max-command-length}. */
    public static int maxCommandLength(DirectBuffer frame, int blockEnd, int frameEnd) {
        return get(frame, blockEnd, frameEnd);
    }

    /** The sender's {@code balsa.raft.election-timeout}; see {@link ReportedTimeout}. */
    public static int electionTimeoutMs(DirectBuffer frame, int blockEnd, int frameEnd) {
        return get(frame, blockEnd + Integer.BYTES, frameEnd);
    }

    /** The longest entry that the sender stores, while it waits at a longer one. */
    public static int maxEntryLength(DirectBuffer frame, int blockEnd, int frameEnd) {
        return get(frame, blockEnd + LENGTH, frameEnd);
    }

    private static int get(DirectBuffer frame, int at, int frameEnd) {
        int limit = at + Integer.BYTES <= frameEnd ? frame.getInt(at, ByteOrder.LITTLE_ENDIAN) : 0;
        return limit > 0 ? limit : NONE;
    }
}
