package io.balsa.internal.host.journal;

import io.balsa.spi.EntryFrame;
import io.balsa.spi.Journal;
import io.balsa.spi.JournalException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.agrona.DirectBuffer;

/**
 * Finds the entries that were written under a higher record limit, while it passes the log on to a replay. Compaction copies entries forward,
 * so one of these would stop the host at some later time, and perhaps all hosts together.
 */
final class LongEntries implements LogPass.Visitor {
    private record Entry(int groupId, long index, long term, int length) {}

    private final LogPass.Visitor replay;
    private final int limit;
    private final Records record = new Records();
    private final EntryFrame frame = new EntryFrame();
    private final List<Entry> found = new ArrayList<>();

    LongEntries(Journal underlying, LogPass.Visitor replay) {
        this.replay = replay;
        limit = limitOf(underlying);
    }

    /** The longest entry of a group that fits into a block. */
    static int limitOf(Journal underlying) {
        return underlying.maxEntryLength() - EntryFrame.HEADER_LENGTH - Records.HEADER_LENGTH;
    }

    @Override
    public void onLost(long firstBlock, long lastBlock) {
        replay.onLost(firstBlock, lastBlock);
    }

    @Override
    public void onBlocks(DirectBuffer frames, int offset, int length) {
        replay.onBlocks(frames, offset, length);
        if (length > limit) {
            record.wrap(frames, offset, length);
            while (record.next()) {
                if (record.type() == Records.ENTRIES || record.type() == Records.COPY) {
                    findInRecord();
                }
            }
        }
    }

    private void findInRecord() {
        int end = record.bodyOffset() + record.bodyLength();
        for (int at = record.bodyOffset(); end - at > limit; at += frame.frameLength()) {
            if (frame.wrap(record.buffer(), at).frameLength() > limit) {
                found.add(new Entry(record.groupId(), frame.index(), frame.term(), frame.frameLength()));
            }
        }
    }

    /** @throws JournalException if a group's log still has such an entry */
    void requireNoneIn(Map<Integer, GroupState> groups) {
        for (Entry entry : found) {
            GroupState group = groups.get(entry.groupId());
            if (group != null && group.holds(entry.index(), entry.term())) {
                throw new JournalException(
                        "entry " + entry.index() + " of group " + entry.groupId() + " has " + entry.length()
                                + " bytes, and does not fit into a record; raise balsa.journal.max-record-length by at"
                                + " least "
                                + (entry.length() - limit)
                                + " bytes until that group's log is compacted (see docs/configuration.md)");
            }
        }
    }
}
