package io.balsa.internal.core;

import io.balsa.internal.platform.BufferPool;
import io.balsa.internal.platform.DirectMemory;
import io.balsa.internal.wire.AppendBatch;
import io.balsa.spi.EntryFrame;
import java.nio.ByteOrder;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The newest part of the log in memory: entry frames back to back in one off-heap ring, so that the wire and the journal take many in one
 * piece. The oldest give way to the newest, and are read from the journal after that.
 *
 * <p>Each entry has one slot, however many indexes it covers. Slots and positions count upwards and never wrap. A frame
 * never straddles the ring's end.
 *
 * <p>An elastic tail borrows its ring from a pool. It starts without one, and moves to a larger one only when an entry that is still needed
 * would have to give way. A move changes positions and offsets.
 */
final class LogTail {
    private static final int FRAME_LENGTH_OFFSET = 0;

    private static final int MIN_CAPACITY = 2048;
    /** A ring is trimmed if it is longer than this, and so many times what it has lately needed. */
    private static final int TRIMMED_CAPACITY = 64 * 1024;

    private static final int TRIM_FACTOR = 8;
    private static final int MIN_SLOTS = 16;
    private static final long[] NO_SLOTS = new long[0];

    private final UnsafeBuffer buffer = BufferPool.emptyBuffer();
    private final BufferPool pool;
    private final int maxCapacity;
    private final int maxEntries;
    private int capacity;
    private long[] positions = NO_SLOTS;
    private long[] lastIndexes = NO_SLOTS;
    private int slotMask = -1;
    /** Whether ring or slots are below their limits. */
    private boolean canGrow = true;

    private long neededFrom;
    /** Since the last {@link #trim}. */
    private long mostNeededBytes;

    private long nextPosition;
    private long firstSlot;
    private long nextSlot;
    private long firstIndex;
    private long lastIndex;

    private int runOffset;
    private int runLength;
    private int runEntries;

    /**
     * @param maxCapacity bytes; a power of two
     * @param maxEntries  a power of two
     * @param lastIndex   index after which the first entry will be put
     * @param pool        {@link BufferPool#NONE} for a tail that has its full size, off the heap, from the start
     */
    LogTail(int maxCapacity, int maxEntries, long lastIndex, BufferPool pool) {
        this.pool = pool;
        this.maxCapacity = maxCapacity;
        this.maxEntries = maxEntries;
        this.lastIndex = lastIndex;
        this.firstIndex = lastIndex + 1;
        if (!isElastic()) {
            buffer.wrap(DirectMemory.allocateUntouched(maxCapacity).order(ByteOrder.LITTLE_ENDIAN));
            capacity = maxCapacity;
            positions = new long[maxEntries];
            lastIndexes = new long[maxEntries];
            slotMask = maxEntries - 1;
            canGrow = false;
        }
    }

    boolean isElastic() {
        return pool.isElastic();
    }

    /** Whether the tails that share its pool may grow for members that lag. */
    boolean hasRoomForLag() {
        return pool.hasRoomForTails();
    }

    /** Below its limits the tail grows rather than drop this index or a later one. */
    void keepFrom(long index) {
        noteNeed();
        neededFrom = index;
    }

    private void noteNeed() {
        if (capacity > TRIMMED_CAPACITY) {
            mostNeededBytes = Math.max(mostNeededBytes, bytesFrom(neededFrom));
        }
    }

    /** An elastic tail gives up a ring that an earlier load has left. It grows again as far as the present one needs. */
    void trim() {
        noteNeed();
        if (capacity > TRIMMED_CAPACITY && capacity / TRIM_FACTOR > mostNeededBytes) {
            releaseBefore(neededFrom);
        }
        mostNeededBytes = 0;
    }

    /** An elastic tail drops the entries that end before this index, and returns the memory that the others do not need. */
    void releaseBefore(long index) {
        if (!isElastic() || capacity == 0) {
            return;
        }
        while (firstSlot < nextSlot && lastIndexOf(firstSlot) < index) {
            firstIndex = lastIndexOf(firstSlot++) + 1;
        }
        if (firstSlot == nextSlot) {
            replace(null, NO_SLOTS, NO_SLOTS, 0, 0);
            return;
        }
        int bytes = sizeFor(bytesFrom(firstIndex), MIN_CAPACITY, capacity);
        int slots = sizeFor(nextSlot - firstSlot, MIN_SLOTS, slotMask + 1);
        if (bytes < capacity || slots <= slotMask) {
            moveTo(bytes, slots);
        }
    }

    /** Drops all entries, and returns their memory. */
    void close() {
        releaseBefore(Long.MAX_VALUE);
        if (!isElastic()) {
            beginAfter(lastIndex);
            DirectMemory.discard(buffer.byteBuffer());
        }
    }

