package io.balsa.internal.eventloop;

import io.balsa.config.LoopConfig;
import io.balsa.internal.platform.CpuPin;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * Turns a loop on the thread that runs this, until told to stop or until a turn fails.
 *
 * <p>A loop without work stays awake for some turns, then sleeps until something arrives, somebody wakes it, or a time is over.
 * A platform thread yields between those turns, and after a {@link BusyStretch}. It must sleep in the end: a yield does not let everybody else run. On Linux a thread that
 * the kernel needs to pass on what is to be synced may wait for some 5 ms behind one that yields all the time.
 *
 * <p>A virtual thread never yields while idle, for the scheduler would run it again and again before it looks at sleepers; under load it
 * parks for a moment now and then, for the same reason. When a datagram arrives, two other threads have to run before it does, where the
 * kernel wakes a platform thread itself.
 */
public final class LoopRunner implements Runnable, Wakeup {
    private static final long BUSY_BUDGET_NS = 1_000_000;
    private static final long MOMENT_NS = 1;

    private final Loop loop;
    private final LoopConfig config;
    private final NanoClock clock;
    private final long closeTimeoutNs;
    private final boolean isVirtual;
    private final AtomicBoolean isAsleep = new AtomicBoolean();
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile @Nullable Thread thread;
    private volatile boolean stopping;
    private volatile @Nullable Throwable failure;
    private final IdleSleep rest;
    private final BusyStretch stretch = new BusyStretch();
    private long ranSinceNs;
    private long sleepNs;

    /**
     * @param closeTimeoutNs how long calls under way may take to end after {@link #stop}
     */
    public LoopRunner(Loop loop, LoopConfig config, NanoClock clock, long closeTimeoutNs) {
        this.loop = loop;
        this.config = config;
        this.isVirtual = config.profile() == LoopConfig.Profile.VIRTUAL;
        this.rest = new IdleSleep(config);
        this.clock = clock;
        this.closeTimeoutNs = closeTimeoutNs;
    }

    /** The kind of thread that is to run this. */
    public static Thread.Builder thread(LoopConfig config) {
        return config.profile() == LoopConfig.Profile.VIRTUAL
                ? Thread.ofVirtual()
                : Thread.ofPlatform().daemon();
    }

    @Override
    public void run() {
        thread = Thread.currentThread();
        boolean inGoodOrder = false;
        try {
            if (config.cpu() >= 0) {
                CpuPin.pinCurrentThread(config.cpu());
            }
            resume();
            while (!stopping) {
                idle(turn());
            }
            windDown();
            inGoodOrder = true;
        } catch (Throwable e) {
            failure = e;
        } finally {
            end(inGoodOrder);
        }
    }

    /** Stops: calls under way may still end, within the limit. Any thread; does not wait. */
    public void stop() {
        loop.refuseCalls();
        stopping = true;
        wake();
    }

    /** Waits until the loop has ended and everything below it is closed. @return false when it has not within the time */
    public boolean awaitEnd(long timeoutNs) throws InterruptedException {
        return ended.await(timeoutNs, TimeUnit.NANOSECONDS);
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

    @Override
    public void checkMayWait() {
        if (isOnLoop()) {
            throw new IllegalStateException(
                    "a state machine or an outcome handler runs on the loop, and what it calls here would wait for the"
                            + " loop, forever: use a form of the call that does not wait, or another thread");
        }
    }

    /** Whether the present thread is the loop's own. */
    public boolean isOnLoop() {
        return Thread.currentThread() == thread;
    }

    private void end(boolean inGoodOrder) {
        try {
            loop.finish(inGoodOrder);
        } catch (Throwable e) {
            failedAtTheEnd(e);
        } finally {
            ended.countDown();
        }
    }

    /** What made the loop end says more than what went wrong while it did. */
    private void failedAtTheEnd(Throwable e) {
        Throwable first = failure;
        if (first == null) {
            failure = e;
        } else if (first != e) {
            // The JVM may throw the same error twice when it has no memory for another.
            first.addSuppressed(e);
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
        return work;
    }

    private void idle(int work) {
        if (work > 0) {
            stayAwake();
            rest.end();
            letOthersRun();
        } else if (sleepNs > 0) {
            // Not even the turn after it was said that this loop sleeps found anything.
            sleep(sleepNs);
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

    private void pause(long nowNs) {
        if (isVirtual) {
            Thread.onSpinWait();
        } else {
            // At once: where loops share a processor, each spin keeps waiting the one that has something to say.
            Thread.yield();
            resume();
            rest.onYield(nowNs, ranSinceNs);
        }
    }

    private void sleep(long ns) {
        if (isAsleep.get() && !loop.arrivals().await(ns)) {
            sleepUntold(ns);
        }
        resume();
    }

    /** Nothing tells when something arrives: that is found by looking. */
    private void sleepUntold(long ns) {
        if (config.profile() == LoopConfig.Profile.LOW_LATENCY) {
            Thread.yield();
        } else {
            LockSupport.parkNanos(this, Math.min(ns, config.parkMaxNs()));
        }
    }

    private void letOthersRun() {
        long nowNs = clock.nanoTime();
        if (!isVirtual) {
            if (stretch.onTurn(nowNs) && rest.gainsByYield(nowNs)) {
                pause(nowNs);
            }
        } else if (nowNs - ranSinceNs > BUSY_BUDGET_NS) {
            // Virtual threads share a few processors, and none is taken from one that does not give it up.
            LockSupport.parkNanos(this, MOMENT_NS);
            resume();
        }
    }

    private void resume() {
        ranSinceNs = clock.nanoTime();
        stretch.begin(ranSinceNs);
    }
}
