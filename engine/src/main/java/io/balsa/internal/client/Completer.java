package io.balsa.internal.client;

import io.balsa.internal.platform.Interrupts;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Tells callers their outcomes, on a thread of its own that sleeps while there are none. When what is chained to a future
 * holds that thread up, others help out, so that a chain that waits for another call does not wait forever.
 */
public final class Completer implements Runnable, Completions.Consumer {
    private static final long MOMENT_NS = 1_000_000;
    private static final long LONGEST_PAUSE_NS = 1_000_000_000;

    private final Completions completions;
    private final Executor spareThreads;
    private final int maxSpares;
    private final AtomicInteger spares = new AtomicInteger();
    private final Set<Thread> telling = ConcurrentHashMap.newKeySet();
    private volatile @Nullable Thread sleeper;
    private volatile boolean ended;

    /**
     * @param spareThreads runs helpers, each on a thread of its own, best a virtual one
     * @param maxSpares    most of them at a time
     */
    public Completer(Completions completions, Executor spareThreads, int maxSpares) {
        this.completions = completions;
        this.spareThreads = spareThreads;
        this.maxSpares = maxSpares;
    }

    @Override
    public void run() {
        telling.add(Thread.currentThread());
        try {
            while (!ended || !completions.isEmpty()) {
                if (completions.drain() == 0 && !ended) {
                    sleep();
                }
            }
        } finally {
            telling.remove(Thread.currentThread());
        }
    }

    /** Ends {@link #run} once everybody is told. The loop has turned for the last time. */
    @Override
    public void end() {
        if (!ended) {
            ended = true;
            LockSupport.unpark(sleeper);
            spareThreads.execute(this::watch);
        }
    }

    /** Does what the turns of the loop did: finds out that whoever tells is held up. */
    private void watch() {
        long pauseNs = MOMENT_NS;
        long seen = completions.taken();
        while (!completions.isEmpty()) {
            LockSupport.parkNanos(this, pauseNs);
            if (completions.taken() == seen) {
                onStuck();
                pauseNs = Math.min(2 * pauseNs, LONGEST_PAUSE_NS);
            }
            seen = completions.taken();
        }
    }

    /** Waits until the loop has ended and everybody is told, at most so long. Who is being told does not wait for itself. */
    @Override
    public void awaitEnd(long timeoutNs) {
        if (telling.contains(Thread.currentThread())) {
            return;
        }
        Interrupts interrupts = new Interrupts();
        long deadlineNs = System.nanoTime() + timeoutNs;
        while (!isOver() && System.nanoTime() - deadlineNs < 0) {
            interrupts.putAside();
            LockSupport.parkNanos(this, MOMENT_NS);
        }
        interrupts.giveBack();
    }

    private boolean isOver() {
        return ended && completions.isEmpty() && telling.isEmpty();
    }

    @Override
    public void onReady() {
        Thread thread = sleeper;
        if (thread != null) {
            sleeper = null;
            LockSupport.unpark(thread);
        }
    }

    @Override
    public void onStuck() {
        if (spares.incrementAndGet() <= maxSpares) {
            spareThreads.execute(this::help);
        } else {
            spares.decrementAndGet();
        }
    }

    private void help() {
        telling.add(Thread.currentThread());
        try {
            completions.drain();
        } finally {
            telling.remove(Thread.currentThread());
            spares.decrementAndGet();
        }
    }

    private void sleep() {
        // What was chained to a future may have interrupted this thread, which would never sleep again.
        Thread.interrupted();
        sleeper = Thread.currentThread();
        // Seen by the loop before it looks for a sleeper, or by this thread now.
        if (completions.isEmpty() && !ended) {
            LockSupport.park(this);
        }
        sleeper = null;
    }
}
