package io.balsa.internal.runtime;

import io.balsa.config.RaftConfig;
import io.balsa.internal.eventloop.Alarm;
import io.balsa.internal.eventloop.LoopRunner;
import io.balsa.internal.eventloop.LoopThread;
import io.balsa.internal.eventloop.StackAdvice;
import io.balsa.internal.eventloop.TimeBudget;
import io.balsa.internal.platform.ShutdownLog;
import io.balsa.spi.HelperThreads;
import java.lang.System.Logger.Level;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Notices that the shard of a node or host makes no progress, which it cannot report itself. A loop keeps its shard while it computes, and also
 * while it waits in a class initializer or under a native frame, where its virtual thread is pinned. If it waits there for another group, the host
 * is deadlocked. The shard of a node also waits for a loop that is parked. Any thread.
 */
public final class ShardWatchdog {
    /** Checks, an election timeout apart, that must all find no progress. A pause of the whole process counts as one. */
    private static final int CHECKS = 4;

    private static final long LEAST_INTERVAL_NS = 250_000_000;

    private final System.Logger log;
    private final String name;
    private final LoopRunner runner;
    private final Supplier<@Nullable Turn> running;
    private final long intervalNs;
    private final long shareNs;
    private volatile @Nullable Thread thread;
    private volatile boolean isStalled;
    private volatile boolean hasEnded;

    /**
     * A turn that has not ended.
     *
     * @param group null on a node
     * @param thread null while the replica starts, as is {@code loop}
     */
    public record Turn(
            @Nullable String group,
            @Nullable LoopThread thread,
            @Nullable LoopView loop) {
        /** The message says where the turn is, and the stack trace is that of its thread, or else of the {@code carrier}. */
        public Exception stall(Supplier<StackTraceElement[]> carrier) {
            // First, because a thread that is stopped for its stack has published the index, for which it takes no
            // fence.
            StackTraceElement[] stack = thread == null ? null : thread.stackTrace();
            Exception stall =
                    new IllegalStateException("stalled" + (group == null ? "" : " in group " + group) + index());
            stall.setStackTrace(stack != null ? stack : carrier.get());
            return stall;
        }

        private String index() {
            if (loop == null) {
                return "";
            }
            long index = loop.service().applyingIndex();
            return index > 0 ? " at index " + index : " after index " + loop.appliedIndex();
        }
    }

    /** @param running the turn that has the shard; null for none */
    ShardWatchdog(
            System.Logger log, String name, RaftConfig config, LoopRunner runner, Supplier<@Nullable Turn> running) {
        this.log = log;
        this.name = name;
        this.runner = runner;
        this.running = running;
        shareNs = TimeBudget.shareNs(config.electionTimeoutNs());
        intervalNs = stallNs(config) / CHECKS;
    }

    /** How long a turn lasts before it counts as stalled. */
    public static long stallNs(RaftConfig config) {
        return CHECKS * Math.max(LEAST_INTERVAL_NS, config.electionTimeoutNs());
    }

    /** @param alarm of the shard, which this thread keeps between its checks */
    void start(String threadName, Alarm alarm) {
        // Virtual threads that wait for the same class may pin every carrier of the JDK's scheduler.
        Thread created = HelperThreads.create(threadName, HelperThreads.restarting(() -> run(alarm)));
        thread = created;
        created.start();
    }

    void end() {
        hasEnded = true;
        LockSupport.unpark(thread);
    }

    public boolean isStalled() {
        return isStalled && runner.isPinged();
    }

    /** The group that keeps a stalled shard; null for none. */
    public @Nullable String stalledGroup() {
        Turn turn = isStalled() ? running.get() : null;
        return turn == null ? null : turn.group();
    }

    private void run(Alarm alarm) {
        BooleanSupplier isOver = () -> hasEnded;
        for (long missed = 0; !hasEnded; alarm.keep(intervalNs, shareNs, isOver)) {
            if (!runner.isPinged()) {
                if (isStalled) {
                    log.log(Level.INFO, "{0} is no longer stalled", name);
                }
                missed = 0;
                isStalled = false;
                runner.ping();
            } else if (++missed == CHECKS) {
                isStalled = true;
                report();
            }
        }
    }

    private void report() {
        Turn turn = turn();
        Exception stall = turn.stall(runner::stackTrace);
        String advice = turn.loop() == null
                ? ""
                : ". "
                        + StackAdvice.on(
                                stall,
                                "A state machine or outcome handler must not block or compute for long. If the stack"
                                        + " is in a class initializer, initialize that class before the start");
        // A node may be a throwaway member of a warm-up, whose warnings are not shown.
        log.log(
                turn.group() == null && turn.loop() != null ? Level.WARNING : Level.ERROR,
                name + " is " + stall.getMessage() + ": its event loop has not ended a turn for "
                        + TimeUnit.NANOSECONDS.toMillis(CHECKS * intervalNs) + " ms" + advice,
                stall);
    }

    private Turn turn() {
        return running.get() instanceof Turn turn ? turn : new Turn(null, null, null);
    }

    /** A close has waited in vain. */
    void reportOverdueClose() {
        reportOverdueClose(log, name, turn().stall(runner::stackTrace));
    }

    /** The process may be about to exit, so this waits for the line. @param stall from {@link Turn#stall} */
    public static void reportOverdueClose(System.Logger log, String name, Exception stall) {
        ShutdownLog.write(() -> log.log(Level.WARNING, name + " does not stop: it is " + stall.getMessage(), stall));
    }
}
