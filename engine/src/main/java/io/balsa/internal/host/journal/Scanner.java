package io.balsa.internal.host.journal;

import io.balsa.spi.EntryFrame;
import io.balsa.spi.Journal;
import io.balsa.spi.JournalException;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * Serves the reads of all groups with one underlying read at a time. Every scan serves all reads that start within it, so groups that
 * replay their logs together read the underlying log about once. Scans alternate between the lowest location, which lets readers catch up
 * with each other, and the read that has waited longest, which prevents starvation.
 */
final class Scanner {
    private final Journal underlying;
    private final Int2ObjectHashMap<GroupJournal> groups;
    private final Records record = new Records();
    private final EntryFrame frame = new EntryFrame();
    /** Oldest first. Ended reads are removed lazily. */
    private final List<GroupRead> waiting = new ArrayList<>();

    private final List<GroupRead> finished = new ArrayList<>();
    private boolean isReading;
    private boolean isOldestNext;

    Scanner(Journal underlying, Int2ObjectHashMap<GroupJournal> groups) {
        this.underlying = underlying;
        this.groups = groups;
    }

    void add(GroupRead read) {
        waiting.add(read);
    }

    /**
     * Starts an underlying read if one is needed and none is in flight, and returns how many it started. A scan for which no group waits is
     * background work.
     */
    int startScan(long appendedBlock, int maxBytes, boolean isCompactionUrgent) {
        if (isReading || waiting.isEmpty()) {
            return 0;
        }
        waiting.removeIf(GroupRead::isEnded);
        long fromBlock = Long.MAX_VALUE;
        long toBlock = 0;
        boolean areAllCopies = true;
        for (int i = 0; i < waiting.size(); i++) {
            GroupRead read = waiting.get(i);
            if (!read.isParked() && read.startBlock() <= appendedBlock) {
                if (fromBlock == Long.MAX_VALUE || !isOldestNext) {
                    fromBlock = Math.min(fromBlock, read.startBlock());
                }
                toBlock = Math.max(toBlock, read.endBlock());
                areAllCopies &= read.isCopy();
            }
        }
        if (fromBlock == Long.MAX_VALUE) {
            return 0;
        }
        isReading = true;
        isOldestNext = !isOldestNext;
        toBlock = Math.min(toBlock, appendedBlock);
        if (areAllCopies) {
            underlying.readToCompact(0, fromBlock, toBlock, maxBytes, isCompactionUrgent);
        } else {
            underlying.read(0, fromBlock, toBlock, maxBytes);
        }
        return 1;
    }

    void onRead(long firstBlock, long lastBlock, DirectBuffer blocks, int offset, int length) {
        isReading = false;
        // An empty read that names blocks has met a hole, and counts as a scan that finds nothing.
        if (length == 0 && lastBlock < firstBlock) {
            if (firstBlock >= underlying.firstIndex()) {
                throw new JournalException("entry " + firstBlock + " of the host's journal could not be read");
            }
            return;
        }
        for (int i = 0; i < waiting.size(); i++) {
            waiting.get(i).beginScan(firstBlock, lastBlock);
        }
        record.wrap(blocks, offset, length);
        while (record.next()) {
            if (record.type() == Records.ENTRIES || record.type() == Records.COPY) {
                GroupJournal group = groups.get(record.groupId());
                if (group != null) {
                    group.offer(record, frame);
                }
            }
        }
        finishReads(lastBlock);
    }

    /** A finished copy changes its group's index, so all reads leave the scan before the first is handed over. */
    private void finishReads(long lastBlock) {
        for (int i = 0; i < waiting.size(); i++) {
            GroupRead read = waiting.get(i);
            if (!read.isEnded() && read.endScan(lastBlock)) {
                read.end();
                finished.add(read);
            }
        }
        for (int i = 0; i < waiting.size(); i++) {
            waiting.get(i).replanIfMissing();
        }
        for (int i = 0; i < finished.size(); i++) {
            finished.get(i).group().onReadEnded(finished.get(i));
        }
        finished.clear();
        waiting.removeIf(GroupRead::isEnded);
    }
}