    /** Grows, within the limits, if so many frames of so many bytes in one piece would push out what is needed. */
    private void growFor(int length, int frames) {
        long keep = Math.max(neededFrom, firstIndex);
        boolean fits = length <= capacity && frames <= slotMask + 1;
        if (fits && firstIndexOf(firstSlotAfter(startOf(length) + length, frames)) <= keep) {
            return;
        }
        // Twice what is needed, because a frame may have to skip the ring's end.
        long neededSlots = keep > lastIndex ? 0 : nextSlot - slotOf(keep);
        int bytes = sizeFor(2 * (bytesFrom(keep) + length), Math.max(capacity, MIN_CAPACITY), maxCapacity);
        int slots = sizeFor(neededSlots + frames, Math.max(slotMask + 1, MIN_SLOTS), maxEntries);
        if (bytes > capacity || slots > slotMask + 1) {
            firstIndex = firstIndexOf(nextSlot - neededSlots);
            firstSlot = nextSlot - neededSlots;
            moveTo(bytes, slots);
        }
    }

    /** The power of two that holds so much, within two others. The upper one wins. */
    private static int sizeFor(long needed, int least, int most) {
        return (int) Math.min(most, Math.max(least, BitUtil.findNextPositivePowerOfTwo(needed)));
    }

    /** Copies the entries to the beginning of another ring, without the gap that they may have left at the end of this one. */
    private void moveTo(int bytes, int slots) {
        byte[] ring = pool.takeBytes(bytes);
        long[] newPositions = pool.takeLongs(slots);
        long[] newLastIndexes = pool.takeLongs(slots);
        int end = 0;
        for (long slot = firstSlot; slot < nextSlot; slot++) {
            int length = (int) (endOf(slot) - positionOf(slot));
            buffer.getBytes((int) positionOf(slot) & (capacity - 1), ring, end, length);
            newPositions[(int) slot & (slots - 1)] = end;
            newLastIndexes[(int) slot & (slots - 1)] = lastIndexOf(slot);
            end += length;
        }
        replace(ring, newPositions, newLastIndexes, bytes, slots);
        nextPosition = end;
    }

    private void replace(byte @Nullable [] ring, long[] newPositions, long[] newLastIndexes, int bytes, int slots) {
        pool.onTailResized(bytes - capacity);
        pool.release(buffer);
        pool.giveLongs(positions);
        pool.giveLongs(lastIndexes);
        if (ring != null) {
            buffer.wrap(ring);
        }
        positions = newPositions;
        lastIndexes = newLastIndexes;
        capacity = bytes;
        slotMask = slots - 1;
        canGrow = bytes < maxCapacity || slots < maxEntries;
    }

    UnsafeBuffer buffer() {
        return buffer;
    }

    /** Lowest index that is here; one beyond the last when none is. */
    long firstIndex() {
        return firstIndex;
    }

    boolean contains(long index) {
        return index >= firstIndex && index <= lastIndex;
    }

    /** Lowest index that stays when a frame of this length is put; what is below gives way. An elastic tail grows first. */
    long firstIndexAfter(int frameLength) {
        if (canGrow) {
            growFor(frameLength, 1);
        }
        return firstIndexOf(firstSlotAfter(startOf(frameLength) + frameLength, 1));
    }

    /** Lowest slot that stays when so many frames are put, the last of which ends at that position. */
    private long firstSlotAfter(long end, int frames) {
        long first = Math.max(firstSlot, nextSlot + frames - slotMask - 1);
        while (first < nextSlot && positionOf(first) < end - capacity) {
            first++;
        }
        return first;
    }

    /**
     * Makes room for the next entry, which the caller writes at the returned offset.
     *
     * @param indexes  how many the entry covers
     * @param keepFrom lowest index that must stay
     */
    int claim(int frameLength, int indexes, long keepFrom) {
        if (canGrow) {
            growFor(frameLength, 1);
        }
        Check.that(frameLength <= capacity, "the tail holds every entry", frameLength, capacity);
        long start = startOf(frameLength);
        long slot = firstSlotAfter(start + frameLength, 1);
        long first = firstIndexOf(slot);
        Check.that(first <= keepFrom, "what is not in the journal stays in the tail", first, keepFrom);
        firstSlot = slot;
        firstIndex = first;
        addSlot(start, lastIndex + indexes);
        nextPosition = start + frameLength;
        return (int) start & (capacity - 1);
    }

