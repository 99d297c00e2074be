package io.balsa.internal.client;

import io.balsa.internal.platform.BufferPool;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Bytes that must outlive the turn that brought them: a first-in first-out queue of records of any length, each in one
 * piece, known by a position that never changes while the record is there. Grows by doubling up to a limit; releases in any
 * order, and takes the space back in order. Loop thread.
 */
public final class RecordQueue {
    /** Returned by {@link #claim} when the limit leaves no room. */
    public static final long FULL = -1;

    private static final int MAX_BYTES = 1 << 30;
    private static final int ALIGNMENT = 8;
    private static final int LENGTH_OFFSET = 0;
    private static final int STATE_OFFSET = 4;
    private static final int HEADER_LENGTH = 8;
    private static final int FREE = 0;
    private static final int IN_USE = 1;

    private final int maxBytes;
    private final int initialBytes;
    private final BufferPool pool;
    private final UnsafeBuffer buffer = BufferPool.emptyBuffer();
    private int mask = -1;
    private long head;
    private long tail;

    /**
     * @param maxBytes of all records; rounded up to a power of two, and 1 GiB at most
     */
    public RecordQueue(int initialBytes, long maxBytes, BufferPool pool) {
        this.maxBytes = BitUtil.findNextPositivePowerOfTwo(Math.clamp(maxBytes, 64, MAX_BYTES));
        this.initialBytes = Math.min(this.maxBytes, BitUtil.findNextPositivePowerOfTwo(Math.max(64, initialBytes)));
        this.pool = pool;
    }

    /** Room for a record of {@code length} bytes at the tail. @return its position, or {@link #FULL} */
    public long claim(int length) {
        int needed = BitUtil.align(HEADER_LENGTH + length, ALIGNMENT);
        if (capacity() == 0) {
            pool.grow(buffer, initialBytes, 0);
            mask = initialBytes - 1;
        }
        for (; ; ) {
            int toEnd = capacity() - ((int) tail & mask);
            int padding = toEnd < needed ? toEnd : 0;
            if (padding > 0 && isEmpty() && needed <= capacity()) {
                tail += padding;
                head = tail;
                continue;
            }
            if (tail + padding + needed - head <= capacity()) {
                if (padding > 0) {
                    put(tail, padding, FREE);
                    tail += padding;
                    takeBack();
                }
                long position = tail;
                put(position, needed, IN_USE);
                tail += needed;
                return position;
            }
            if (capacity() >= maxBytes) {
                return FULL;
            }
            grow();
        }
    }

    /** Holds the records. They move when the queue grows, so never keep an offset across {@link #claim}. */
    public UnsafeBuffer buffer() {
        return buffer;
    }

    /** Where the bytes of a record begin in {@link #buffer()}. */
    public int offset(long position) {
        return ((int) position & mask) + HEADER_LENGTH;
    }

    /** Position of the oldest record in use, or {@link #tail()} when there is none. */
    public long head() {
        return head;
    }

    /** Position that the next record will have at the earliest. */
    public long tail() {
        return tail;
    }

    /** Position right after a record: of the next one, a free one, or the tail. */
    public long after(long position) {
        return position + buffer.getInt(((int) position & mask) + LENGTH_OFFSET);
    }

    /** Whether the record there is in use, not released or padding. */
    public boolean isInUse(long position) {
        return buffer.getInt(((int) position & mask) + STATE_OFFSET) == IN_USE;
    }

    /** Gives up a record. */
    public void release(long position) {
        buffer.putInt(((int) position & mask) + STATE_OFFSET, FREE);
        takeBack();
    }

    public boolean isEmpty() {
        return head == tail;
    }

    /** Bytes between the oldest record and the tail. */
    public long size() {
        return tail - head;
    }

    /** Drops all records, and returns the buffer to the pool. */
    public void discard() {
        head = tail;
        releaseBuffers();
    }

    /** Returns the buffer to the pool, when the queue is empty. */
    public void releaseBuffers() {
        if (isEmpty()) {
            pool.release(buffer);
            mask = -1;
        }
    }

    private void takeBack() {
        while (head < tail && !isInUse(head)) {
            head = after(head);
        }
    }

    private void put(long position, int length, int state) {
        int offset = (int) position & mask;
        buffer.putInt(offset + LENGTH_OFFSET, length);
        buffer.putInt(offset + STATE_OFFSET, state);
    }

    private int capacity() {
        return mask + 1;
    }

    private void grow() {
        // A record never crosses a multiple of the old capacity, so it stays in one piece at the same position.
        byte[] larger = pool.takeBytes(2 * capacity());
        int largerMask = 2 * capacity() - 1;
        for (long from = head; from < tail; ) {
            int offset = (int) from & mask;
            int length = (int) Math.min(tail - from, capacity() - offset);
            buffer.getBytes(offset, larger, (int) from & largerMask, length);
            from += length;
        }
        pool.release(buffer);
        buffer.wrap(larger);
        mask = largerMask;
    }
}
