package io.balsa.internal.client;

import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.StampedLock;
import org.jspecify.annotations.Nullable;

/**
 * Calls whose outcome the loop knows and whose caller is told elsewhere: futures run whatever was chained to them, and that
 * must not happen on the loop. The calls themselves form the list, so that handing one over never fails and allocates nothing.
 */
public final class Completions {
    static final long STUCK_NS = 2_000_000;
    private static final int MAX_DOUBLINGS = 6;
    /** After so many checks without progress even the spare threads do not run, and the loop wakes blocked threads itself. */
    private static final int STARVED_CHECKS = 2;

    private static final int TOLD_AT_ONCE = 64;
    /** For who waits for a result that there is no memory for. */
    private static final Outcome LOST = new Outcome.Unknown(Reason.CLOSED);

    private static final AtomicIntegerFieldUpdater<Completions> DRAINING =
            AtomicIntegerFieldUpdater.newUpdater(Completions.class, "draining");

    /** Who drains, as the loop knows it. Called on the loop thread; must not block. */
    public interface Consumer {
        /** A turn has resolved calls. */
        default void onReady() {}

        /** No waiting call has been taken for so long: a stage that was chained to a future blocks the draining thread. */
        default void onStuck(long stuckNs) {}

        /** The loop has turned for the last time. */
        default void end() {}

        /** Waits at most so long until every call is completed after {@link #end}. */
        default void awaitEnd(long timeoutNs) {}
    }

    /** Set before the loop starts. */
    WaitingResults results = WaitingResults.UNLIMITED;

    private final CallQueue queue;
    private Consumer consumer = new Consumer() {};

    /** Newest first; what the loop adds and whoever drains takes as a whole. */
    private final AtomicReference<@Nullable Waiter> newest = new AtomicReference<>();

    private final StampedLock taking = new StampedLock();
    /** Oldest first; guarded by {@link #taking}. */
    private @Nullable Waiter oldest;

    /** Threads in {@link #drain}, except while they yield. */
    private volatile int draining;

    private volatile long taken;
    private volatile @Nullable OutOfMemoryError outOfMemory;

    // Of the loop.
    private boolean isFresh;
    private long added;
    private boolean wasDrained = true;
    private long stuckSinceNs;
    private long checkedAtNs;
    /** Checks in a row that found no progress. */
    private byte stuckChecks;

    private long lastTaken;

    Completions(CallQueue queue) {
        this.queue = queue;
    }

    /** Who drains. Set before the loop starts. */
    public void consumer(Consumer drains) {
        this.consumer = drains;
    }

    /** Hands a resolved call over. It counts as pending until it is taken from here. Loop thread. */
    void add(Waiter call) {
        if (call.resolve() && stuckChecks >= STARVED_CHECKS && call.tryWake()) {
            return;
        }
        queue.releaseCalls(-1);
        results.add(call.resultLength());
        Waiter seen;
        do {
            seen = newest.get();
            call.next = seen;
        } while (!newest.compareAndSet(seen, call));
        added++;
        isFresh = true;
    }

    /** Ends a turn: one signal for all that it resolved. Loop thread. */
    void flush(long nowNs) {
        if (isFresh) {
            isFresh = false;
            consumer.onReady();
        }
        long present = taken;
        // The loop may have slept since its last turn, which is no delay of the calls that it resolved now.
        if (present != lastTaken || present == added || wasDrained) {
            stuckChecks = 0;
            lastTaken = present;
            stuckSinceNs = nowNs;
            checkedAtNs = nowNs;
        } else if (nowNs - checkedAtNs >= STUCK_NS) {
            checkedAtNs = nowNs;
            stuckChecks = (byte) Math.min(stuckChecks + 1, MAX_DOUBLINGS);
            consumer.onStuck(nowNs - stuckSinceNs);
        }
        wasDrained = present == added;
        OutOfMemoryError error = outOfMemory;
        if (error != null) {
            outOfMemory = null;
            throw error;
        }
    }

    /**
     * This process has no memory left, as somebody found out who was to be told something. The loop ends with that error: a node
     * that cannot tell its callers would seem to run. Any thread.
     */
    public void ranOutOfMemory(OutOfMemoryError error) {
        outOfMemory = error;
    }

    /** Until {@link #flush} must check again. If even spare threads take nothing, they may lack the processor that this loop uses. Loop thread. */
    long idleNs() {
        return isEmpty() ? Long.MAX_VALUE : STUCK_NS << stuckChecks;
    }

    /** So many more threads count as pending calls, or fewer if negative. Any thread. */
    void countAsPending(int threads) {
        queue.releaseCalls(-threads);
    }

    /** How many calls were taken to be told. Any thread. */
    long taken() {
        return taken;
    }

    /** Whether no call waits or is being taken. Any thread; never blocks, because the loop asks too. */
    public boolean isEmpty() {
        long stamp = newest.get() != null ? 0 : taking.tryWriteLock();
        if (stamp == 0) {
            return false;
        }
        try {
            return oldest == null;
        } finally {
            taking.unlockWrite(stamp);
        }
    }

    /** Whether every call is completed, with its dependent stages. A thread that only waits for a carrier does not count. */
    boolean isDrained() {
        return isEmpty() && draining == 0;
    }

    /**
     * Tells every waiting call its outcome. Any thread but the loop.
     *
     * <p>An interrupt that one caller's chain leaves behind is kept from the next one's, and given back in the end.
     *
     * @return how many
     */
    public int drain() {
        int told = 0;
        boolean isInterrupted = false;
        DRAINING.incrementAndGet(this);
        try {
            for (Waiter call = take(); call != null; call = take()) {
                queue.releaseCalls(1);
                results.remove(call.resultLength());
                complete(call);
                isInterrupted |= Thread.interrupted();
                told++;
                if (told % TOLD_AT_ONCE == 0) {
                    letOthersRun();
                }
            }
        } finally {
            DRAINING.decrementAndGet(this);
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
        return told;
    }

    /** Whoever was told runs now, and not behind thousands of others. */
    private void letOthersRun() {
        DRAINING.decrementAndGet(this);
        try {
            Thread.yield();
        } finally {
            DRAINING.incrementAndGet(this);
        }
    }

    /** Runs the dependent stages of a future on this thread. */
    void complete(Waiter call) {
        CompletableFuture<Outcome> future = call.future();
        try {
            if (future == null) {
                call.wake();
            } else {
                future.complete(outcomeOf(call));
            }
        } catch (OutOfMemoryError e) {
            ranOutOfMemory(e);
        }
    }

    /** Whoever waits must not wait forever, nor be told more than is known. */
    private Outcome outcomeOf(Waiter call) {
        try {
            return call.outcome();
        } catch (OutOfMemoryError e) {
            ranOutOfMemory(e);
            return LOST;
        }
    }

    /** One at a time: what is chained to a future may wait for a call behind it, which somebody else can tell then. */
    private @Nullable Waiter take() {
        long stamp = CallQueue.acquire(taking);
        try {
            if (oldest == null) {
                oldest = reversed(newest.getAndSet(null));
            }
            Waiter call = oldest;
            if (call != null) {
                oldest = call.next;
                call.next = null;
                taken++;
            }
            return call;
        } finally {
            taking.unlockWrite(stamp);
        }
    }

    private static @Nullable Waiter reversed(@Nullable Waiter newestFirst) {
        Waiter oldestFirst = null;
        Waiter call = newestFirst;
        while (call != null) {
            Waiter next = call.next;
            call.next = oldestFirst;
            oldestFirst = call;
            call = next;
        }
        return oldestFirst;
    }
}
