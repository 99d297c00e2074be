package io.balsa.internal.eventloop;

import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The virtual thread of one loop among many that share a carrier. It runs only inside {@link #resume}, on the platform thread that calls
 * that, one turn at a time. A turn that blocks gives the carrier back, and goes on in a later {@code resume}.
 */
public final class LoopThread {
    private final BooleanSupplier turn;
    private final Runnable onRunnable;
    /** Null where turns are plain calls. */
    private final @Nullable Thread thread;

    private volatile @Nullable Runnable continuation;
    private volatile boolean isBetweenTurns = true;
    private volatile boolean isAbandoned;
    private @Nullable OutOfMemoryError outOfMemory;
    private @Nullable Thread caller;

    /**
     * @param isVirtual false for plain calls, as in the simulator and on a JVM that does not let Balsa schedule virtual threads
     * @param turn returns false after the last one
     * @param onRunnable a turn that had blocked can go on. Any thread; must not block
     */
    public LoopThread(boolean isVirtual, String name, BooleanSupplier turn, Runnable onRunnable) {
        this.turn = turn;
        this.onRunnable = onRunnable;
        Carrier.Hook hook = isVirtual ? Carrier.HOOK : null;
        thread = hook == null ? null : hook.newThread(task -> schedule(task, hook.defaultScheduler()), name, this::run);
        if (thread != null) {
            thread.start();
        }
    }

    /** Runs the next turn, or more of the one that blocked. @return false when it is blocked */
    public boolean resume() {
        if (thread == null) {
            caller = Thread.currentThread();
            var unused = turn.getAsBoolean();
            return true;
        }
        isBetweenTurns = false;
        Objects.requireNonNull(continuation).run();
        if (outOfMemory != null) {
            throw outOfMemory;
        }
        return isBetweenTurns || !thread.isAlive();
    }

    /** The carrier ends although the turn is blocked. The JDK's scheduler runs what is left. */
    public void abandon() {
        isAbandoned = true;
        if (Carrier.HOOK != null && continuation != null) {
            Carrier.HOOK.defaultScheduler().execute(continuation);
        }
    }

    /** Whether the calling thread is the one that runs the turns. */
    public boolean isCurrent() {
        return Thread.currentThread() == (thread == null ? caller : thread);
    }

    /** For the log: where the turn is blocked. */
    public Exception whereBlocked() {
        return Carrier.stackOf(Objects.requireNonNull(thread));
    }

    @SuppressWarnings("ThreadPriorityCheck") // the yield of a virtual thread is the way to its scheduler
    private void run() {
        while (turn.getAsBoolean()) {
            Thread.interrupted();
            isBetweenTurns = true;
            try {
                Thread.yield();
            } catch (OutOfMemoryError e) {
                outOfMemory = e;
                return;
            }
        }
    }

    /** As in {@link Carrier}, threads that inherit this scheduler go to the JDK's. */
    private void schedule(Runnable task, Executor others) {
        if (continuation == null) {
            continuation = task;
        } else if (task != continuation || isAbandoned) {
            others.execute(task);
        } else if (!isBetweenTurns) {
            onRunnable.run();
        }
    }
}
