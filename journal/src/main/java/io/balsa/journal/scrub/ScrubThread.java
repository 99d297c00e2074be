package io.balsa.journal.scrub;

import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.HelperThreads;
import java.util.concurrent.CancellationException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;

/**
 * Runs passes of a scrub at a bounded rate. A platform thread, because a direct read blocks in the kernel. It is never interrupted: that would
 * close the file that it reads, which looks like damage.
 */
public final class ScrubThread {
    private static final System.Logger LOG = new CarrierSafeLogger(ScrubThread.class.getName());

    /**
     * A pass leaves out newer records. A direct read first writes dirty pages back, which the kernel does by itself within this time, and a
     * busy node has purged the records by then.
     */
    private static final long MIN_AGE_NS = 60_000_000_000L;

    /** A shorter read counts as this long, so that the rate also bounds the operations on many small files. */
    static final int MIN_READ_COST = 128 * 1024;

    private static final double NS_PER_SECOND = 1e9;

    private final ScrubConfig config;
    private final LongSupplier durablePosition;
    private final Pass pass;
    private final Thread thread;
    private volatile boolean isStopped;

    /** Reads and verifies everything once. */
    public interface Pass {
        /**
         * @param position the end of the records to verify
         * @param pace is to be given the length of each read before it is made; throws {@link CancellationException} to end the pass
         */
        void run(long position, IntConsumer pace);
    }

    public ScrubThread(String name, ScrubConfig config, LongSupplier durablePosition, Pass pass) {
        this.config = config;
        this.durablePosition = durablePosition;
        this.pass = pass;
        this.thread = HelperThreads.create(name, HelperThreads.restarting(this::run));
    }

    /** Does nothing if scrubbing is off. */
    public void start() {
        if (config.rate() > 0) {
            thread.start();
        }
    }

    /** Ends the thread after its current read. @return the thread, to be joined */
    public Thread stop() {
        isStopped = true;
        LockSupport.unpark(thread);
        return thread;
    }

    private void run() {
        long ageNs = Math.min(MIN_AGE_NS, config.intervalNs());
        while (!isStopped) {
            long position = durablePosition.getAsLong();
            if (sleep(ageNs)) {
                runPass(position);
            }
            sleep(config.intervalNs() - ageNs);
        }
    }

    private void runPass(long position) {
        try {
            pass.run(position, this::pace);
        } catch (RuntimeException | OutOfMemoryError failure) {
            if (!isStopped) {
                LOG.log(System.Logger.Level.WARNING, "a scrub failed, and is repeated later: " + failure, failure);
            }
        }
    }

    /** Waits before every read, so a slow read earns no burst afterwards. */
    private void pace(int bytes) {
        if (!sleep(delayNs(bytes, config.rate()))) {
            throw new CancellationException("the journal is closed");
        }
    }

    static long delayNs(int bytes, long rate) {
        return (long) (Math.max(bytes, MIN_READ_COST) * NS_PER_SECOND / rate);
    }

    /** @return false if the thread was stopped */
    private boolean sleep(long ns) {
        long endNs = System.nanoTime() + ns;
        for (long leftNs = ns; leftNs > 0 && !isStopped; leftNs = endNs - System.nanoTime()) {
            LockSupport.parkNanos(this, leftNs);
        }
        return !isStopped;
    }
}
