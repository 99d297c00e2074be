package io.balsa.internal.client;

import io.balsa.internal.platform.CallerThreads;
import io.balsa.internal.platform.FailureLog;
import io.balsa.internal.platform.Interrupts;
import io.balsa.internal.platform.WaitingThreads;
import io.balsa.spi.HelperThreads;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Completes the futures and wakes the blocked callers of one node, client or group, off its event loop. The loop signals it once a turn. If
 * a dependent stage blocks the completing thread, spare threads take over, so that a stage can wait for a later call.
 *
 * <p>The spare threads double whenever all are blocked, up to a limit. No thread can complete a future without running its stages, so stages that
 * wait for later calls would deadlock at any fixed limit. It therefore holds only while stages return. A thread beyond it counts as a pending call,
 * which bounds the memory of stages that never do.
 *
 * <p>All of them are virtual. While the application occupies every carrier, so that not even a spare thread begins, platform threads take over.
 *
 * <p>Threads are started on demand, so an idle group has none. Nodes and clients {@linkplain #keepThread keep one}.
 */
public final class Completer implements Completions.Consumer {
    private static final long MOMENT_NS = 1_000_000;
    private static final FailureLog LOG = new FailureLog("io.balsa.node");

    /** If no stage returns for so long although all spare threads run one, they are taken to wait for later calls. */
    private static final long DEADLOCK_NS = 1_000_000_000;

    /** The completer that the current thread works for. */
    private static final ScopedValue<Completer> CURRENT = ScopedValue.newInstance();

    private static final Executor PLATFORM = WaitingThreads.named("balsa-completer", Integer.MAX_VALUE);

    static {
        CallerThreads.startTimer();
    }

    private final Completions completions;
    private final Executor threads;
    private final int maxSpares;
    private final boolean mayWait;

    /** Signals since the completing thread was last idle; 0 while it is. */
    private final AtomicLong signals = new AtomicLong();

    private final AtomicInteger spares = new AtomicInteger();

    /** Whether a spare thread has yet to begin. More of them do not help while it waits for a processor. */
    private final AtomicBoolean isStarting = new AtomicBoolean();

    /** Whether that thread is overdue. */
    private volatile boolean isStarved;

    /** The platform threads that complete calls in its place. */
    private final AtomicInteger rescuers = new AtomicInteger();

    /** How often the limit was exceeded. Guarded by {@link #isStarting}. */
    private long excesses;

    private @Nullable Thread kept;
    private volatile boolean isEnded;

    /** A completer on virtual threads. */
    public Completer(Completions completions, int maxSpares) {
        this(completions, Thread::startVirtualThread, maxSpares, true);
    }

    /**
     * @param maxSpares further threads while dependent stages block the first, for as long as some return
     * @param mayWait whether it starts real threads, instead of using the simulator's {@code threads}
     */
    public Completer(Completions completions, Executor threads, int maxSpares, boolean mayWait) {
        this.completions = completions;
        this.threads = mayWait ? Thread::startVirtualThread : threads;
        this.maxSpares = maxSpares;
        this.mayWait = mayWait;
        completions.results = mayWait ? WaitingResults.OF_THIS_JVM : WaitingResults.UNLIMITED;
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
            if (isStarved && isStarting.get() && rescuers.get() == 0) {
                rescue();
            }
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
    public void onStuck(long stuckNs) {
        int present = spares.get();
        if ((present != maxSpares || stuckNs >= DEADLOCK_NS) && isStarting.compareAndSet(false, true)) {
            isStarved = false;
            startSpares(present < maxSpares ? Math.min(present + 1, maxSpares - present) : present + 1);
        } else if (mayWait && isStarting.get() && stuckNs >= CallerThreads.STARVED_NS * (rescuers.get() + 1)) {
            // Each waits longer than the last, so that stages which compute get few, and leave processors to the loop.
            isStarved = true;
            rescue();
        }
    }

    private void rescue() {
        rescuers.incrementAndGet();
        try {
            PLATFORM.execute(marked(() -> {
                completions.drain();
                rescuers.decrementAndGet();
            }));
        } catch (OutOfMemoryError noThread) {
            // The task stays queued for the next platform thread, and the virtual ones may still get a carrier.
        }
    }

    /** Each thread starts the next, so that the loop starts only one, and none is started once no call waits. */
    private void startSpares(int count) {
        int number = spares.incrementAndGet();
        try {
            long excess = number == maxSpares + 1 ? ++excesses : 0;
            Runnable help = marked(() -> help(number > maxSpares));
            threads.execute(() -> {
                if (count > 1 && !completions.isEmpty()) {
                    startSpares(count - 1);
                } else {
                    isStarting.set(false);
                }
                try {
                    warn(excess);
                } finally {
                    help.run();
                }
            });
        } catch (OutOfMemoryError e) {
            spares.decrementAndGet();
            isStarting.set(false);
            completions.ranOutOfMemory(e);
        }
    }

    private void warn(long excess) {
        if (excess > 0) {
            LOG.warn(
                    "stages that are chained to futures have blocked all completing threads for a second, so more than"
                            + " balsa.limits.max-completer-threads (" + maxSpares + ") are started. Use thenCompose to"
                            + " wait for another call, and an async stage for slow work",
                    excess);
        }
    }

    private void help(boolean isBeyondLimit) {
        int pending = isBeyondLimit ? 1 : 0;
        completions.countAsPending(pending);
        try {
            completions.drain();
        } finally {
            completions.countAsPending(-pending);
        }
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
            startWatch();
        }
    }

    private void startWatch() {
        try {
            PLATFORM.execute(this::watch);
        } catch (OutOfMemoryError noThread) {
            threads.execute(this::watch);
        }
    }

    /** After the loop's last turn, detects in its place that the completing threads are blocked. */
    private void watch() {
        long stuckNs = 0;
        while (!completions.isEmpty()) {
            long seen = completions.taken();
            LockSupport.parkNanos(this, Completions.STUCK_NS);
            stuckNs = completions.taken() == seen ? stuckNs + Completions.STUCK_NS : 0;
            if (stuckNs > 0) {
                onStuck(stuckNs);
            }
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
        return isEnded && completions.isDrained();
    }
}
