package io.balsa.internal.eventloop;

import io.balsa.config.LoopConfig;
import io.balsa.internal.platform.CpuPin;
import io.balsa.spi.HelperThreads;
import io.balsa.spi.Loggers;
import io.balsa.spi.ReplicationThreads;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * The platform thread of a shard, which is the carrier of its {@link LoopThread}s. It turns the shard until that is stopped or fails.
 *
 * <p>A loop without work stays awake for some turns, then sleeps until something arrives, it is woken, or a time is over. It yields
 * the processor between those turns, and after a {@link BusyStretch}. It must sleep in the end, because a yield does not let every thread run:
 * on Linux a kernel thread that submits a sync may wait for some 5 ms behind one that yields all the time.
 */
public final class LoopRunner implements LoopControl {
    /** A transport waits for whole milliseconds. */
    private static final long AWAIT_UNIT_NS = 1_000_000;

    /** A loop that is due sooner parks instead, and polls this often for what has arrived. */
    private static final long POLL_NS = 50_000;

    private final Loop loop;
    private final LoopConfig config;
    private final NanoClock clock;
    private final long closeTimeoutNs;
    private final Thread thread;
    private final AtomicBoolean isAsleep = new AtomicBoolean();

    private volatile boolean stopping;
    private volatile boolean isPinged;
    private volatile @Nullable Throwable failure;
    private final IdleSleep rest;
    private final BusyStretch stretch = new BusyStretch();

    private long sleepNs;

    /**
     * @param name of the thread
     * @param closeTimeoutNs how long calls in flight may take to end after {@link #stop}
     * @param afterLoop runs on the thread once the shard has ended and closed everything below it
     */
    public LoopRunner(
            String name, Loop shard, LoopConfig config, NanoClock clock, long closeTimeoutNs, Runnable afterLoop) {
        this.loop = shard;
        this.config = config;
        this.rest = new IdleSleep(config);
        this.clock = clock;
        this.closeTimeoutNs = closeTimeoutNs;
        this.thread = HelperThreads.create(name, () -> run(afterLoop));
    }

    /** For one loop, which gets a virtual thread of the same name. @param warnAfterNs a loop that is blocked for so long is logged */
    public LoopRunner(
            String name,
            Loop loop,
            LoopConfig config,
            NanoClock clock,
            long closeTimeoutNs,
            long warnAfterNs,
            Runnable afterLoop) {
        this(
                name,
                new SingleLoopShard(name, loop, clock, closeTimeoutNs, warnAfterNs),
                config,
                clock,
                closeTimeoutNs,
                afterLoop);
    }

    public void start() {
        thread.start();
    }

    private void run(Runnable afterLoop) {
        boolean inGoodOrder = false;
        try {
            if (config.cpu() >= 0) {
                pin();
            }
            ReplicationThreads.markCurrent(true);
            stretch.begin(clock.nanoTime());
            while (!stopping) {
                idle(turn());
            }
            windDown();
            inGoodOrder = true;
        } catch (Throwable e) {
            failure = e;
        } finally {
            end(inGoodOrder, afterLoop);
        }
    }

    private void pin() {
        try {
            CpuPin.pinCurrentThread(config.cpu());
        } catch (RuntimeException | LinkageError e) {
            Loggers.getLogger(LoopThread.LOGGER)
                    .log(System.Logger.Level.WARNING, thread.getName() + " runs unpinned: " + e.getMessage());
        }
    }

    @Override
    public void stop() {
        loop.refuseCalls();
        stopping = true;
        wake();
    }

    /** What ended the loop; null while it runs or after it was stopped. */
    public @Nullable Throwable failure() {
        return failure;
    }

    @Override
    public void wake() {
        if (isAsleep.get() && isAsleep.compareAndSet(true, false)) {
            loop.arrivals().wake();
            LockSupport.unpark(thread);
        }
    }

    /** Asks for a sign of life: {@link #isPinged} is true until a turn ends. Any thread. */
    public void ping() {
        isPinged = true;
        wake();
    }

    public boolean isPinged() {
        return isPinged;
    }

    /** Of the carrier. Any thread. */
    public StackTraceElement[] stackTrace() {
        return thread.getStackTrace();
    }

    @Override
    public boolean isOnLoop() {
        return Thread.currentThread() == thread || loop.isCurrent();
    }

    private void end(boolean inGoodOrder, Runnable afterLoop) {
        try {
            loop.finish(inGoodOrder);
        } catch (Throwable e) {
            failure = ClosingSteps.firstOf(failure, e);
        } finally {
            afterLoop.run();
        }
    }

    /** Nothing new is taken on, and what was is brought to its end if the others let it. */
    private void windDown() {
        loop.onStopping();
        long deadlineNs = clock.nanoTime() + closeTimeoutNs;
        while (!loop.isQuiet() && clock.nanoTime() - deadlineNs < 0) {
            idle(turn());
        }
    }

    /** This thread is the loop's own: who interrupts it, be it the state machine, has nothing to say that way. */
    private int turn() {
        int work = loop.turn();
        Thread.interrupted();
        if (isPinged) {
            isPinged = false;
        }
        return work;
    }

    private void idle(int work) {
        if (work > 0) {
            stayAwake();
            rest.end();
            letOthersRun();
        } else if (sleepNs > 0) {
            // Not even the turn after it was said that this loop sleeps found anything.
            sleep();
            stretch.begin(clock.nanoTime());
            stayAwake();
        } else {
            long nowNs = clock.nanoTime();
            sleepNs = rest.next(loop.isLively(), nowNs);
            if (sleepNs > 0) {
                // Whoever has something for this loop is seen by one more turn, or sees that it sleeps.
                isAsleep.set(true);
            } else {
                pause(nowNs);
            }
        }
    }

    private void stayAwake() {
        if (sleepNs > 0) {
            sleepNs = 0;
            isAsleep.set(false);
        }
    }

    /** Yields at once: where loops share a processor, each spin keeps waiting the one that has work. */
    private void pause(long nowNs) {
        Thread.yield();
        long resumedNs = clock.nanoTime();
        stretch.begin(resumedNs);
        rest.onYield(nowNs, resumedNs);
    }

    private void sleep() {
        if (!isAsleep.get()) {
            return;
        }
        long dueInNs = loop.dueInNs();
        if (dueInNs < AWAIT_UNIT_NS) {
            LockSupport.parkNanos(this, Math.min(dueInNs, POLL_NS));
            return;
        }
        if (loop.arrivals().await(Math.min(Math.max(sleepNs, loop.idleNs()), dueInNs - dueInNs % AWAIT_UNIT_NS))) {
            return;
        }
        // This transport cannot signal arrivals, so the loop polls for them.
        if (config.profile() == LoopConfig.Profile.LOW_LATENCY) {
            Thread.yield();
        } else {
            LockSupport.parkNanos(this, Math.min(sleepNs, config.parkMaxNs()));
        }
    }

    private void letOthersRun() {
        long nowNs = clock.nanoTime();
        if (stretch.onTurn(nowNs) && rest.gainsByYield(nowNs)) {
            pause(nowNs);
        }
    }
}
