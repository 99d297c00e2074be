package io.balsa.internal.eventloop;

import java.util.concurrent.atomic.AtomicLong;
import org.agrona.LangUtil;
import org.jspecify.annotations.Nullable;

/**
 * Reports a query that runs for long or fills the heap to its caller, while it runs. If the process ends of it, the caller could not tell that from
 * any other crash, and would send the query to the next member.
 *
 * <p>The shard's thread is in the state machine then, so the thread that keeps the {@code Alarm} sends the report in its place. The transport
 * and the loop have one user at a time all the same: {@link #end} does not return during a report.
 */
public final class QueryWatch {
    private static final long IDLE = 0;
    private static final long REPORTING = -1;
    private static final long LONG_NS = 100_000_000;
    private static final long CHECK_NS = 10_000_000;

    /** A query can fill a small heap in some tens of milliseconds. */
    private static final long RECHECK_NS = 2_000_000;

    private static final long MANY_BYTES = Runtime.getRuntime().maxMemory() / 64;

    /** Against lost datagrams. More would keep the caller from noticing that the node is silent. */
    private static final int MAX_REPORTS = 3;

    /** So many checks without a query, and the helper thread sleeps until the next one. */
    private static final int QUIET_CHECKS = 100;

    /** The number of the query that runs, {@link #IDLE} or {@link #REPORTING}. */
    private final AtomicLong running = new AtomicLong();

    private final AtomicLong begun = new AtomicLong();
    private final Runnable wakeHelper;
    private volatile boolean isAwake;
    private Runnable flush = () -> {};
    private @Nullable Runnable report;
    private @Nullable Throwable failure;

    // Of the helper thread.
    private long seen;
    private long seenAtNs;
    private long seenBytes;
    private int reports;
    private int quietChecks;

    QueryWatch(Runnable wakeHelper) {
        this.wakeHelper = wakeHelper;
    }

    /** Sets what makes a report leave a host, whose groups do not flush the transport themselves. Before the first turn. */
    public void flushWith(Runnable given) {
        flush = given;
    }

    /** A query begins. @param reporter tells its caller; it may use whatever the loop may */
    public void begin(Runnable reporter) {
        report = reporter;
        long number = begun.getPlain() + 1;
        begun.setOpaque(number);
        running.setRelease(number);
        if (!isAwake) {
            isAwake = true;
            wakeHelper.run();
        }
    }

    /** The query has returned. Throws what a report has thrown, because that may have left the transport in any state. */
    public void end() {
        while (running.get() != IDLE && !running.compareAndSet(begun.getPlain(), IDLE)) {
            Thread.onSpinWait();
        }
        report = null;
        Throwable thrown = failure;
        if (thrown != null) {
            failure = null;
            LangUtil.rethrowUnchecked(thrown);
        }
    }

    /** A turn has blocked, and the shard goes on with other groups. If that was in a query, it is reported now, because nobody can later. */
    public void onBlocked() {
        Runnable reporter = report;
        end();
        if (reporter != null) {
            reporter.run();
        }
    }

    /** How long the helper thread may sleep before the next {@link #check}. */
    long sleepNs() {
        if (running.get() == seen && seen != IDLE && reports == 0) {
            return RECHECK_NS;
        }
        return isAwake ? CHECK_NS : Long.MAX_VALUE;
    }

    /** Helper thread, or the simulator in its place. */
    public void check(long nowNs) {
        long number = begun.getOpaque();
        if (number != seen) {
            seen = number;
            seenAtNs = nowNs;
            seenBytes = usedBytes();
            reports = 0;
            quietChecks = 0;
            isAwake = true;
        } else if (number == IDLE || running.get() != number || reports == MAX_REPORTS) {
            quietChecks = Math.min(quietChecks + 1, QUIET_CHECKS);
            isAwake = quietChecks < QUIET_CHECKS;
        } else if (nowNs - seenAtNs >= LONG_NS || Math.abs(usedBytes() - seenBytes) >= MANY_BYTES) {
            reports++;
            report(number);
        }
    }

    private void report(long number) {
        if (!running.compareAndSet(number, REPORTING)) {
            return;
        }
        try {
            if (report != null && failure == null) {
                report.run();
                flush.run();
            }
        } catch (RuntimeException | Error e) {
            failure = e;
        } finally {
            running.set(number);
        }
    }

    private static long usedBytes() {
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
