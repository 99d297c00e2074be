package io.balsa.internal.host.journal;

import io.balsa.spi.EntryFrame;
import io.balsa.spi.JournalEvents;
import io.balsa.spi.JournalRepair.Range;
import java.util.Arrays;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One read of a group's entries, for the group or for compaction. It ends with the first scan that finds any of them, so it holds no
 * entries while it waits, and the log may change meanwhile. It owns its buffer, because a group can be suspended during delivery.
 */
final class GroupRead {
    private static final byte[] EMPTY = {};
    private static final long NONE = Long.MAX_VALUE;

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
    private boolean isParked;
    private boolean isMissing;
    /** The lowest index after the wanted one that the scans have passed. A hole ends before it. */
    private long laterIndex = NONE;

    // Only in a read for a repair.
    private long term;
    private @Nullable Consumer<DirectBuffer> onRead;
    private GroupSalvage.@Nullable Piece piece;

    GroupRead(GroupJournal group, boolean isCopy, long token, long fromIndex, long toIndex, int maxBytes) {
        this.group = group;
        this.isCopy = isCopy;
        this.token = token;
        this.firstIndex = fromIndex;
        this.nextIndex = fromIndex;
        this.toIndex = toIndex;
        this.maxBytes = maxBytes;
    }

    /** A read for a repair: of one term, from the log or from what is left of a damaged one. It does not wait for a hole. */
    GroupRead(GroupJournal group, Range wanted, int maxBytes, Consumer<DirectBuffer> onRead) {
        this(group, false, 0, wanted.first(), wanted.last(), maxBytes);
        this.term = wanted.term();
        this.onRead = onRead;
    }

    /** Looks up where to scan, at first and after each change of the log. Returns false if no wanted entry is left. */
    boolean plan() {
        if (onRead != null && (piece != null || !group.repair().isInLog(nextIndex, term))) {
            return planSalvage();
        }
        Extents extents = group.state().extents();
        toIndex = Math.min(
                toIndex, onRead == null ? extents.lastIndex() : group.state().lastIndexOf(term));
        long readable = group.repair().skipHole(Math.max(nextIndex, extents.firstIndex()));
        if (isCopy && nextIndex < readable) {
            firstIndex = readable;
            nextIndex = firstIndex;
            start = 0;
        }
        if (nextIndex < extents.firstIndex() || nextIndex > toIndex) {
            return false;
        }
        isParked = nextIndex < readable;
        long scanned = isParked ? 0 : start;
        enterExtent();
        laterIndex = start > scanned ? NONE : laterIndex;
        // An entry only ever moves forward, so what was scanned need not be scanned again.
        start = Math.max(start, Math.min(scanned, extentEnd));
        return true;
    }

    private boolean planSalvage() {
        GroupSalvage.Piece found = group.repair().findSalvaged(nextIndex, term);
        if (found != null && !found.equals(piece)) {
            piece = found;
            start = found.startOf(nextIndex);
            laterIndex = NONE;
            extentLastIndex = found.last();
            extentEnd = found.end();
            toIndex = Math.min(toIndex, extentLastIndex);
        }
        return found != null;
    }

    private void enterExtent() {
        Extents extents = group.state().extents();
        int extent = extents.find(nextIndex);
        extentLastIndex = extents.lastIndex(extent);
        extentEnd = extents.end(extent);
        start = Math.min(extentEnd, Math.max(extents.start(extent), group.hint(extents.firstIndex(extent), nextIndex)));
    }

    /** Takes part in a scan of these blocks if it starts within them. */
    void beginScan(long firstBlock, long lastBlock) {
        isScanning = !isEnded && !isParked && startBlock() >= firstBlock && startBlock() <= lastBlock;
    }

    /** Takes the wanted entries from a record of this group. */
    void offer(Records record, EntryFrame frame) {
        if (!isScanning || record.location() < start || record.location() > extentEnd || record.value() < nextIndex) {
            return;
        }
        int end = record.bodyOffset() + record.bodyLength();
        for (int at = record.bodyOffset(); at < end && isScanning; at += frame.frameLength()) {
            frame.wrap(record.buffer(), at);
            if (onRead != null && frame.term() != term) {
                continue;
            }
            if (frame.index() > nextIndex) {
                onLaterEntry(frame.index(), record.location());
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
        if (piece == null
                && nextIndex > extentLastIndex
                && nextIndex <= group.state().extents().lastIndex()) {
            long location = start;
            enterExtent();
            // After a copy, the next extent may lie in the part that this scan has passed.
            isScanning &= start >= location;
        }
    }

    /** The wanted entry lies further on, or is lost. A read that has entries ends here, so that its hint does not skip this one. */
    private void onLaterEntry(long index, long location) {
        laterIndex = Math.min(laterIndex, index);
        if (length > 0) {
            start = location;
            isScanning = false;
        }
    }

    /** Ends a scan, and returns whether the read has entries. */
    boolean endScan(long lastBlock) {
        if (isScanning) {
            isScanning = false;
            start = Math.max(start, Records.location(lastBlock + 1, 0));
            isMissing = start > extentEnd && length == 0;
            start = Math.min(start, extentEnd);
        }
        if (length > 0 && piece != null) {
            piece.addHint(nextIndex, start);
        } else if (length > 0 && nextIndex <= group.state().extents().lastIndex()) {
            group.addHint(nextIndex, start);
        }
        if (isMissing) {
            group.repair().onMissing(piece, nextIndex, Math.min(laterIndex - 1, extentLastIndex));
        }
        return length > 0;
    }

    /** After all reads have left a scan: if this one has found a hole, the reads of its group must avoid it. */
    void replanIfMissing() {
        if (isMissing) {
            isMissing = false;
            group.replanReads();
        }
    }

    void deliver(JournalEvents events) {
        if (onRead == null) {
            events.onRead(token, firstIndex, nextIndex - 1, frames, 0, length);
        } else {
            onRead.accept(new UnsafeBuffer(frames.byteArray(), 0, length));
        }
    }

    /** Whether it waits until a hole is patched, truncated or purged. */
    boolean isParked() {
        return isParked && !isEnded;
    }

    long token() {
        return token;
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
