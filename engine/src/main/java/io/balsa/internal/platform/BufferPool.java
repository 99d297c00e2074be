package io.balsa.internal.platform;

import java.util.Arrays;
import java.util.Objects;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Lends heap buffers to event loops, so that an idle loop holds none. Lengths are powers of two. What is lent is not cleared, and not
 * tracked: a buffer that never comes back is left to the garbage collector.
 *
 * <p>Not thread-safe, and no method blocks. The loops that share a pool must never run at the same time, as on one carrier. Callers' threads
 * do not use it, and neither does the constructor of a loop.
 */
public final class BufferPool {
    private static final int MIN_BITS = 6;
    private static final int MAX_BITS = 30;
    private static final int MAX_SPARE_WRAPPERS = 1024;
    private static final byte[] NO_BYTES = new byte[0];

    /** For loops that share nothing. It keeps nothing, so any thread may use it. */
    public static final BufferPool NONE = new BufferPool(0, Long.MAX_VALUE, false);

    private final long maxIdleBytes;
    private final long tailBudget;
    private final boolean isElastic;

    /** By the binary logarithm of their bytes. */
    private final Stack[] idleByteArrays = stacks();

    private final Stack[] idleLongArrays = stacks();
    private final Stack wrappers = new Stack();
    private long idleBytes;
    private long tailBytes;

    /** @param maxIdleBytes most bytes of returned buffers that are kept for the next borrower */
    public BufferPool(long maxIdleBytes) {
        this(maxIdleBytes, Long.MAX_VALUE);
    }

    /** @param tailBudget see {@link #hasRoomForTails} */
    public BufferPool(long maxIdleBytes, long tailBudget) {
        this(maxIdleBytes, tailBudget, true);
    }

    private BufferPool(long maxIdleBytes, long tailBudget, boolean isElastic) {
        if (maxIdleBytes < 0) {
            throw new IllegalArgumentException("maxIdleBytes is " + maxIdleBytes + ", and must not be negative");
        }
        this.maxIdleBytes = maxIdleBytes;
        this.tailBudget = tailBudget;
        this.isElastic = isElastic;
    }

    /** Whether its loops borrow memory as their load needs it. Otherwise they allocate their largest buffers at the start. */
    public boolean isElastic() {
        return isElastic;
    }

    /** A buffer without capacity, for {@link #grow}. */
    public static UnsafeBuffer emptyBuffer() {
        return new UnsafeBuffer(NO_BYTES);
    }

    /** A buffer of at least that capacity, with any content. */
    public UnsafeBuffer take(int minCapacity) {
        byte[] bytes = takeBytes(minCapacity);
        if (wrappers.size == 0) {
            return new UnsafeBuffer(bytes);
        }
        UnsafeBuffer buffer = (UnsafeBuffer) wrappers.pop();
        buffer.wrap(bytes);
        return buffer;
    }

    /** Takes back what {@link #take} returned. The caller must not use the object again. */
    public void give(UnsafeBuffer buffer) {
        boolean isLent = buffer.capacity() > 0;
        release(buffer);
        if (isLent && maxIdleBytes > 0 && wrappers.size < MAX_SPARE_WRAPPERS) {
            wrappers.push(buffer);
        }
    }

    /** Gives a buffer at least that capacity. Its first {@code keptBytes} stay, and so do flyweights that wrap it. */
    public void grow(UnsafeBuffer buffer, int minCapacity, int keptBytes) {
        if (buffer.capacity() < minCapacity) {
            byte[] larger = takeBytes(minCapacity);
            buffer.getBytes(0, larger, 0, keptBytes);
            release(buffer);
            buffer.wrap(larger);
        }
    }

    /** Takes back the memory of a buffer. The caller keeps the object, without capacity. */
    public void release(UnsafeBuffer buffer) {
        byte[] bytes = buffer.byteArray();
        buffer.wrap(NO_BYTES);
        if (bytes != null) {
            giveBytes(bytes);
        }
    }

    /** An array of at least that length, with any content. */
    public byte[] takeBytes(int minLength) {
        int bits = bitsFor(minLength);
        Object idle = pop(idleByteArrays, bits);
        return idle != null ? (byte[]) idle : new byte[bits > MAX_BITS ? minLength : 1 << bits];
    }

    /** Takes back an array that the caller does not use again. */
    public void giveBytes(byte[] bytes) {
        keep(idleByteArrays, bytes, bytes.length);
    }

    /** An array of at least that length, with any content. */
    public long[] takeLongs(int minLength) {
        int bits = bitsFor((long) minLength * Long.BYTES);
        Object idle = pop(idleLongArrays, bits);
        return idle != null ? (long[]) idle : new long[bits > MAX_BITS ? minLength : (1 << bits) / Long.BYTES];
    }

    /** Takes back an array that the caller does not use again. */
    public void giveLongs(long[] longs) {
        keep(idleLongArrays, longs, (long) longs.length * Long.BYTES);
    }

    /** Bytes of the buffers that wait for a borrower. */
    public long idleBytes() {
        return idleBytes;
    }

    /** The tail of a log has grown by so many bytes, or shrunk. */
    public void onTailResized(long bytes) {
        tailBytes += bytes;
    }

    /** Of the tails of all logs together. */
    public long tailBytes() {
        return tailBytes;
    }

    /** Whether tails may grow for entries that could also be read from the journal. */
    public boolean hasRoomForTails() {
        return tailBytes < tailBudget;
    }

    private void keep(Stack[] stacks, Object array, long bytes) {
        int bits = bitsFor(bytes);
        if (bytes != 1L << bits || bits > MAX_BITS || bytes > maxIdleBytes) {
            return;
        }
        // Larger buffers make way, or one burst would fill the pool for good with sizes that nobody asks for.
        for (int larger = MAX_BITS; larger > bits && idleBytes + bytes > maxIdleBytes; larger--) {
            if (pop(idleByteArrays, larger) == null) {
                pop(idleLongArrays, larger);
            }
        }
        if (idleBytes + bytes <= maxIdleBytes) {
            stacks[bits].push(array);
            idleBytes += bytes;
        }
    }

    private @Nullable Object pop(Stack[] stacks, int bits) {
        if (bits > MAX_BITS || stacks[bits].size == 0) {
            return null;
        }
        idleBytes -= 1L << bits;
        return stacks[bits].pop();
    }

    private static int bitsFor(long bytes) {
        return Long.SIZE - Long.numberOfLeadingZeros(Math.max(bytes, 1 << MIN_BITS) - 1);
    }

    private static Stack[] stacks() {
        Stack[] stacks = new Stack[MAX_BITS + 1];
        for (int bits = 0; bits < stacks.length; bits++) {
            stacks[bits] = new Stack();
        }
        return stacks;
    }

    /** The buffer that came back last is lent first, because it is still in the cache. */
    private static final class Stack {
        private @Nullable Object[] items = new Object[1];
        private int size;

        void push(Object item) {
            if (size == items.length) {
                items = Arrays.copyOf(items, 2 * size);
            }
            items[size++] = item;
        }

        Object pop() {
            Object item = Objects.requireNonNull(items[--size]);
            items[size] = null;
            return item;
        }
    }
}
