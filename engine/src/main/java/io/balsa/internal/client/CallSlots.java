package io.balsa.internal.client;

import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The slots of {@code balsa.limits.max-pending-calls} calls. Any thread takes and returns them. They are made in chunks as
 * they are first needed.
 *
 * <p>Slots are taken in the order of their ids. Thousands of open calls do not fit the processor's cache, but it fetches ahead what is read in
 * order: the slots here, and what the leader keeps for each id. A stack would shuffle them. A few calls use the same slots again and again.
 */
final class CallSlots {
    private static final int CHUNK = 256;
    /** For calls that the engine makes itself: others may wait for them, so they never wait for a slot that others have. */
    static final int RESERVED = 4;

    private final Call[][] chunks;
    private final int maxCalls;
    /** A bit for each slot that is free. */
    private final AtomicLongArray free;
    /** Free slots that nobody searches for. A thread that lowers it finds one, so a refusal is exact and needs no search. */
    private final AtomicInteger unclaimed = new AtomicInteger();

    private final ReentrantLock growing = new ReentrantLock();
    private final int firstGeneration;
    private final Queue<Call> reserved = new ConcurrentLinkedQueue<>();
    private volatile int made;
    /** The word of {@link #free} where a search begins. Threads race for it: any value that it had will do. */
    private int cursor;

    /**
     * @param firstGeneration of every slot; from chance, so that an answer meant for an earlier life of this node finds
     *     nobody
     */
    CallSlots(int maxCalls, int firstGeneration) {
        this.maxCalls = maxCalls + RESERVED;
        this.chunks = new Call[(this.maxCalls + CHUNK - 1) / CHUNK][];
        this.free = new AtomicLongArray(Math.ceilDiv(this.maxCalls, Long.SIZE));
        this.firstGeneration = firstGeneration;
        for (int i = 0; i < RESERVED; i++) {
            Call call = Objects.requireNonNull(take());
            call.isReserved = true;
            reserved.add(call);
        }
    }

    /** A free slot for a call of the engine itself, or null when all of these are taken. Any thread. */
    @Nullable
    Call takeReserved() {
        return reserved.poll();
    }

    /** A free slot, or null when all are taken. Any thread. */
    @Nullable
    Call take() {
        for (; ; ) {
            int count = unclaimed.get();
            if (count > 0 && unclaimed.compareAndSet(count, count - 1)) {
                return search();
            }
            if (count == 0 && !grow()) {
                return null;
            }
        }
    }

    private Call search() {
        for (int word = cursor; ; ) {
            long bits = free.get(word);
            if (bits == 0) {
                word = (word + 1) * Long.SIZE < made ? word + 1 : 0;
                cursor = word;
            } else if (free.compareAndSet(word, bits, bits & (bits - 1))) {
                return get(word * Long.SIZE + Long.numberOfTrailingZeros(bits));
            }
        }
    }

    /** Gives a slot back. Any thread. */
    void release(Call call) {
        call.clear();
        if (call.isReserved) {
            reserved.add(call);
        } else {
            setFree(call.id);
        }
    }

    /** The slot of an id that came from {@link #take}. */
    Call get(int id) {
        return chunks[id / CHUNK][id % CHUNK];
    }

    /** How many slots exist so far; their ids are below. */
    int made() {
        return made;
    }

    private void setFree(int id) {
        free.accumulateAndGet(id / Long.SIZE, 1L << id, (bits, bit) -> bits | bit);
        unclaimed.incrementAndGet();
    }

    /** @return whether a slot is free now */
    private boolean grow() {
        growing.lock();
        try {
            if (unclaimed.get() > 0) {
                return true;
            }
            int from = made;
            if (from == maxCalls) {
                return false;
            }
            Call[] chunk = new Call[Math.min(maxCalls - from, CHUNK)];
            for (int i = 0; i < chunk.length; i++) {
                chunk[i] = new Call(from + i, firstGeneration);
            }
            chunks[from / CHUNK] = chunk;
            made = from + chunk.length;
            for (Call call : chunk) {
                setFree(call.id);
            }
            return true;
        } finally {
            growing.unlock();
        }
    }
}
