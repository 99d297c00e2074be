package io.balsa.internal.eventloop;

import io.balsa.internal.platform.FailureLog;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import org.agrona.LangUtil;
import org.jspecify.annotations.Nullable;

/**
 * A platform thread that is the scheduler of one virtual thread, an event loop.
 *
 * <p>On the JDK's scheduler a datagram wakes a poller, which wakes a worker, which runs the loop. Here an idle loop unmounts and the carrier
 * waits on its sockets ({@link #runUnmounted}), so the kernel wakes exactly the thread that goes on with the loop. When code on the loop blocks,
 * the carrier is free as well, and reports that. It takes no lock that the loop can hold, not even a logger's.
 *
 * <p>JDK 25 has no public way to choose a virtual thread's scheduler. Where the private one is missing, the carrier runs the loop itself.
 */
final class Carrier {
    private static final String LOGGER = "io.balsa.loop";
    static final @Nullable Hook HOOK = Hook.find();
    private static final AtomicBoolean IS_FALLBACK_LOGGED = new AtomicBoolean();

    private final Thread platform;
    /** {@link #platform} where there is no hook. */
    private final Thread loop;

    private final long warnAfterNs;
    private final LongConsumer onBlocked;
    private final FailureLog warnings = new FailureLog(LOGGER);

    /** Mounts the loop, and returns when it yields, blocks or ends. The JDK submits the same object each time. */
    private volatile @Nullable Runnable continuation;

    private volatile boolean isRunnable;

    // Shared by the loop and its carrier, which never run at the same time.
    private @Nullable Runnable action;
    private @Nullable Throwable actionFailure;
    private boolean mayBlock;
    private long longBlocks;

    /** The JDK's private constructor of a builder with a scheduler, and its default scheduler. */
    record Hook(Constructor<?> builder, Executor defaultScheduler) {
        static @Nullable Hook find() {
            try {
                Constructor<?> builder = Class.forName("java.lang.ThreadBuilders$VirtualThreadBuilder")
                        .getDeclaredConstructor(Executor.class);
                Method scheduler = Class.forName("java.lang.VirtualThread").getDeclaredMethod("defaultScheduler");
                builder.setAccessible(true);
                scheduler.setAccessible(true);
                Hook hook = new Hook(builder, (Executor) scheduler.invoke(null));
                // A JVM without continuations refuses only here.
                return hook.newThread(Runnable::run, "", () -> {}).isVirtual() ? hook : null;
            } catch (ReflectiveOperationException | RuntimeException missing) {
                return null;
            }
        }

        Thread newThread(Executor scheduler, String name, Runnable body) {
            try {
                return ((Thread.Builder) builder.newInstance(scheduler))
                        .name(name)
                        .unstarted(body);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("could not create the virtual thread " + name, e);
            }
        }
    }

    /**
     * @param hook null to run the loop on the platform thread
     * @param name of both threads
     * @param warnAfterNs a loop that is blocked for so long is logged, with its stack
     * @param onBlocked takes the nanoseconds for which the loop was blocked, before the loop goes on
     */
    Carrier(@Nullable Hook hook, String name, Runnable body, long warnAfterNs, LongConsumer onBlocked) {
        this.warnAfterNs = warnAfterNs;
        this.onBlocked = onBlocked;
        platform = Thread.ofPlatform().daemon().name(name).unstarted(hook == null ? body : this::carry);
        loop = hook == null ? platform : hook.newThread(task -> schedule(task, hook.defaultScheduler()), name, body);
    }

    /** @param isExpected whether it is no news that the loop runs on the platform thread */
    void start(boolean isExpected) {
        if (loop != platform) {
            loop.start();
        } else if (!isExpected && !IS_FALLBACK_LOGGED.getAndSet(true)) {
            System.getLogger(LOGGER)
                    .log(
                            System.Logger.Level.WARNING,
                            "event loops run on platform threads, because this JVM does not let Balsa schedule virtual"
                                + " ones. Only the report of a blocked loop is missing. Use JDK 25 with the flags of"
                                + " jvm.args");
        }
        platform.start();
    }

    /** Whether the calling thread is the loop. */
    boolean isOnLoop() {
        return Thread.currentThread() == loop;
    }

    /** Whether the loop has started and not ended. Any thread. */
    boolean isAlive() {
        return loop.isAlive();
    }

    /** Ends a {@link LockSupport#park} in {@link #runUnmounted}. Any thread. */
    void unpark() {
        LockSupport.unpark(platform);
    }

    /** The loop is closing its resources: from now on it is expected to block. Loop thread. */
    void allowBlocking() {
        mayBlock = true;
    }

    /**
     * Runs something on the platform thread while the loop is unmounted, and throws what it throws. Allocates nothing. Loop thread.
     * Nothing is run while the heap has no room for the loop's stack.
     */
    @SuppressWarnings("ThreadPriorityCheck") // the yield of a virtual thread is the way to its scheduler
    void runUnmounted(Runnable work) {
        action = work;
        if (loop != platform) {
            try {
                Thread.yield();
            } catch (OutOfMemoryError e) {
                action = null;
                return;
            }
        }
        // Still there when there is no virtual thread, or it is pinned and could not yield.
        runAction();
        Throwable failure = actionFailure;
        if (failure != null) {
            actionFailure = null;
            LangUtil.rethrowUnchecked(failure);
        }
    }

    /**
     * A virtual thread inherits the scheduler of the one that creates it. Those that a state machine or a handler creates must neither take
     * the loop's processor nor end with the node, so they go to the JDK's scheduler. Any thread.
     */
    private void schedule(Runnable task, Executor others) {
        if (continuation == null) {
            continuation = task;
        }
        if (task != continuation) {
            others.execute(task);
            return;
        }
        isRunnable = true;
        if (Thread.currentThread() != platform) {
            unpark();
        }
    }

    private void carry() {
        Runnable mount = Objects.requireNonNull(continuation);
        while (loop.isAlive()) {
            if (!isRunnable) {
                awaitUnblocked();
            }
            isRunnable = false;
            runAction();
            mount.run();
        }
    }

    private void runAction() {
        Runnable work = action;
        if (work != null) {
            action = null;
            try {
                work.run();
            } catch (Throwable e) {
                actionFailure = e;
            }
        }
    }

    private void awaitUnblocked() {
        long sinceNs = System.nanoTime();
        boolean isReported = mayBlock;
        while (!isRunnable) {
            // An interrupted thread does not park.
            Thread.interrupted();
            long leftNs = warnAfterNs - (System.nanoTime() - sinceNs);
            if (isReported) {
                LockSupport.park(this);
            } else if (leftNs > 0) {
                LockSupport.parkNanos(this, leftNs);
            } else {
                isReported = true;
                warn();
            }
        }
        if (!mayBlock) {
            onBlocked.accept(System.nanoTime() - sinceNs);
        }
    }

    /** For the log: where a thread is blocked. */
    static Exception stackOf(Thread blocked) {
        Exception where = new IllegalStateException("blocked here");
        where.setStackTrace(blocked.getStackTrace());
        return where;
    }

    private void warn() {
        try {

            warnings.failed(
                    loop.getName() + " has been blocked for " + warnAfterNs / 1_000_000
                            + " ms, and sends no heartbeats or replies meanwhile. Move blocking work out of the state"
                            + " machine and the outcome handlers",
                    ++longBlocks,
                    stackOf(loop));
        } catch (OutOfMemoryError e) {
            // The loop needs its carrier more than the warning.
        }
    }
}
