package io.balsa.internal.platform;

import io.balsa.spi.ReplicationThreads;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Threads for what waits for a disk or computes for long, such as writing a state. They are threads of the system, which share a processor
 * with others. A virtual thread that computes keeps its carrier, and a machine with two processors has two of them.
 */
public final class WaitingThreads {
    private static final int IDLE_MS = 1000;

    private WaitingThreads() {}

    /** Takes any number of tasks at a time. Its threads end by themselves when idle, so it needs no end. */
    public static Executor named(String name) {
        return new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                IDLE_MS,
                TimeUnit.MILLISECONDS,
                new SynchronousQueue<>(),
                ReplicationThreads.named(name));
    }

    /**
     * As {@link #named(String)}, with at most so many threads; further tasks wait. Handing a task over takes no lock. A shard and its groups
     * all do that, and a shard that waited for a lock behind one of its groups would never be woken.
     */
    public static Executor named(String name, int threads) {
        return new Bounded(ReplicationThreads.named(name), threads);
    }

    /** Whether a task would have to wait for a thread of an executor from this class. */
    public static boolean isSaturated(Executor executor) {
        return executor instanceof Bounded bounded
                && bounded.threads.get() >= bounded.maxThreads
                && !bounded.tasks.hasWaitingConsumer();
    }

    private static final class Bounded implements Executor {
        private final LinkedTransferQueue<Runnable> tasks = new LinkedTransferQueue<>();
        private final AtomicInteger threads = new AtomicInteger();
        private final ThreadFactory factory;
        private final int maxThreads;

        Bounded(ThreadFactory factory, int maxThreads) {
            this.factory = factory;
            this.maxThreads = maxThreads;
        }

        @Override
        public void execute(Runnable task) {
            if (!tasks.tryTransfer(task)) {
                tasks.add(task);
                addThread();
            }
        }

        private void addThread() {
            if (threads.getAndUpdate(count -> Math.min(count + 1, maxThreads)) < maxThreads) {
                try {
                    factory.newThread(this::work).start();
                } catch (OutOfMemoryError noThread) {
                    threads.decrementAndGet();
                    throw noThread;
                }
            }
        }

        private void work() {
            try {
                for (Runnable task = next(); task != null; task = next()) {
                    task.run();
                }
            } finally {
                threads.decrementAndGet();
                // A task may have been added while this thread still counted.
                if (!tasks.isEmpty()) {
                    addThread();
                }
            }
        }

        /** Null when this thread is to end. */
        private @Nullable Runnable next() {
            // What a task left must not close the files of the next one.
            Thread.interrupted();
            try {
                return tasks.poll(IDLE_MS, TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                return null;
            }
        }
    }
}
