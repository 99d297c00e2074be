package io.balsa.internal.client;

import static io.balsa.internal.client.CallBuffer.USUAL_BATCH_LENGTH;
import static io.balsa.spi.CommandBatch.PREFIX_LENGTH;

import io.balsa.api.Reason;
import io.balsa.config.LimitsConfig;
import io.balsa.internal.eventloop.Wakeup;
import io.balsa.spi.ReplicationThreads;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.StampedLock;
import java.util.function.IntSupplier;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * Calls that the loop has not taken yet. Callers copy or encode their commands into the open batch, which is sent as it is. A lock covers that and
 * nothing else. The loop only tries the lock when it takes calls, so a caller that loses its processor does not stall a turn.
 *
 * <p>Nothing here waits for room: beyond a limit a call is refused. Any thread.
 */
final class CallQueue {
    /** Sums of times must not overflow. */
    private static final long FOREVER_NS = Long.MAX_VALUE / 4;

    private static final int LOCK_TRIES = 64;
    private static final long LOCK_PAUSE_NS = 10_000;
    private static final long LOCK_QUEUE_NS = 100_000_000;

    private final StampedLock lock = new StampedLock();
    private final NanoClock clock;
    private final int maxPendingCalls;
    private final int maxQueuedBytes;
    private final long maxBytes;
    private final int commandsPerTurn;

    // Written under the lock.
    private @Nullable Request first;
    private @Nullable Request last;
    private @Nullable Request open;
    private long placedCalls;
    private final AtomicLong placedBytes = new AtomicLong();
    private volatile long takenBytes;
    private volatile boolean isWaiting;
    private volatile boolean isEnded;

    private final AtomicLong endedCalls = new AtomicLong();
    private final AtomicLong endedBytes = new AtomicLong();

    private final RequestPool pool;

    private Wakeup wakeup = () -> {};
    private volatile int maxBatchLength;
    private volatile int congested;

    /** Under a lasting overload, calls with a shorter timeout would be too late. One for each {@link CallKinds#throttleOf throttle}; null before the first. */
    private volatile @Nullable AtomicLongArray leastTimeoutsNs;

    private volatile boolean isClosed;

    /** When the first of the callers that wait for room last tried. */
    volatile long retriedAtNs;

    /** The replica of this process, or the last answer of the leader; null in a client that has not asked. */
    volatile @Nullable IntSupplier versionInForce;

    CallQueue(LimitsConfig limits, NanoClock clock) {
        this.clock = clock;
        maxPendingCalls = limits.maxPendingCalls();
        maxQueuedBytes = limits.submitRingBytes();
        maxBytes = (long) maxQueuedBytes + limits.backlogs().maxHeldBytes();
        commandsPerTurn = limits.commandsPerTurn();
        maxBatchLength = batchLimit(limits);
        pool = new RequestPool(maxQueuedBytes, this::wake);
    }

    /** Longest batch with these limits. It is no longer than the longest command, so it fits wherever that does. */
    static int batchLimit(LimitsConfig limits) {
        return Math.min(USUAL_BATCH_LENGTH, limits.maxCommandLength());
    }

    /** How a loop that sleeps is woken. Set before the first call. */
    void wakeup(Wakeup loop) {
        wakeup = loop;
    }

    Wakeup wakeup() {
        return wakeup;
    }

    long nowNs() {
        return clock.nanoTime();
    }

    static long deadlineNs(long nowNs, long timeoutNs) {
        return nowNs + Math.clamp(timeoutNs, 0, FOREVER_NS);
    }

    /** Before a call is queued. @return what {@link #unlock} needs */
    long lock() {
        return acquire(lock);
    }

    /** As {@link #lock}, or 0 if another thread holds it. */
    long tryLock() {
        return lock.tryWriteLock();
    }

    /** Takes a lock that a loop shares with callers. Its holders must never block. */
    static long acquire(StampedLock lock) {
        long stamp = lock.tryWriteLock();
        return stamp != 0 ? stamp : awaitLock(lock);
    }

