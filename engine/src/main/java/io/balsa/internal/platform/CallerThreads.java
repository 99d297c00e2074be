package io.balsa.internal.platform;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Threads that complete callers' futures. They are virtual, because a dependent stage may block. But the application can occupy every carrier, even
 * with threads that wait for that future, as in a class initializer. Then a platform thread takes over.
 */
public final class CallerThreads {
    /** A virtual thread that has not begun for so long is taken to have no carrier. */
    public static final long STARVED_NS = 10_000_000;

    private static final int MAX_PLATFORM_THREADS = 16;
    private static final Executor PLATFORM = WaitingThreads.named("balsa-completer", MAX_PLATFORM_THREADS);

    private CallerThreads() {}

    /** The JDK's timer thread keeps the context class loader of the thread that first needs it, which must not be that of a deployment. */
    public static void startTimer() {
        Thread thread = Thread.currentThread();
        ClassLoader context = thread.getContextClassLoader();
        thread.setContextClassLoader(ClassLoader.getSystemClassLoader());
        try {
            new CompletableFuture<>().orTimeout(1, TimeUnit.DAYS).complete(null);
        } finally {
            thread.setContextClassLoader(context);
        }
    }

    /** Runs the task once, on whichever thread begins first. It costs a timer, so it is for rare calls. */
    public static void start(Runnable task) {
        AtomicBoolean hasBegun = new AtomicBoolean();
        Runnable once = () -> {
            if (!hasBegun.getAndSet(true)) {
                task.run();
            }
        };
        Thread.startVirtualThread(once);
        Executor unlessBegun = late -> {
            if (!hasBegun.get()) {
                PLATFORM.execute(late);
            }
        };
        // The JDK's timer thread calls that executor itself, so a busy common pool does not delay it.
        CompletableFuture.delayedExecutor(STARVED_NS, TimeUnit.NANOSECONDS, unlessBegun)
                .execute(once);
    }
}
