package io.balsa.internal.host.journal;

import io.balsa.spi.EntryFrame;
import io.balsa.spi.JournalEvents;
import io.balsa.spi.JournalException;
import java.util.Arrays;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * One read of a group's entries, for the group or for compaction. It ends with the first scan that finds any of them, so it holds no
 * entries while it waits, and the log may change meanwhile. It owns its buffer, because a group can be suspended during delivery.
 */
final class GroupRead {
    private static final byte[] EMPTY = {};

    private final GroupJournal group;
    private final boolean isCopy;
    private final long token;
    private final int maxBytes;
    private final UnsafeBuffer frames = new UnsafeBuffer(EMPTY);
    private int length;
    private long firstIndex;
    private long nextIndex;
    private long toIndex;
    /** The entry at {@link #nextIndex} does not lie before this location. */
    private long start;

    private long extentLastIndex;
    private long extentEnd;
    private boolean isScanning;
    private boolean isEnded;

    GroupRead(GroupJournal group, boolean isCopy, long token, long fromIndex, long toIndex, int maxBytes) {
        this.group = group;
        this.isCopy = isCopy;
        this.token = token;
        this.firstIndex = fromIndex;
        this.nextIndex = fromIndex;
        this.toIndex = toIndex;
        this.maxBytes = maxBytes;
    }

    /** Looks up where to scan, at first and after each change of the log. Returns false if no wanted entry is left. */
    boolean plan() {
        Extents extents = group.state().extents();
        toIndex = Math.min(toIndex, extents.lastIndex());
        if (isCopy && nextIndex < extents.firstIndex()) {
            firstIndex = extents.firstIndex();
            nextIndex = firstIndex;
            start = 0;
        }
        if (nextIndex < extents.firstIndex() || nextIndex > toIndex) {
            return false;
        }
        long scanned = start;
        enterExtent();
        // An entry only ever moves forward, so what was scanned need not be scanned again.
        start = Math.max(start, scanned);
        return true;
    }

    private void enterExtent() {
        Extents extents = group.state().extents();
        int extent = extents.find(nextIndex);
        start = Math.max(extents.start(extent), group.hint(extents.firstIndex(extent), nextIndex));
        extentLastIndex = extents.lastIndex(extent);
        extentEnd = extents.end(extent);
    }

    /** Takes part in a scan of these blocks if it starts within them. */
    void beginScan(long firstBlock, long lastBlock) {
        isScanning = !isEnded && startBlock() >= firstBlock && startBlock() <= lastBlock;
    }

    /** Takes the wanted entries from a record of this group. */
    void offer(Records record, EntryFrame frame) {
        if (!isScanning || record.location() < start || record.value() < nextIndex) {
            return;
        }
        int end = record.bodyOffset() + record.bodyLength();
        for (int at = record.bodyOffset(); at < end && isScanning; at += frame.frameLength()) {
            if (frame.wrap(record.buffer(), at).index() > nextIndex) {
                return;
            }
            if (frame.lastIndex() >= nextIndex) {
                start = record.location();
                take(frame);
                if (start > record.location()) {
                    return;
                }
            }
        }
    }

    private void take(EntryFrame frame) {
        int needed = length + frame.frameLength();
        if (length > 0 && needed > maxBytes) {
            isScanning = false;
            return;
        }
        if (needed > frames.capacity()) {
            frames.wrap(Arrays.copyOf(frames.byteArray(), Math.max(needed, Math.min(maxBytes, 2 * length))));
        }
        frames.putBytes(length, frame.buffer(), frame.frameOffset(), frame.frameLength());
        firstIndex = Math.min(firstIndex, frame.index());
        nextIndex = frame.lastIndex() + 1;
        length = needed;
        isScanning = nextIndex <= toIndex;
        if (nextIndex > extentLastIndex && nextIndex <= group.state().extents().lastIndex()) {
            long location = start;
            enterExtent();
            // After a copy, the next extent may lie in the part that this scan has passed.
            isScanning &= start >= location;
        }
    }

    /** Ends a scan, and returns whether the read has entries. */
    boolean endScan(long lastBlock) {
        if (isScanning) {
            isScanning = false;
            start = Math.max(start, Records.location(lastBlock + 1, 0));
            if (start > extentEnd) {
                throw new JournalException("entry " + nextIndex + " of group " + group.id()
                        + " is missing from the host's journal; replace this host");
            }
        }
        if (length > 0 && nextIndex <= group.state().extents().lastIndex()) {
            group.addHint(nextIndex, start);
        }
        return length > 0;
    }

    void deliver(JournalEvents events) {
        events.onRead(token, firstIndex, nextIndex - 1, frames, 0, length);
    }

    void end() {
        isEnded = true;
    }

    boolean isEnded() {
        return isEnded;
    }

    GroupJournal group() {
        return group;
    }

    boolean isCopy() {
        return isCopy;
    }

    UnsafeBuffer frames() {
        return frames;
    }

    int length() {
        return length;
    }

    long nextIndex() {
        return nextIndex;
    }

    long toIndex() {
        return toIndex;
    }

    long start() {
        return start;
    }

    long startBlock() {
        return Records.blockOf(start);
    }

    long endBlock() {
        return Records.blockOf(extentEnd);
    }
}
