package io.balsa.transport.aeron;

import java.util.function.LongSupplier;
import org.agrona.concurrent.NanoClock;

/**
 * Time for the embedded driver and its client, read from the system once in a turn of the loop.
 *
 * <p>A process that was stopped (SIGSTOP, a suspended virtual machine, a swapped-out page) must not come back to a driver and
 * a client that time each other out although nothing but time has passed: a step is never longer than
 * {@link #MAX_STEP_NS}, and what was cut off is counted as a pause. Loop thread only.
 */
final class TurnClock implements NanoClock {
    static final long MAX_STEP_NS = 100_000_000;

    private LongSupplier source = System::nanoTime;
    private long readAtNs = System.nanoTime();
    private long nowNs = readAtNs;
    private long pausedNs;
    private long sleepsUntilNs = nowNs;

    /** Reads the system's clock. */
    long advance() {
        long readNs = source.getAsLong();
        long stepNs = readNs - readAtNs;
        readAtNs = readNs;
        long maxNs = MAX_STEP_NS + allowedSleepNs();
        if (stepNs > maxNs) {
            pausedNs += stepNs - maxNs;
            stepNs = maxNs;
        }
        nowNs += stepNs;
        return nowNs;
    }

    /** No timer is due before that time, so a step up to it is no pause. */
    void allowSleepUntil(long atNs) {
        sleepsUntilNs = atNs;
    }

    long allowedSleepNs() {
        return Math.max(0, sleepsUntilNs - nowNs);
    }

    /** For tests: goes on from the present time, at the pace of another clock. */
    void follow(LongSupplier other) {
        source = other;
        readAtNs = other.getAsLong();
    }

    /** Lets time pass that has not passed. */
    void skip(long ns) {
        nowNs += ns;
    }

    /** Takes the pauses cut off since the last call, in nanoseconds. */
    long takePauseNs() {
        long taken = pausedNs;
        pausedNs = 0;
        return taken;
    }

    @Override
    public long nanoTime() {
        return nowNs;
    }
}