    /**
     * Puts the next entries in one copy, where each would have come to lie by itself.
     *
     * @param keepFrom lowest index that must stay
     * @return false when they would cross the ring's end or push out what must stay: nothing was put
     */
    boolean putAll(AppendBatch batch, long keepFrom) {
        if (canGrow) {
            growFor(batch.length(), batch.count());
        }
        int at = (int) nextPosition & (capacity - 1);
        if (batch.length() > capacity - at || batch.count() > slotMask + 1) {
            return false;
        }
        long slot = firstSlotAfter(nextPosition + batch.length(), batch.count());
        long first = firstIndexOf(slot);
        if (first > keepFrom) {
            return false;
        }
        firstSlot = slot;
        firstIndex = first;
        for (int number = 0; number < batch.count(); number++) {
            addSlot(nextPosition + batch.startOf(number), batch.lastIndexOf(number));
        }
        nextPosition += batch.length();
        batch.copyTo(buffer, at);
        return true;
    }

    private void addSlot(long position, long last) {
        positions[(int) nextSlot & slotMask] = position;
        lastIndexes[(int) nextSlot & slotMask] = last;
        nextSlot++;
        lastIndex = last;
    }

    /** Forgets everything; the next frame is that of the index after this one. */
    void beginAfter(long index) {
        firstSlot = nextSlot;
        firstIndex = index + 1;
        lastIndex = index;
    }

    /** Forgets the entry that begins at {@code index} and what follows. */
    void truncateFrom(long index) {
        if (index > lastIndex) {
            return;
        }
        if (index <= firstIndex) {
            beginAfter(index - 1);
            return;
        }
        long slot = slotOf(index);
        Check.that(firstIndexOf(slot) == index, "a batch is truncated whole", index, firstIndexOf(slot));
        nextPosition = endOf(slot - 1);
        nextSlot = slot;
        lastIndex = index - 1;
    }

    /** Where the frame that covers a {@link #contains contained} index begins. */
    int offsetOf(long index) {
        return (int) positionOf(slotOf(index)) & (capacity - 1);
    }

    /** Bytes from the beginning of the entry that covers {@code index} to the end of the tail; 0 when the index is beyond it. */
    long bytesFrom(long index) {
        if (index > lastIndex || firstIndex > lastIndex) {
            return 0;
        }
        return nextPosition - positionOf(slotOf(Math.max(index, firstIndex)));
    }

    /**
     * Finds the longest run of whole entries that lies in one piece: from the one that covers {@code from}, at most {@code maxBytes} but at
     * least one entry. {@link #runOffset} and {@link #runLength} tell where.
     *
     * @return its last index
     */
    long run(long from, int maxBytes) {
        long first = slotOf(from);
        long start = positionOf(first);
        long wrap = (start | (capacity - 1)) + 1;
        long limit = Math.min(wrap, start + maxBytes);
        long low = first;
        long high = nextSlot - 1;
        if (endOf(high) > limit) {
            high--;
            while (low < high) {
                long middle = (low + high + 1) >>> 1;
                if (endOf(middle) <= limit) {
                    low = middle;
                } else {
                    high = middle - 1;
                }
            }
        }
        long last = Math.max(first, high);

        runOffset = (int) start & (capacity - 1);
        runLength = (int) (endOf(last) - start);
        runEntries = (int) (last - first + 1);
        return lastIndexOf(last);
    }

    int runOffset() {
        return runOffset;
    }

    int runLength() {
        return runLength;
    }

    int runEntries() {
        return runEntries;
    }

    /** The entry that covers a {@link #contains contained} index. */
    EntryFrame entryAt(long index, EntryFrame view) {
        return view.wrap(buffer, offsetOf(index));
    }

    /** Searches from the end, where nearly all lookups are. */
    private long slotOf(long index) {
        long high = nextSlot - 1;
        // Every entry covers at least one index. Where all cover exactly one, this is the slot.
        long low = Math.max(firstSlot, high - (lastIndex - index));
        if (lastIndexOf(low) >= index) {
            return low;
        }
        for (long step = 1; high - low > 1; step *= 2) {
            long probe = Math.max(high - step, (low + high) >>> 1);
            if (lastIndexOf(probe) >= index) {
                high = probe;
            } else {
                low = probe;
            }
        }
        return high;
    }

    /** Of a slot in use, or of the next one. */
    private long firstIndexOf(long slot) {
        return slot == firstSlot ? firstIndex : lastIndexOf(slot - 1) + 1;
    }

    private long lastIndexOf(long slot) {
        return lastIndexes[(int) slot & slotMask];
    }

    private long positionOf(long slot) {
        return positions[(int) slot & slotMask];
    }

    private long endOf(long slot) {
        long start = positionOf(slot);
        return start + buffer.getInt(((int) start & (capacity - 1)) + FRAME_LENGTH_OFFSET, ByteOrder.LITTLE_ENDIAN);
    }

    private long startOf(int frameLength) {
        long offset = nextPosition & (capacity - 1);
        return offset + frameLength > capacity ? nextPosition - offset + capacity : nextPosition;
    }
}
