package io.balsa.journal;

import io.balsa.spi.LogEnd;
import io.balsa.spi.Plausible;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The second copy of term and vote, kept outside the segments.
 *
 * @param incarnation that wrote it; a copy from before the last start is stale, because earlier releases and offline tools keep none
 * @param boot        {@link RecordStore#bootId} with durability page-cache; {@link #SYNCED} with fsync
 * @param salt        of the directory, whose only SEGMENT record may be the damaged one
 * @param closedAt    the end of the log after a clean shutdown; otherwise null
 */
record VoteCopy(
        long incarnation,
        long term,
        int votedFor,
        long boot,
        Salt salt,
        @Nullable LogEnd closedAt) {
    static final long SYNCED = -1;

    private static final int CHECKED_LENGTH = RecordStore.VOTE_COPY_LENGTH - Integer.BYTES;
    private static final long OPEN = -1;

    /** Null if there is none, or it is damaged. */
    static @Nullable VoteCopy parse(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        if (bytes.length != RecordStore.VOTE_COPY_LENGTH || in.getInt(CHECKED_LENGTH) != checksum(bytes)) {
            return null;
        }
        LogEnd end = new LogEnd(in.getLong(), in.getLong());
        long incarnation = in.getLong();
        long term = in.getLong();
        long boot = in.getLong();
        Salt salt = new Salt(in.getLong());
        return new VoteCopy(incarnation, term, in.getInt(), boot, salt, end.index() == OPEN ? null : end);
    }

    byte[] bytes() {
        ByteBuffer out = ByteBuffer.allocate(RecordStore.VOTE_COPY_LENGTH).order(ByteOrder.LITTLE_ENDIAN);
        LogEnd end = closedAt == null ? new LogEnd(0, OPEN) : closedAt;
        out.putLong(end.term()).putLong(end.index());
        out.putLong(incarnation)
                .putLong(term)
                .putLong(boot)
                .putLong(salt.bits())
                .putInt(votedFor);
        return out.putInt(CHECKED_LENGTH, checksum(out.array())).array();
    }

    private static int checksum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, CHECKED_LENGTH);
        return (int) crc.getValue();
    }

    VoteCopy with(LogState state, @Nullable LogEnd end) {
        return new VoteCopy(incarnation, state.term(), state.votedFor(), boot, salt, end);
    }

    /**
     * Whether this holds a promise that the replayed log lacks. Its age does not matter: neither an earlier release nor an offline command
     * lowers the term, and a vote that they stored in the same term stands. A term that replay would forget is no promise.
     */
    boolean isLaterThan(LogState state) {
        if (votedFor == 0) {
            return term > state.term() && Plausible.isTerm(term, state.term());
        }
        return term > state.term() || term == state.term() && state.votedFor() == 0;
    }

    /** False if the page cache may have been lost, and with it later votes and acknowledged entries. */
    boolean isComplete(long presentBoot) {
        return boot == SYNCED || closedAt != null || boot != 0 && boot == presentBoot;
    }
}
