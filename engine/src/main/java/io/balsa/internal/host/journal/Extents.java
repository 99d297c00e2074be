package io.balsa.internal.host.journal;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The sparse index from a group's entries to the underlying log. An <em>extent</em> is a range of indexes whose records lie in index
 * order between two locations, with no truncation of the group between those locations. So a scan that starts within an extent finds its
 * entries in order, and never a truncated one.
 *
 * <p>Neighbours are merged to keep at most {@link #MAX_COUNT} extents. Only truncations and copies, which prevent merging, can cause
 * more. Every extent starts at the first index of an entry.
 */
final class Extents {
    /** Part of the format, as is the choice of what to merge: a replay must arrive at the same extents as the writer did. */
    private static final int MAX_COUNT = 16;

    private static final int FIRST_INDEX = 0;
    private static final int START = 1;
    private static final int END = 2;
    /** The number of truncations before the extent was written. */
    private static final int EPOCH = 3;
    /** Estimated once an extent has been split. */
    private static final int BYTES = 4;

    private static final int FIELDS = 5;
    /** In the cost of a merge, this many bytes of the group count as much as one block to scan. */
    private static final int BYTES_PER_BLOCK = 1024;

    private static final long[] NONE = {};

    private long[] fields = NONE;
    private int count;
    private long nextIndex = 1;
    private long epoch;
    private long bytes;

    long firstIndex() {
        return count == 0 ? nextIndex : firstIndex(0);
    }

    long lastIndex() {
        return nextIndex - 1;
    }

    /** The approximate size of all entries. */
    long bytes() {
        return bytes;
    }

    int count() {
        return count;
    }

    /** The extent that holds an index of the log. */
    int find(long index) {
        int extent = count - 1;
        while (firstIndex(extent) > index) {
            extent--;
        }
        return extent;
    }

    long firstIndex(int extent) {
        return get(extent, FIRST_INDEX);
    }

    long lastIndex(int extent) {
        return (extent + 1 < count ? firstIndex(extent + 1) : nextIndex) - 1;
    }

    /** No record of the extent lies before this location. */
    long start(int extent) {
        return get(extent, START);
    }

    /** No record of the extent lies after this location. */
    long end(int extent) {
        return get(extent, END);
    }

    /** The oldest block that may hold an entry; {@link Long#MAX_VALUE} for an empty log. */
    long oldestBlock() {
        long oldest = Long.MAX_VALUE;
        for (int extent = 0; extent < count; extent++) {
            oldest = Math.min(oldest, Records.blockOf(start(extent)));
        }
        return oldest;
    }

    /** The first index that may lie before a block; beyond the last index if there is none. */
    long firstIndexBefore(long block) {
        for (int extent = 0; extent < count; extent++) {
            if (Records.blockOf(start(extent)) < block) {
                return firstIndex(extent);
            }
        }
        return nextIndex;
    }

    /** The last index that may lie before a block; 0 if there is none. */
    long lastIndexBefore(long block) {
        for (int extent = count - 1; extent >= 0; extent--) {
            if (Records.blockOf(start(extent)) < block) {
                return lastIndex(extent);
            }
        }
        return 0;
    }

    /** The approximate size of the entries from {@link #firstIndexBefore} to {@link #lastIndexBefore}. */
    long bytesBefore(long block) {
        long first = firstIndexBefore(block);
        long last = lastIndexBefore(block);
        long sum = 0;
        for (int extent = 0; extent < count; extent++) {
            sum += firstIndex(extent) >= first && firstIndex(extent) <= last ? get(extent, BYTES) : 0;
        }
        return sum;
    }

    /** Adds a record with the entries up to {@code lastIndex}. */
    void append(long lastIndex, long location, int length) {
        long firstIndex = nextIndex;
        nextIndex = lastIndex + 1;
        insertRecord(count, firstIndex, location, length);
    }

    /** Replaces the location of entries that were copied to a new record. */
    void relocate(long firstIndex, long lastIndex, long location, int length) {
        int from = split(firstIndex);
        remove(from, split(lastIndex + 1));
        insertRecord(from, firstIndex, location, length);
    }

    /** Notes that an entry does not lie before a location, if it is the first of its extent. */
    void raiseStart(long index, long location) {
        if (index < nextIndex) {
            int extent = find(index);
            if (firstIndex(extent) == index) {
                set(extent, START, Math.max(start(extent), location));
            }
        }
    }

    void truncateFrom(long index) {
        int from = split(index);
        remove(from, count);
        nextIndex = index;
        epoch++;
    }

    /** The highest index up to {@code index} that is known not to lie inside a batch. */
    long boundaryAtOrBefore(long index) {
        return index >= nextIndex ? nextIndex : firstIndex(find(index));
    }

    void purgeBefore(long index) {
        remove(0, split(index));
        trim();
    }

    /** Empties the log, which continues at that index. */
    void restartAt(long index) {
        remove(0, count);
        nextIndex = index;
        epoch++;
        trim();
    }

    /** Releases memory that is mostly unused. */
    void trim() {
        if (count * FIELDS * 2 < fields.length) {
            fields = Arrays.copyOf(fields, count * FIELDS);
        }
    }

    private void insertRecord(int extent, long firstIndex, long location, int length) {
        bytes += length;
        int previous = extent - 1;
        if (previous >= 0
                && get(previous, EPOCH) == epoch
                && Records.blockOf(end(previous)) == Records.blockOf(location)) {
            set(previous, END, location);
            set(previous, BYTES, get(previous, BYTES) + length);
            return;
        }
        openGap(extent);
        set(extent, FIRST_INDEX, firstIndex);
        set(extent, START, location);
        set(extent, END, location);
        set(extent, EPOCH, epoch);
        set(extent, BYTES, length);
        boolean hasMerged = true;
        while (count > MAX_COUNT && hasMerged) {
            hasMerged = mergeCheapestPair();
        }
    }

    private boolean mergeCheapestPair() {
        int best = -1;
        long bestCost = Long.MAX_VALUE;
        for (int left = 0, right = 1; right < count; left++, right++) {
            long cost = Records.blockOf(end(right) - start(left))
                    + (get(left, BYTES) + get(right, BYTES)) / BYTES_PER_BLOCK;
            if (cost < bestCost && get(left, EPOCH) == get(right, EPOCH) && end(left) < start(right)) {
                best = left;
                bestCost = cost;
            }
        }
        if (best < 0) {
            return false;
        }
        set(best, END, end(best + 1));
        set(best, BYTES, get(best, BYTES) + get(best + 1, BYTES));
        set(best + 1, BYTES, 0);
        remove(best + 1, best + 2);
        return true;
    }

    /** Makes an extent start at that index and returns it; {@link #count} for the index after the log. */
    private int split(long index) {
        if (index >= nextIndex) {
            return count;
        }
        int extent = find(index);
        long first = firstIndex(extent);
        if (first == index) {
            return extent;
        }
        long total = get(extent, BYTES);
        long before = (long) ((double) total * (index - first) / (lastIndex(extent) + 1 - first));
        openGap(extent);
        set(extent, BYTES, before);
        set(extent + 1, FIRST_INDEX, index);
        set(extent + 1, BYTES, total - before);
        return extent + 1;
    }

    /** Shifts the extents from that one on to the right, and leaves its values in the gap. */
    private void openGap(int extent) {
        if ((count + 1) * FIELDS > fields.length) {
            fields = Arrays.copyOf(fields, Math.max(count + 1, Math.min(2 * count, MAX_COUNT + 1)) * FIELDS);
        }
        System.arraycopy(fields, extent * FIELDS, fields, (extent + 1) * FIELDS, (count - extent) * FIELDS);
        count++;
    }

    private void remove(int from, int to) {
        for (int extent = from; extent < to; extent++) {
            bytes -= get(extent, BYTES);
        }
        System.arraycopy(fields, to * FIELDS, fields, from * FIELDS, (count - to) * FIELDS);
        count -= to - from;
    }

    private long get(int extent, int field) {
        return fields[extent * FIELDS + field];
    }

    private void set(int extent, int field, long value) {
        fields[extent * FIELDS + field] = value;
    }

    int encodedLength() {
        return 2 * Long.BYTES + Integer.BYTES + count * FIELDS * Long.BYTES;
    }

    void encode(ByteBuffer target) {
        target.putLong(nextIndex).putLong(epoch).putInt(count);
        for (int i = 0; i < count * FIELDS; i++) {
            target.putLong(fields[i]);
        }
    }

    /** Fills an empty index. */
    void decode(ByteBuffer source) {
        nextIndex = source.getLong();
        epoch = source.getLong();
        count = source.getInt();
        fields = new long[count * FIELDS];
        Arrays.setAll(fields, i -> source.getLong());
        for (int extent = 0; extent < count; extent++) {
            bytes += get(extent, BYTES);
        }
    }
}
