package io.balsa.internal.host.server;

import io.balsa.spi.HelperThreads;
import io.balsa.spi.WarmUpAwareLogger;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Notices a shard that makes no progress, which it cannot report itself. A group keeps the shard while it computes, and also while it waits in a
 * class initializer or under a native frame, where its virtual thread is pinned. If it waits there for another group, the host is deadlocked.
 * Any thread.
 */
final class ShardWatchdog {
    private static final System.Logger LOG = new WarmUpAwareLogger(Shard.LOGGER);

    /** Checks, an election timeout apart, that must all find no progress. A pause of the whole process counts as one. */
    private static final int CHECKS = 4;

    private static final long LEAST_INTERVAL_NS = 250_000_000;

    private final Shard shard;
    private final String name;
    private final Thread thread;
    private volatile @Nullable Thread carrier;
    private volatile boolean hasAnswered = true;
    private volatile boolean isStalled;
    private volatile boolean hasEnded;

    ShardWatchdog(Shard shard, String name) {
        this.shard = shard;
        this.name = name;
        // Virtual threads that wait for the same class may pin every carrier of the JDK's scheduler.
        thread = HelperThreads.create("balsa-watchdog-" + shard.hosts.self(), HelperThreads.restarting(this::run));
    }

    void start() {
        thread.start();
    }

    void end() {
        hasEnded = true;
        LockSupport.unpark(thread);
    }

    boolean isStalled() {
        return isStalled && !hasAnswered;
    }

    /** The group that keeps a stalled shard; null for none. */
    @Nullable
    String stalledGroup() {
        Replica running = isStalled() ? shard.running.get() : null;
        return running == null ? null : running.spec.name();
    }

    private void run() {
        long intervalNs = Math.max(LEAST_INTERVAL_NS, shard.groupConfig.electionTimeoutNs());
        Runnable answer = () -> {
            carrier = Thread.currentThread();
            hasAnswered = true;
        };
        // After a restart, the last question may not have been posted.
        hasAnswered = true;
        for (long missed = 0; !hasEnded; LockSupport.parkNanos(this, intervalNs)) {
            if (hasAnswered) {
                if (isStalled) {
                    LOG.log(System.Logger.Level.INFO, "{0} is no longer stalled", name);
                }
                missed = 0;
                isStalled = false;
                hasAnswered = false;
                shard.post(answer);
            } else if (++missed == CHECKS) {
                isStalled = true;
                report(TimeUnit.NANOSECONDS.toMillis(CHECKS * intervalNs));
            }
        }
    }

    private void report(long stalledMs) {
        Replica running = shard.running.get();
        StackTraceElement[] stack = running == null || running.sleep() == null
                ? null
                : running.thread().stackTrace();
        Exception where = new IllegalStateException("stalled here");
        Thread ofShard = carrier;
        where.setStackTrace(
                stack != null ? stack : ofShard == null ? new StackTraceElement[0] : ofShard.getStackTrace());
        String advice = running == null
                ? ""
                : ". A state machine or outcome handler must not compute for long, or wait inside a class initializer"
                        + " or native code; initialize such classes before the host starts";
        LOG.log(
                System.Logger.Level.ERROR,
                name + " is stalled" + (running == null ? "" : " in group " + running.spec.name())
                        + ": no group has had a turn for " + stalledMs + " ms" + advice,
                where);
    }
}
