package io.balsa.internal.wire;

import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * The limits and the cost that follow the block of a {@code VoteReply} or {@code AppendReply} (Rule 88). They need no wire version: earlier releases
 * neither send nor read bytes after the block.
 */
public final class ReportedLimits {
    public static final int LENGTH = 4 * Integer.BYTES;

    /** The sender reports no limit. */
    public static final int NONE = Integer.MAX_VALUE;

    private ReportedLimits() {}

    static void put(
            MutableDirectBuffer frame, int blockEnd, int maxCommandLength, int electionTimeoutMs, int maxEntryLength) {
        frame.putInt(blockEnd, maxCommandLength, ByteOrder.LITTLE_ENDIAN);
        frame.putInt(blockEnd + Integer.BYTES, electionTimeoutMs, ByteOrder.LITTLE_ENDIAN);
        frame.putInt(blockEnd + 2 * Integer.BYTES, maxEntryLength, ByteOrder.LITTLE_ENDIAN);
    }

    static void putCommandCost(MutableDirectBuffer frame, int blockEnd, int commandCostNs) {
        frame.putInt(blockEnd + 3 * Integer.BYTES, commandCostNs, ByteOrder.LITTLE_ENDIAN);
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
        return get(frame, blockEnd + 2 * Integer.BYTES, frameEnd);
    }

    /** How long the sender takes to apply a command (Rule 89); 0 if it does not say. */
    public static int commandCostNs(DirectBuffer frame, int blockEnd, int frameEnd) {
        int costNs = get(frame, blockEnd + 3 * Integer.BYTES, frameEnd);
        return costNs == NONE ? 0 : costNs;
    }

    private static int get(DirectBuffer frame, int at, int frameEnd) {
        int limit = at + Integer.BYTES <= frameEnd ? frame.getInt(at, ByteOrder.LITTLE_ENDIAN) : 0;
        return limit > 0 ? limit : NONE;
    }
}
