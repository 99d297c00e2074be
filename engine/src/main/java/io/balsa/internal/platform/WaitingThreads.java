package io.balsa.internal.platform;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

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
                Thread.ofPlatform().daemon().name(name).factory());
    }

    /** As {@link #named(String)}, with at most so many threads; further tasks wait. */
    public static Executor named(String name, int threads) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads,
                threads,
                IDLE_MS,
                TimeUnit.MILLISECONDS,
                new LinkedBlockingQueue<>(),
                Thread.ofPlatform().daemon().name(name).factory());
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }
}
