package io.balsa.internal.client;

import io.balsa.internal.platform.Interrupts;
import io.balsa.spi.HelperThreads;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Completes the futures and wakes the blocked callers of one node, client or group, off its event loop. The loop signals it once a turn. If
 * a dependent stage blocks the completing thread, spare threads take over, so that a stage can wait for a later call.
 *
 * <p>Threads are started on demand, so an idle group has none. Nodes and clients {@linkplain #keepThread keep one}.
 */
public final class Completer implements Completions.Consumer {
    private static final long MOMENT_NS = 1_000_000;
    private static final long LONGEST_PAUSE_NS = 1_000_000_000;

    /** The completer that the current thread works for. */
    private static final ScopedValue<Completer> CURRENT = ScopedValue.newInstance();

    private final Completions completions;
    private final Executor threads;
    private final int maxSpares;
    private final boolean mayWait;

    /** Signals since the completing thread was last idle; 0 while it is. */
    private final AtomicLong signals = new AtomicLong();

    private final AtomicInteger spares = new AtomicInteger();
    private @Nullable Thread kept;
    private volatile boolean isEnded;

    /** A completer on virtual threads. */
    public Completer(Completions completions, int maxSpares) {
        this(completions, Thread::startVirtualThread, maxSpares, true);
    }

    /**
     * @param maxSpares further threads while dependent stages block the first
     * @param mayWait whether {@code threads} are real ones, and not the simulator's
     */
    public Completer(Completions completions, Executor threads, int maxSpares, boolean mayWait) {
        this.completions = completions;
        this.threads = threads;
        this.maxSpares = maxSpares;
        this.mayWait = mayWait;
    }

    /** Starts a thread that stays until the end, so that callers get their outcomes even if the heap is full. Before the loop starts. */
    public void keepThread(String name) {
        kept = Thread.ofVirtual().name(name).start(marked(this::completeUntilEnd));
    }

    private Runnable marked(Runnable task) {
        Runnable marked = () -> ScopedValue.where(CURRENT, this).run(task);
        return mayWait ? HelperThreads.restarting(marked) : marked;
    }

    @Override
    public void onReady() {
        if (signals.getAndIncrement() != 0) {
            return;
        }
        if (kept != null) {
            LockSupport.unpark(kept);
        } else {
            threads.execute(marked(this::complete));
        }
    }

    private void complete() {
        long seen;
        do {
            seen = signals.get();
            completions.drain();
        } while (!signals.compareAndSet(seen, 0));
    }

    private void completeUntilEnd() {
        while (!isEnded || signals.get() != 0) {
            if (signals.get() != 0) {
                complete();
            } else {
                // A dependent stage may have interrupted this thread, which would never park again.
                Thread.interrupted();
                LockSupport.park(this);
            }
        }
    }

    @Override
    public void onStuck() {
        if (spares.incrementAndGet() <= maxSpares) {
            threads.execute(marked(this::help));
        } else {
            spares.decrementAndGet();
        }
    }

    private void help() {
        completions.drain();
        spares.decrementAndGet();
    }

    @Override
    public void end() {
        if (isEnded) {
            return;
        }
        onReady();
        isEnded = true;
        LockSupport.unpark(kept);
        if (mayWait && !completions.isEmpty()) {
            threads.execute(this::watch);
        }
    }

    /** After the loop's last turn, detects in its place that the completing threads are blocked. */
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

    /** Returns at once inside a dependent stage, which would wait for itself. */
    @Override
    public void awaitEnd(long timeoutNs) {
        if (!mayWait || (CURRENT.isBound() && CURRENT.get() == this)) {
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
        return isEnded && signals.get() == 0 && spares.get() == 0;
    }
}
