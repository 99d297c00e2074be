package io.balsa.internal.host.journal;

import io.balsa.spi.LogEnd;
import java.nio.ByteOrder;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * Ends each round with a record of where recently changed logs end (Rule 65). A lost block does not say whose entries it held, so without
 * such a record after it, every group that has not written since would have an unknown end.
 *
 * <p>The record covers the round before. As often as a small share of the written bytes pays for it, it covers all rounds since the last
 * {@link SecondCopy}. It leaves out the groups of its own round, whose records state their ends.
 */
final class LogEnds {
    private static final int TERM_OFFSET = Integer.BYTES;
    private static final int INDEX_OFFSET = TERM_OFFSET + Long.BYTES;
    private static final int END_LENGTH = INDEX_OFFSET + Long.BYTES;
    /** Bytes of log for each byte of the longer records. */
    private static final int COST_FACTOR = 32;

    private final BlockWriter writer;
    private final LogSize size;
    private final ExpandableArrayBuffer body = new ExpandableArrayBuffer();
    private final GroupSet sinceCopy = new GroupSet(GroupSet.Kind.LOG_SINCE_COPY);
    private GroupSet round = new GroupSet(GroupSet.Kind.EVEN_ROUND);
    private GroupSet roundBefore = new GroupSet(GroupSet.Kind.ODD_ROUND);
    // The first block that each set covers.
    private long sinceCopyStart;
    private long roundStart;
    private long roundBeforeStart;
    private long longRecordAtBytes;

    interface Sink {
        void accept(int groupId, LogEnd end);
    }

    LogEnds(BlockWriter writer, LogSize size) {
        this.writer = writer;
        this.size = size;
        roundStart = writer.lastBlock() + 1;
        roundBeforeStart = roundStart;
        sinceCopyStart = roundStart;
    }

    static void read(Records record, Sink sink) {
        DirectBuffer ends = record.buffer();
        for (int at = record.bodyOffset(); at < record.bodyOffset() + record.bodyLength(); at += END_LENGTH) {
            long term = ends.getLong(at + TERM_OFFSET, ByteOrder.LITTLE_ENDIAN);
            long index = ends.getLong(at + INDEX_OFFSET, ByteOrder.LITTLE_ENDIAN);
            sink.accept(ends.getInt(at, ByteOrder.LITTLE_ENDIAN), new LogEnd(term, index));
        }
    }

    void onLogChanged(GroupJournal group) {
        round.add(group);
        sinceCopy.add(group);
    }

    boolean hasChangedSinceCopy() {
        return !sinceCopy.list().isEmpty();
    }

    /** The second copy has all ends as of the round that has just ended. */
    void onCaptured() {
        sinceCopy.clear();
        sinceCopyStart = roundStart;
    }

    /** Adds the record, unless the round has written nothing. */
    void endRound() {
        if (writer.lastBlock() < roundStart) {
            return;
        }
        long cost = (long) (sinceCopy.list().size() - round.list().size()) * END_LENGTH * COST_FACTOR;
        if (sinceCopyStart < roundBeforeStart && size.totalBytes() - longRecordAtBytes >= cost) {
            longRecordAtBytes = size.totalBytes();
            write(sinceCopy.list(), sinceCopyStart);
        } else {
            write(roundBefore.list(), roundBeforeStart);
        }
        GroupSet next = roundBefore;
        next.clear();
        roundBefore = round;
        roundBeforeStart = roundStart;
        round = next;
        roundStart = writer.lastBlock() + 1;
    }

    private void write(List<GroupJournal> groups, long fromBlock) {
        int length = 0;
        for (int i = 0; i < groups.size(); i++) {
            if (length + END_LENGTH > writer.maxBodyLength()) {
                addRecord(0, length);
                length = 0;
            }
            if (!round.contains(groups.get(i))) {
                put(groups.get(i), length);
                length += END_LENGTH;
            }
        }
        addRecord(fromBlock, length);
    }

    private void put(GroupJournal group, int at) {
        GroupState state = group.state();
        // Without a floor, nothing is allocated.
        LogEnd end = state.floor() == null ? null : state.promisedEnd();
        body.putInt(at, group.id(), ByteOrder.LITTLE_ENDIAN);
        body.putLong(at + TERM_OFFSET, end == null ? state.lastTerm() : end.term(), ByteOrder.LITTLE_ENDIAN);
        body.putLong(
                at + INDEX_OFFSET, end == null ? state.extents().lastIndex() : end.index(), ByteOrder.LITTLE_ENDIAN);
    }

    private void addRecord(long fromBlock, int length) {
        writer.add(Records.ENDS, 0, fromBlock, roundStart, length);
        writer.putBody(0, body, 0, length);
    }
}
