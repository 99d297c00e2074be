package io.balsa.internal.host.journal;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The ids of deleted groups, as sorted inclusive ranges. Ids are consecutive, so there is about one range per surviving group at most. */
final class Tombstones {
    private static final int RANGE_LENGTH = 2 * Integer.BYTES;

    private int[] firsts = new int[4];
    private int[] lasts = new int[4];
    private int count;
    private long oldestBlock = Long.MAX_VALUE;

    boolean contains(int groupId) {
        int range = rangeAtOrBefore(groupId);
        return range >= 0 && groupId <= lasts[range];
    }

    /** The oldest block that holds a needed tombstone; {@link Long#MAX_VALUE} for none. */
    long oldestBlock() {
        return oldestBlock;
    }

    /** The last id of each range, by its first. */
    NavigableMap<Integer, Integer> ranges() {
        NavigableMap<Integer, Integer> ranges = new TreeMap<>();
        for (int i = 0; i < count; i++) {
            ranges.put(firsts[i], lasts[i]);
        }
        return ranges;
    }

    long liveBytes() {
        return (long) count * RANGE_LENGTH;
    }

    /** Adds a tombstone and writes it. */
    void delete(int groupId, BlockWriter writer) {
        add(groupId, groupId);
        int range = rangeAtOrBefore(groupId);
        write(range, range + 1, writer);
    }

    /** Writes all tombstones again, so that their earlier records are no longer needed. */
    void copyForward(BlockWriter writer) {
        oldestBlock = Long.MAX_VALUE;
        int perRecord = writer.maxBodyLength() / RANGE_LENGTH;
        for (int from = 0; from < count; from += perRecord) {
            write(from, Math.min(count, from + perRecord), writer);
        }
    }

    void replay(Records record) {
        oldestBlock = Math.min(oldestBlock, Records.blockOf(record.location()));
        addAll(record.buffer(), record.bodyOffset(), record.bodyLength());
    }

    private void addAll(DirectBuffer ranges, int offset, int length) {
        for (int at = offset; at < offset + length; at += RANGE_LENGTH) {
            add(ranges.getInt(at, LITTLE_ENDIAN), ranges.getInt(at + Integer.BYTES, LITTLE_ENDIAN));
        }
    }

    byte[] encode() {
        return encode(0, count).byteArray();
    }

    /** Adds encoded ranges, which the log may lack. */
    void addAll(byte[] encoded) {
        addAll(new UnsafeBuffer(encoded), 0, encoded.length);
    }

    private UnsafeBuffer encode(int from, int to) {
        UnsafeBuffer body = new UnsafeBuffer(new byte[(to - from) * RANGE_LENGTH]);
        for (int range = from, at = 0; range < to; range++, at += RANGE_LENGTH) {
            body.putInt(at, firsts[range], LITTLE_ENDIAN);
            body.putInt(at + Integer.BYTES, lasts[range], LITTLE_ENDIAN);
        }
        return body;
    }

    private void write(int from, int to, BlockWriter writer) {
        UnsafeBuffer body = encode(from, to);
        long location = writer.add(Records.TOMBSTONES, 0, 0, 0, body.capacity());
        writer.putBody(0, body, 0, body.capacity());
        oldestBlock = Math.min(oldestBlock, Records.blockOf(location));
    }

    /** Replaces the ranges that overlap or touch the new one by their union with it. */
    private void add(int first, int last) {
        int from = rangeAtOrBefore(first);
        if (from < 0 || lasts[from] + 1L < first) {
            from++;
        }
        int to = from;
        int unionFirst = first;
        int unionLast = last;
        for (; to < count && firsts[to] <= last + 1L; to++) {
            unionFirst = Math.min(unionFirst, firsts[to]);
            unionLast = Math.max(unionLast, lasts[to]);
        }
        if (count == firsts.length) {
            firsts = Arrays.copyOf(firsts, 2 * count);
            lasts = Arrays.copyOf(lasts, 2 * count);
        }
        System.arraycopy(firsts, to, firsts, from + 1, count - to);
        System.arraycopy(lasts, to, lasts, from + 1, count - to);
        firsts[from] = unionFirst;
        lasts[from] = unionLast;
        count += from + 1 - to;
    }

    private int rangeAtOrBefore(int groupId) {
        int at = Arrays.binarySearch(firsts, 0, count, groupId);
        return at >= 0 ? at : -at - 2;
    }
}