    /**
     * A thread ahead in the lock's queue may lack a carrier; see {@link ReplicationThreads}. So a loop stays out of that queue, and a caller leaves
     * it after a while. The holder only copies, so it never loses its carrier.
     */
    private static long awaitLock(StampedLock lock) {
        try {
            while (!ReplicationThreads.isCurrent()) {
                long stamp = lock.tryWriteLock(LOCK_QUEUE_NS, TimeUnit.NANOSECONDS);
                if (stamp != 0) {
                    return stamp;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        for (int tries = 1; ; tries++) {
            long stamp = lock.tryWriteLock();
            if (stamp != 0) {
                return stamp;
            }
            if (tries % LOCK_TRIES == 0) {
                LockSupport.parkNanos(lock, LOCK_PAUSE_NS);
            } else {
                Thread.onSpinWait();
            }
        }
    }

    /** The loop sleeps only after one more turn: that finds the lock free and the call there, or this thread sees it asleep. */
    void unlock(long stamp) {
        lock.unlockWrite(stamp);
        wake();
    }

    private void wake() {
        wakeup.wake();
    }

    /** Why so many calls of so many bytes are refused, or null. Under the lock. */
    @Nullable
    Reason refusal(int kind, int calls, int bytes, long timeoutNs) {
        if (kind == CallKinds.SESSION) {
            // There are few, and calls that were taken before wait for them.
            return isEnded ? Reason.CLOSED : null;
        }
        if (isClosed) {
            return Reason.CLOSED;
        }
        long placed = placedBytes.getPlain() + bytes;
        boolean isFull = (congested & kind) != 0
                || wouldBeLate(kind, timeoutNs)
                || placedCalls + calls - endedCalls.get() > maxPendingCalls
                || placed - takenBytes > maxQueuedBytes
                || placed - endedBytes.get() > maxBytes;
        return isFull ? Reason.BUSY : null;
    }

    /** Whether the calls before a new one would outlast its timeout (Rule 90). */
    boolean wouldBeLate(int kind, long timeoutNs) {
        AtomicLongArray least = leastTimeoutsNs;
        int slot = least == null ? -1 : CallKinds.throttleOf(kind);
        return least != null && slot >= 0 && Math.max(0, timeoutNs) < least.get(slot);
    }

    /** Whether an empty queue takes that much at once. */
    boolean couldTake(int calls, int bytes) {
        return calls <= maxPendingCalls && bytes <= maxQueuedBytes;
    }

    /** The open batch, or a new request. Each stream has its own open batch. Under the lock. */
    Request requestFor(@Nullable CallStream stream, int kind, int length, long nowNs, long timeoutNs) {
        long deadlineNs = deadlineNs(nowNs, timeoutNs);
        Request batch = stream == null ? open : stream.open;
        CallStream.Segment segment = stream == null ? null : stream.segment();
        if (batch != null
                && batch.accepts(kind, segment, deadlineNs)
                && batch.count() < commandsPerTurn
                && batch.fits(length, maxBatchLength)) {
            batch.onJoined(deadlineNs);
            return batch;
        }
        return pool.take(kind, length).onBegun(kind, segment, nowNs, deadlineNs);
    }

    /** Whether a request from {@link #requestFor} also takes a call of this length. Under the lock. */
    boolean fits(Request request, int length) {
        return request.count() == 0 || request.fits(length, maxBatchLength);
    }

    /** After the payload is in place: a buffer that throws leaves nothing behind. Under the lock. */
    void added(Request request, int length, Object caller, long correlationId) {
        request.add(length, caller, correlationId);
        placedBytes.setRelease(placedBytes.getPlain() + PREFIX_LENGTH + length);
        placedCalls += isLimited(request) ? 1 : 0;
        if (request.count() > 1) {
            return;
        }
        if (last == null) {
            first = request;
            isWaiting = true;
        } else {
            last.next = request;
        }
        last = request;
        // Only in a stream is a read ordered with commands in flight, so only there does it end the batch.
        CallStream stream = request.stream();
        if (stream != null) {
            stream.open = request.kind() == CallKinds.SUBMIT ? request : null;
        } else if (request.kind() == CallKinds.SUBMIT || request.kind() == CallKinds.PLAIN) {
            open = request;
        } else if (request.kind() == CallKinds.CLUSTER || request.kind() == CallKinds.RESERVED) {
            open = null;
        }
    }

    /**
     * Takes the oldest requests, as far as they are complete or have expired. Loop thread.
     *
     * @return the first, linked to the others; null when there is none, or a caller holds the lock and wakes the loop afterwards
     */
    @Nullable
    Request take(long nowNs) {
        for (int tries = 0; isWaiting && tries < LOCK_TRIES; tries++) {
            long stamp = lock.tryWriteLock();
            if (stamp != 0) {
                try {
                    return detach(nowNs, false);
                } finally {
                    lock.unlockWrite(stamp);
                }
            }
            Thread.onSpinWait();
        }
        return null;
    }

    /** Refuses every later call, and takes all requests as {@link #take} does. Loop thread. */
    @Nullable
    Request end() {
        long stamp = lock();
        try {
            isClosed = true;
            isEnded = true;
            return detach(0, true);
        } finally {
            lock.unlockWrite(stamp);
        }
    }

    private @Nullable Request detach(long nowNs, boolean all) {
        Request taken = first;
        Request end = null;
        long bytes = 0;
        Request request = first;
        for (int calls = 0; request != null && (all || calls < commandsPerTurn); request = request.next) {
            if (request == open) {
                // Also with an open claim, or new claims could keep the batch here for ever.
                open = null;
            }
            CallStream stream = request.stream();
            if (stream != null && request == stream.open) {
                stream.open = null;
            }
            if (!all && request.hasOpenClaims() && nowNs - request.deadlineNs() < 0) {
                break;
            }
            calls += request.count();
            bytes += request.size();
            end = request;
        }
        if (end == null) {
            return null;
        }
        end.next = null;
        first = request;
        takenBytes = takenBytes + bytes;
        if (request == null) {
            last = null;
            isWaiting = false;
        }
        return taken;
    }

    /** An empty request for the loop's own use. */
    Request spare() {
        long stamp = lock();
        try {
            return pool.take(CallKinds.SUBMIT, 0);
        } finally {
            lock.unlockWrite(stamp);
        }
    }

    /** Returns a request to the pool. Loop thread, or under the lock. */
    void recycle(Request request) {
        pool.recycle(request);
    }

    /**
     * Leaves the pooled requests to the garbage collector. They do not go to a {@code BufferPool}, because callers' threads fill them. Does
     * nothing while a caller holds the lock. Loop thread.
     */
    void releaseBuffers() {
        long stamp = lock.tryWriteLock();
        if (stamp != 0) {
            pool.clear();
            lock.unlockWrite(stamp);
        }
    }

    /** As {@link #releaseBuffers}, if the present load needs far fewer requests than an earlier one has left. */
    void trimBuffers() {
        long stamp = lock.tryWriteLock();
        if (stamp != 0) {
            pool.trim();
            lock.unlockWrite(stamp);
        }
    }

    private static boolean isLimited(Request request) {
        return request.kind() != CallKinds.SESSION;
    }

    /** So many more calls of a request have their outcomes. Loop thread. */
    void release(Request request, int calls) {
        releaseCalls(isLimited(request) ? calls : 0);
        if (calls == request.unanswered()) {
            releaseBytes(request.size());
        }
    }

    /** So many calls count no more against the limit; negative for calls that count again. */
    void releaseCalls(int calls) {
        endedCalls.addAndGet(calls);
    }

    /** So many bytes count no more against the limit. Loop thread. */
    void releaseBytes(int bytes) {
        endedBytes.setRelease(endedBytes.getPlain() + bytes);
    }

    int maxBatchLength() {
        return maxBatchLength;
    }

    /** Batches grow to this length at most from now on. Loop thread. */
    void limitBatches(int length) {
        maxBatchLength = length;
    }

    /** Refuses the calls of that {@link CallKinds#throttleOf throttle} with a shorter timeout from now on. Loop thread. */
    void requireTimeout(int slot, long leastNs) {
        AtomicLongArray least = leastTimeoutsNs;
        if (least == null && leastNs > 0) {
            least = new AtomicLongArray(CallKinds.THROTTLES);
            leastTimeoutsNs = least;
        }
        if (least != null && least.getPlain(slot) != leastNs) {
            least.setRelease(slot, leastNs);
        }
    }

    /** Refuses calls of that kind until told otherwise. Loop thread. */
    void congested(int kind, boolean isCongested) {
        int present = congested;
        int wanted = isCongested ? present | kind : present & ~kind;
        if (wanted != present) {
            congested = wanted;
        }
    }

    /** Refuses every later call, except those for the session of this process. */
    void close() {
        isClosed = true;
    }

    boolean isClosed() {
        return isClosed;
    }

    boolean isWaiting() {
        return isWaiting;
    }

    int waitingBytes() {
        long taken = takenBytes;
        return Math.clamp(placedBytes.get() - taken, 0, Integer.MAX_VALUE);
    }
}
