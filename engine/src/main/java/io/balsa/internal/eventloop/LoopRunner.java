package io.balsa.internal.eventloop;

import io.balsa.config.LoopConfig;
import io.balsa.internal.platform.CpuPin;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;
import org.jspecify.annotations.Nullable;

/**
 * Turns a loop on a virtual thread with a {@link Carrier} of its own, until it is stopped or a turn fails.
 *
 * <p>A loop without work stays awake for some turns, then sleeps until something arrives, it is woken, or a time is over. Its carrier yields
 * the processor between those turns, and after a {@link BusyStretch}. It must sleep in the end, because a yield does not let every thread run:
 * on Linux a kernel thread that submits a sync may wait for some 5 ms behind one that yields all the time.
 */
public final class LoopRunner implements Wakeup {
    private final Loop loop;
    private final LoopConfig config;
    private final NanoClock clock;
    private final long closeTimeoutNs;
    private final Carrier carrier;
    private final boolean isCarrier;
    private final Runnable yielding = Thread::yield;
    private final Runnable sleeping = this::sleepOnCarrier;
    private final AtomicBoolean isAsleep = new AtomicBoolean();

    private volatile boolean stopping;
    private volatile @Nullable Throwable failure;
    private final IdleSleep rest;
    private final BusyStretch stretch = new BusyStretch();

    private long sleepNs;

    /** What the owner of a loop hears of it. */
    @FunctionalInterface
    public interface Owner {
        /** The loop has ended and closed everything below it. On its thread. */
        void afterLoop();

        /** Code on the loop was blocked for so long. Never at the same time as a turn. */
        default void onBlocked(long ns) {}
    }

    /**
     * @param name of the thread
     * @param closeTimeoutNs how long calls in flight may take to end after {@link #stop}
     * @param warnAfterNs a loop that is blocked for so long is logged
     */
    public LoopRunner(
            String name,
            Loop loop,
            LoopConfig config,
            NanoClock clock,
            long closeTimeoutNs,
            long warnAfterNs,
            Owner owner) {
        this(false, name, loop, config, clock, closeTimeoutNs, warnAfterNs, owner);
    }

    /** For a loop that is itself the carrier of {@link LoopThread}s, and so runs on the platform thread. */
    public static LoopRunner ofCarrier(String name, Loop loop, LoopConfig config, long closeTimeoutNs, Owner owner) {
        return new LoopRunner(true, name, loop, config, SystemNanoClock.INSTANCE, closeTimeoutNs, 0, owner);
    }

    private LoopRunner(
            boolean isCarrier,
            String name,
            Loop loop,
            LoopConfig config,
            NanoClock clock,
            long closeTimeoutNs,
            long warnAfterNs,
            Owner owner) {
        this.isCarrier = isCarrier;
        this.loop = loop;
        this.config = config;
        this.rest = new IdleSleep(config);
        this.clock = clock;
        this.closeTimeoutNs = closeTimeoutNs;
        this.carrier =
                new Carrier(isCarrier ? null : Carrier.HOOK, name, () -> run(owner), warnAfterNs, owner::onBlocked);
    }

    public void start() {
        carrier.start(isCarrier && Carrier.HOOK != null);
    }

    /** Whether the loop has started and not ended. */
    public boolean isAlive() {
        return carrier.isAlive();
    }

    private void run(Owner owner) {
        boolean inGoodOrder = false;
        try {
            if (config.cpu() >= 0) {
                CpuPin.pinCurrentThread(config.cpu());
            }
            stretch.begin(clock.nanoTime());
            while (!stopping) {
                idle(turn());
            }
            windDown();
            inGoodOrder = true;
        } catch (Throwable e) {
            failure = e;
        } finally {
            end(inGoodOrder, owner);
        }
    }

    /** Stops: calls under way may still end, within the limit. Any thread; does not wait. */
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
            carrier.unpark();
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
        return carrier.isOnLoop();
    }

    private void end(boolean inGoodOrder, Owner owner) {
        carrier.allowBlocking();
        try {
            loop.finish(inGoodOrder);
        } catch (Throwable e) {
            failedAtTheEnd(e);
        } finally {
            owner.afterLoop();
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
            carrier.runUnmounted(sleeping);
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
        carrier.runUnmounted(yielding);
        long resumedNs = clock.nanoTime();
        stretch.begin(resumedNs);
        rest.onYield(nowNs, resumedNs);
    }

    private void sleepOnCarrier() {
        if (!isAsleep.get() || loop.arrivals().await(sleepNs)) {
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
