package io.balsa.internal.eventloop;

import io.balsa.spi.Loggers;
import io.balsa.spi.ReplicationThreads;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * The virtual thread of one event loop, from its first turn until it has finished. It runs only inside {@link #resume}, on the shard that calls
 * that, one turn at a time. A turn that blocks gives the shard back, and goes on in a later {@code resume}. The shard must take no lock that a
 * loop can hold, not even a logger's.
 *
 * <p>On the JDK's scheduler a datagram wakes a poller, which wakes a worker, which runs the loop. A shard waits on its sockets itself, so the
 * kernel wakes exactly the thread that goes on with the loop. Shard thread, unless a method says otherwise.
 */
public final class LoopThread {
    static final String LOGGER = "io.balsa.loop";
    private static final AtomicBoolean IS_FALLBACK_LOGGED = new AtomicBoolean();

    private final Loop loop;
    private final Owner owner;
    private final NanoClock clock;
    /** Null where turns are plain calls. */
    private final @Nullable Thread thread;

    /** Mounts the thread, and returns when it yields, blocks or ends. The JDK submits the same object each time. */
    private volatile @Nullable Runnable continuation;

    private volatile boolean isBetweenTurns = true;
    private volatile boolean isAbandoned;
    private volatile @Nullable Thread caller;
    private Phase phase = Phase.RUNNING;
    private boolean mustStop;
    private long stopByNs;
    private boolean mustEnd;
    private boolean inGoodOrder = true;
    private @Nullable Throwable failure;
    private boolean isBlocked;
    private boolean isBlockReported;
    private boolean isSuspended;
    private long blockedSinceNs;
    private long countedUntilNs;

    private enum Phase {
        RUNNING,
        /** Takes no new calls, and brings those in flight to their end. */
        STOPPING,
        /** Closes its resources, and is expected to block. */
        FINISHING,
        ENDED
    }

    /** The shard's side of a loop. */
    public interface Owner {
        /** Turns the loop once. On its thread. */
        void takeTurn();

        /** A turn that had blocked can go on. Any thread; must not block. */
        void onRunnable();

        /** The loop has finished, by this failure or none. On its thread. */
        void onEnded(@Nullable Throwable failure);
    }

    /** @param isVirtual false for plain calls, as in the simulator */
    public LoopThread(boolean isVirtual, String name, Loop loop, NanoClock clock, Owner owner) {
        this(isVirtual ? orFallback(SchedulerHook.OF_THIS_JVM) : null, name, loop, clock, owner);
    }

    LoopThread(@Nullable SchedulerHook hook, String name, Loop loop, NanoClock clock, Owner owner) {
        this.loop = loop;
        this.clock = clock;
        this.owner = owner;
        thread = hook == null ? null : hook.newThread(task -> schedule(task, hook.defaultScheduler()), name, this::run);
        if (thread != null) {
            thread.start();
        }
    }

    /** Logs once that there is no hook. */
    static @Nullable SchedulerHook orFallback(@Nullable SchedulerHook hook) {
        if (hook == null && !IS_FALLBACK_LOGGED.getAndSet(true)) {
            Loggers.getLogger(LOGGER)
                    .log(
                            System.Logger.Level.WARNING,
                            "event loops run on platform threads, because this JVM does not let Balsa schedule virtual"
                                    + " ones. A blocked loop is not reported, and holds up the other groups of its"
                                    + " host. Use JDK 25 with the flags of jvm.args");
        }
        return hook;
    }

    /** Runs the next turn, or more of the one that blocked. @return false when it is blocked */
    public boolean resume() {
        if (thread == null) {
            caller = Thread.currentThread();
            if (phase != Phase.ENDED && !isSuspended) {
                step();
            }
            return endResume(isSuspended);
        }
        if (isBlocked && phase.compareTo(Phase.FINISHING) < 0) {
            long nowNs = clock.nanoTime();
            loop.onBlocked(nowNs - countedUntilNs);
            countedUntilNs = nowNs;
        }
        isBetweenTurns = false;
        Objects.requireNonNull(continuation).run();
        return endResume(!isBetweenTurns && thread.isAlive());
    }

    private boolean endResume(boolean isBlockedNow) {
        boolean wasBlocked = isBlocked;
        isBlocked = isBlockedNow;
        if (isBlocked) {
            countedUntilNs = clock.nanoTime();
            blockedSinceNs = wasBlocked ? blockedSinceNs : countedUntilNs;
        }
        isBlockReported &= isBlocked;
        return !isBlocked;
    }

    /** Plain calls cannot block. In place of that the simulator suspends the loop, which then counts as blocked at the start of a turn. */
    public void suspend(boolean suspends) {
        isSuspended = suspends;
    }

    /** How long the turn has been blocked; 0 if it is not. */
    public long blockedNs() {
        return isBlocked ? clock.nanoTime() - blockedSinceNs : 0;
    }

    /** From the next turn on a leader hands over, and calls in flight get so long to finish. Then the loop ends. */
    public void stop(long timeoutNs) {
        if (!mustStop) {
            mustStop = true;
            stopByNs = clock.nanoTime() + timeoutNs;
        }
    }

    /** The loop ends in place of its next turn. @param isOrderly false after a failure of the shard: then nothing more is sent */
    public void abort(boolean isOrderly) {
        mustEnd = true;
        inGoodOrder &= isOrderly;
    }

    /** The loop ends in place of its next turn, because a step between its turns has thrown. */
    public void fail(RuntimeException cause) {
        failure = cause;
        mustEnd = true;
    }

    /** The shard ends although the turn is blocked. The JDK's scheduler runs what is left. */
    public void abandon() {
        isAbandoned = true;
        if (SchedulerHook.OF_THIS_JVM != null && continuation != null) {
            SchedulerHook.OF_THIS_JVM.defaultScheduler().execute(continuation);
        }
    }

    public boolean hasEnded() {
        return phase == Phase.ENDED;
    }

    /** What ended the loop; null while it runs, or when it was stopped. */
    public @Nullable Throwable failure() {
        return failure;
    }

    /** Whether the calling thread is the one that runs the turns. Any thread. */
    public boolean isCurrent() {
        return Thread.currentThread() == (thread == null ? caller : thread);
    }

    /** Where the turn is blocked, once for each turn that has been for so long; otherwise null. */
    public @Nullable Exception reportBlock(long afterNs) {
        if (!isBlocked || isBlockReported || phase == Phase.FINISHING || clock.nanoTime() - blockedSinceNs < afterNs) {
            return null;
        }
        isBlockReported = true;
        Exception where = new IllegalStateException("blocked here");
        if (thread != null) {
            where.setStackTrace(thread.getStackTrace());
        }
        return where;
    }

    /** False where turns are plain calls. */
    public boolean isVirtual() {
        return thread != null;
    }

    /** Null between turns, and where turns are plain calls. Any thread. */
    public StackTraceElement @Nullable [] stackTrace() {
        return thread == null || isBetweenTurns ? null : thread.getStackTrace();
    }

    /** Whether the turn is still blocked after {@link #reportBlock} has reported it. */
    public boolean isBlockReported() {
        return isBlockReported;
    }

    @SuppressWarnings("ThreadPriorityCheck") // the yield of a virtual thread is the way to its scheduler
    private void run() {
        ReplicationThreads.markCurrent(true);
        for (step(); phase != Phase.ENDED; step()) {
            // The thread is the loop's own: an interrupt, even by the state machine, means nothing to it.
            Thread.interrupted();
            isBetweenTurns = true;
            try {
                Thread.yield();
            } catch (OutOfMemoryError e) {
                isBetweenTurns = false;
                failure = e;
                mustEnd = true;
            }
        }
    }

    private void step() {
        try {
            if (mustStop && phase == Phase.RUNNING) {
                phase = Phase.STOPPING;
                loop.refuseCalls();
                loop.onStopping();
            }
            if (!mustEnd) {
                owner.takeTurn();
            }
            if (!mustEnd && !(phase == Phase.STOPPING && (loop.isQuiet() || clock.nanoTime() - stopByNs >= 0))) {
                return;
            }
        } catch (Throwable e) {
            failure = e;
        }
        finish();
    }

    private void finish() {
        phase = Phase.FINISHING;
        if (thread != null) {
            // Its last log lines must be written before the process exits.
            ReplicationThreads.markCurrent(false);
        }
        try {
            loop.refuseCalls();
            loop.finish(inGoodOrder && failure == null);
        } catch (Throwable e) {
            failure = ClosingSteps.firstOf(failure, e);
        } finally {
            phase = Phase.ENDED;
            owner.onEnded(failure);
        }
    }

    /**
     * A virtual thread inherits the scheduler of the one that creates it. Those that a state machine or a handler creates must neither take
     * the shard's processor nor end with it, so they go to the JDK's scheduler. Any thread.
     */
    private void schedule(Runnable task, Executor others) {
        if (continuation == null) {
            continuation = task;
        } else if (task != continuation || isAbandoned) {
            others.execute(task);
        } else if (!isBetweenTurns) {
            owner.onRunnable();
        }
    }
}
