package io.balsa.internal.wire;

import io.balsa.codec.ReportedLimitsDecoder;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** Writes and reads the template {@code ReportedLimits}, which follows the block of a reply. It is static, because a host has very many loops. */
public final class ReportedLimits {
    /** The sender reports no limit. */
    public static final int NONE = Integer.MAX_VALUE;

    private static final int COMMAND_LENGTH = ReportedLimitsDecoder.maxCommandLengthEncodingOffset();
    private static final int ELECTION_TIMEOUT = ReportedLimitsDecoder.electionTimeoutMsEncodingOffset();
    private static final int ENTRY_LENGTH = ReportedLimitsDecoder.maxEntryLengthEncodingOffset();
    private static final int COMMAND_COST = ReportedLimitsDecoder.commandCostNsEncodingOffset();

    private ReportedLimits() {}

    static void put(
            MutableDirectBuffer frame, int blockEnd, int maxCommandLength, int electionTimeoutMs, int maxEntryLength) {
        frame.putInt(blockEnd + COMMAND_LENGTH, maxCommandLength, ByteOrder.LITTLE_ENDIAN);
        frame.putInt(blockEnd + ELECTION_TIMEOUT, electionTimeoutMs, ByteOrder.LITTLE_ENDIAN);
        frame.putInt(blockEnd + ENTRY_LENGTH, maxEntryLength, ByteOrder.LITTLE_ENDIAN);
    }

    static void putCommandCost(MutableDirectBuffer frame, int blockEnd, int commandCostNs) {
        frame.putInt(blockEnd + COMMAND_COST, commandCostNs, ByteOrder.LITTLE_ENDIAN);
    }

    /** The sender's {@code balsa.limits.max-command-length}. */
    public static int maxCommandLength(DirectBuffer frame, int blockEnd, int frameEnd) {
        return get(frame, blockEnd + COMMAND_LENGTH, frameEnd);
    }

    /** The sender's {@code balsa.raft.election-timeout}; see {@link ReportedTimeout}. */
    public static int electionTimeoutMs(DirectBuffer frame, int blockEnd, int frameEnd) {
        return get(frame, blockEnd + ELECTION_TIMEOUT, frameEnd);
    }

    /** The longest entry that the sender stores, while it waits at a longer one. */
    public static int maxEntryLength(DirectBuffer frame, int blockEnd, int frameEnd) {
        return get(frame, blockEnd + ENTRY_LENGTH, frameEnd);
    }

    /** How long the sender takes to apply a command (Rule 89); 0 if it does not say. */
    public static int commandCostNs(DirectBuffer frame, int blockEnd, int frameEnd) {
        int costNs = get(frame, blockEnd + COMMAND_COST, frameEnd);
        return costNs == NONE ? 0 : costNs;
    }

    private static int get(DirectBuffer frame, int at, int frameEnd) {
        int limit = at + Integer.BYTES <= frameEnd ? frame.getInt(at, ByteOrder.LITTLE_ENDIAN) : 0;
        return limit > 0 ? limit : NONE;
    }
}
