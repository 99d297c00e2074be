package io.balsa.internal.eventloop;

import io.balsa.internal.platform.FailureLog;
import io.balsa.spi.Arrivals;
import io.balsa.spi.ReplicationThreads;
import java.util.concurrent.locks.LockSupport;
import org.agrona.LangUtil;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * The shard of a node or a client. Its one loop shares transport and journal with no other, and so uses them directly. A round is one turn of
 * that loop. While a turn is blocked the shard only waits, because the loop may be in the middle of a call to its transport.
 */
public final class SingleLoopShard implements Loop {
    private final String name;
    private final Loop loop;
    private final LoopThread thread;
    private final long closeTimeoutNs;
    private final long warnAfterNs;
    private final FailureLog warnings = new FailureLog(LoopThread.LOGGER);

    private volatile @Nullable Thread waiting;
    private volatile boolean isRunnable;
    private int work;
    private long longBlocks;

    /**
     * @param name of the loop's thread
     * @param closeTimeoutNs how long calls in flight may take to end once the shard stops
     * @param warnAfterNs a loop that is blocked for so long is logged, with its stack
     */
    public SingleLoopShard(String name, Loop loop, NanoClock clock, long closeTimeoutNs, long warnAfterNs) {
        this(SchedulerHook.OF_THIS_JVM, name, loop, clock, closeTimeoutNs, warnAfterNs);
    }

    SingleLoopShard(
            @Nullable SchedulerHook hook,
            String name,
            Loop loop,
            NanoClock clock,
            long closeTimeoutNs,
            long warnAfterNs) {
        this.name = name;
        this.loop = loop;
        this.closeTimeoutNs = closeTimeoutNs;
        this.warnAfterNs = warnAfterNs;
        thread = new LoopThread(LoopThread.orFallback(hook), name, loop, clock, new Turns());
    }

    public LoopThread thread() {
        return thread;
    }

    @Override
    public int turn() {
        resume();
        // The shard must not sleep on a transport that is closed.
        return thread.hasEnded() ? 1 : work;
    }

    /** Runs one turn to its end, and throws what ended the loop. */
    private void resume() {
        while (!thread.resume()) {
            awaitRunnable();
        }
        Throwable failure = thread.failure();
        if (failure != null) {
            LangUtil.rethrowUnchecked(failure);
        }
    }

    private void awaitRunnable() {
        waiting = Thread.currentThread();
        while (!isRunnable) {
            // An interrupted thread does not park.
            Thread.interrupted();
            LockSupport.parkNanos(this, warnAfterNs);
            warnIfBlocked();
        }
        isRunnable = false;
        waiting = null;
    }

    private void warnIfBlocked() {
        try {
            Exception where = thread.reportBlock(warnAfterNs);
            if (where != null) {
                warnings.failed(
                        name + " has been blocked for " + warnAfterNs / 1_000_000
                                + " ms, and sends no heartbeats or replies meanwhile. "
                                + StackAdvice.on(
                                        where, "Move blocking work out of the state machine and the outcome handlers"),
                        ++longBlocks,
                        where);
            }
        } catch (OutOfMemoryError e) {
            // The loop needs its shard more than the warning.
        }
    }

    @Override
    public boolean isCurrent() {
        return thread.isCurrent();
    }

    @Override
    public boolean isLively() {
        return loop.isLively();
    }

    @Override
    public long idleNs() {
        return loop.idleNs();
    }

    @Override
    public long dueInNs() {
        return loop.dueInNs();
    }

    @Override
    public Arrivals arrivals() {
        return loop.arrivals();
    }

    @Override
    public void refuseCalls() {
        loop.refuseCalls();
    }

    @Override
    public void onStopping() {
        thread.stop(closeTimeoutNs);
    }

    @Override
    public boolean isQuiet() {
        return thread.hasEnded();
    }

    @Override
    public void finish(boolean inGoodOrder) {
        try {
            if (!thread.hasEnded()) {
                thread.abort(inGoodOrder);
                resume();
            }
        } finally {
            // No loop waits for this carrier any more, and its last log lines must be written before the process exits.
            ReplicationThreads.markCurrent(false);
        }
    }

    private final class Turns implements LoopThread.Owner {
        @Override
        public void takeTurn() {
            work = loop.turn();
        }

        @Override
        public void onRunnable() {
            isRunnable = true;
            LockSupport.unpark(waiting);
        }

        @Override
        public void onEnded(@Nullable Throwable failure) {}
    }

    @Override
    public void onBlocked(long ns) {}
}
