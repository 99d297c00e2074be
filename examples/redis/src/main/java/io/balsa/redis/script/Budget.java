package io.balsa.redis.script;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The time and memory of one run of a script, or of a transaction with scripts. Every loop whose length a script controls calls {@link #step},
 * and every allocation {@link #charge}. Both throw {@link Stopped}. Used by one thread at a time.
 *
 * <p>Charges add up until they exceed what the run has reserved of the node's {@link ScriptCapacity}. Then a {@link Census} replaces the sum with
 * what the script can still reach, and the reservation is adjusted to that.
 */
public final class Budget implements AutoCloseable {
    static final int LONGEST_STRING = Integer.MAX_VALUE - 64;

    /** Steps between two checks of the clock: a few microseconds. */
    private static final int STEPS = 512;
    /** Copying or comparing two to this power of bytes is a step. */
    private static final int BYTES_PER_STEP_BITS = 4;

    private static final long SLICE_NS = 2_000_000;
    private static final long PAUSE_NS = 1_000;
    /** How often a script that waits for a processor checks whether it has to end. */
    private static final long WAIT_MS = 250;

    private static final long MIN_HEADROOM = 32 << 10;

    private final long timeoutNs;
    private final long memoryBytes;
    private final ScriptCapacity capacity;
    private final BooleanSupplier isKilled;
    private long startNs = System.nanoTime();
    private long sliceStartNs = startNs;
    private long stepsLeft = STEPS;
    private boolean hasProcessor;

    /** The last census plus all charges since, including {@link #heldBytes}. */
    private long usedBytes;
    /** What no census sees: writes and replies. */
    private long heldBytes;

    private long reservedBytes;
    private long copiedBytes;
    private int censuses;
    private @Nullable HeapObject root;

    /**
     * @param timeoutNs   how long the run may take
     * @param memoryBytes what it may hold at a time: strings, tables, its reply and its writes
     * @param isKilled    whether the run has to end; polled
     */
    public Budget(long timeoutNs, long memoryBytes, ScriptCapacity capacity, BooleanSupplier isKilled) {
        this.timeoutNs = timeoutNs;
        this.memoryBytes = memoryBytes;
        this.capacity = capacity;
        this.isKilled = isKilled;
    }

    /** For the tables that all runs share. */
    static Budget unlimited() {
        return new Budget(
                Long.MAX_VALUE, Long.MAX_VALUE, new ScriptCapacity(Long.MAX_VALUE, Integer.MAX_VALUE), () -> false);
    }

    static int stringLength(long length) {
        if (length > LONGEST_STRING) {
            throw new Stopped("it makes a string of 2 GiB or more, whatever balsa.server.script-memory allows");
        }
        return (int) length;
    }

    /** The time so far does not count. */
    public void restartClock() {
        startNs = System.nanoTime();
        sliceStartNs = startNs;
    }

    double elapsedSeconds() {
        return (System.nanoTime() - startNs) / 1e9;
    }

    /** Counts work of some nanoseconds. */
    void step() {
        if (--stepsLeft <= 0) {
            check();
        }
    }

    /** Counts a pass over so many bytes. Counting too much only reads the clock sooner. */
    void scan(long bytes) {
        stepsLeft -= bytes >> BYTES_PER_STEP_BITS;
        step();
    }

    /** Counts a comparison or a conversion of the value. */
    void touch(Object value) {
        if (value instanceof Bytes text) {
            scan(text.length());
        }
    }

    /** Ends the run if it is killed or late, and lets other threads run if its slice is over. */
    public void check() {
        stepsLeft = STEPS;
        if (requireTime() - sliceStartNs > SLICE_NS) {
            takeTurn();
        }
    }

    private long requireTime() {
        if (isKilled.getAsBoolean()) {
            throw new Stopped("it was ended with SCRIPT KILL");
        }
        long nowNs = System.nanoTime();
        if (nowNs - startNs > timeoutNs) {
            throw new Stopped(
                    "it takes longer than balsa.server.script-timeout allows (" + timeoutNs / 1_000_000 + " ms)");
        }
        return nowNs;
    }

    /**
     * Virtual threads are not preempted, and two that only yield can keep a carrier between them. So a long script parks after each slice, and
     * queues with the other long scripts: however many there are, a client waits for one slice at most.
     */
    private void takeTurn() {
        releaseProcessor();
        LockSupport.parkNanos(PAUSE_NS);
        try {
            while (!capacity.processors().tryAcquire(WAIT_MS, TimeUnit.MILLISECONDS)) {
                requireTime();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new Stopped("its connection is closing");
        }
        hasProcessor = true;
        sliceStartNs = requireTime();
    }

    /** Runs something that blocks, while other scripts have the processor. The time counts against the limit, but not against the slice. */
    public <T> T await(Supplier<T> blocking) {
        long beforeNs = System.nanoTime();
        releaseProcessor();
        T result = blocking.get();
        sliceStartNs += System.nanoTime() - beforeNs;
        return result;
    }

    /** To be called before the thread waits for something that another script may hold up. */
    public void releaseProcessor() {
        if (hasProcessor) {
            hasProcessor = false;
            capacity.processors().release();
        }
    }

    /** Where a census begins; null while no script runs. */
    void root(@Nullable HeapObject newRoot) {
        root = newRoot;
    }

    /** Counts an allocation, before it is made. */
    void charge(long bytes) {
        scan(bytes);
        if (bytes > reservedBytes - usedBytes) {
            makeRoom(bytes);
        }
        usedBytes += bytes;
    }

    /** Takes back the charge of something that is known to be garbage. */
    void refund(long bytes) {
        usedBytes -= bytes;
    }

    /** Counts memory outside of Lua's values, such as recorded writes. A negative number gives it back. */
    public void hold(long bytes) {
        if (bytes > 0) {
            charge(bytes);
        } else {
            refund(-bytes);
        }
        heldBytes += bytes;
    }

    /**
     * Sets what the copies of the run's keys take, or the compiler. That is not the script's doing, so it counts only against the memory of all
     * scripts. Does not block.
     *
     * @return false when there is no room; nothing has changed then
     */
    public boolean tryHoldCopies(long bytes) {
        if (bytes != copiedBytes && !capacity.reserve(bytes - copiedBytes, reservedBytes + copiedBytes)) {
            return false;
        }
        copiedBytes = bytes;
        return true;
    }

    /** As {@link #tryHoldCopies}, but gives up the room of garbage if it has to, and ends the run if that is not enough. */
    public void holdCopies(long bytes) {
        if (!tryHoldCopies(bytes)) {
            reserve(Math.min(reservedBytes, measure()));
            if (!tryHoldCopies(bytes)) {
                throw nodeIsFull();
            }
        }
    }

    /** Bytes that the run holds now. */
    long measure() {
        usedBytes = heldBytes + (root == null ? 0 : new Census(++censuses, this).measure(root));
        return usedBytes;
    }

    private void makeRoom(long bytes) {
        long live = reservedBytes == 0 ? usedBytes : measure();
        if (bytes > memoryBytes - live) {
            throw new Stopped("its strings, tables, reply and writes take more than balsa.server.script-memory allows ("
                    + memoryBytes + " bytes)");
        }
        long needed = live + bytes;
        // Headroom in proportion keeps the cost of censuses proportional to the allocations.
        long headroom = Math.min(memoryBytes - needed, needed / 2 + MIN_HEADROOM);
        while (!reserve(needed + headroom)) {
            if (headroom == 0) {
                throw nodeIsFull();
            }
            headroom /= 4;
        }
    }

    private boolean reserve(long bytes) {
        boolean isReserved = capacity.reserve(bytes - reservedBytes, reservedBytes + copiedBytes);
        if (isReserved) {
            reservedBytes = bytes;
        }
        return isReserved;
    }

    private Stopped nodeIsFull() {
        return new Stopped("the scripts that run on this node and the copies of their keys take more than"
                + " balsa.server.script-memory-total allows (" + capacity.memoryBytes() + " bytes)");
    }

    /** Gives back what the run has reserved. */
    @Override
    public void close() {
        releaseProcessor();
        reserve(0);
        tryHoldCopies(0);
    }
}
