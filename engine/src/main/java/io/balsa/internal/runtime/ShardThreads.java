package io.balsa.internal.runtime;

import io.balsa.api.RaftListener;
import io.balsa.api.RemovedException;
import io.balsa.config.BalsaConfig;
import io.balsa.internal.eventloop.Alarm;
import io.balsa.internal.eventloop.Loop;
import io.balsa.internal.eventloop.LoopRunner;
import io.balsa.internal.platform.Interrupts;
import io.balsa.internal.platform.ShutdownLog;
import io.balsa.spi.BeforeIncarnation;
import io.balsa.spi.Journal;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.Transport;
import java.lang.System.Logger.Level;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.agrona.concurrent.SystemNanoClock;
import org.jspecify.annotations.Nullable;

/** The start and the end of a node or a host: its journal and transport, and the threads of its shard, listener and watchdog. Any thread. */
public final class ShardThreads {
    /** Close timeouts that a close waits: for calls in flight, the journal, the transport, and one more. */
    static final int STEPS_OF_CLOSE = 4;

    private final CountDownLatch stopped = new CountDownLatch(1);
    private final System.Logger log;
    private final String name;
    private final ListenerThread listener;
    private final LoopRunner runner;
    private final ShardWatchdog watchdog;
    private final int nodeId;
    private final long closeTimeoutNs;
    private Consumer<@Nullable Throwable> afterEnd = failure -> {};

    /**
     * Nothing runs before {@link #start}.
     *
     * @param name of the host, in the log
     * @param running the turn that has the shard; null for none
     */
    public ShardThreads(
            System.Logger log,
            String name,
            BalsaConfig config,
            Loop shard,
            Journal journal,
            ListenerThread listener,
            Supplier<ShardWatchdog.@Nullable Turn> running) {
        this.log = log;
        this.name = name;
        this.listener = listener;
        closeTimeoutNs = config.limits().closeTimeoutNs();
        runner = new LoopRunner(
                threadName(config),
                shard,
                config.loop().idleAtMost(config.raft().heartbeatIntervalNs() / 4),
                SystemNanoClock.INSTANCE,
                closeTimeoutNs,
                this::afterLoop);
        watchdog = new ShardWatchdog(log, name, config.raft(), runner, running);
        nodeId = config.cluster().nodeId();
        journal.onProgress(runner::wake);
    }

    /** Opens journal and transport, and makes a host of them. If anything fails, nothing is left open. */
    public static <T> T open(
            NodeIdentity identity,
            BalsaConfig config,
            BiFunction<NodeIdentity, BalsaConfig, ? extends Journal> openJournal,
            BiFunction<NodeIdentity, BalsaConfig, ? extends Transport> openTransport,
            BiFunction<Journal, Transport, T> host) {
        AtomicReference<@Nullable Transport> transport = new AtomicReference<>();
        Runnable listen = () -> {
            if (transport.get() == null) {
                transport.set(openTransport.apply(identity, config));
            }
        };
        Journal journal = null;
        try {
            journal = BeforeIncarnation.open(identity, () -> openJournal.apply(identity, config), listen);
            listen.run();
            return host.apply(journal, Objects.requireNonNull(transport.get()));
        } catch (RuntimeException | Error e) {
            try (Journal _ = journal;
                    Transport _ = transport.get()) {
                throw e;
            }
        }
    }

    /** Logs the events of a group, and hands them to the embedder on a thread of its own. */
    public static ListenerThread listener(NodeIdentity identity, BalsaConfig config, RaftListener events) {
        return new ListenerThread(
                new RoleLog(identity, events),
                Thread.ofVirtual().name("balsa-listener-" + identity.nodeId()).factory(),
                config.limits().backlogs().maxListenerEvents());
    }

    static String threadName(BalsaConfig config) {
        return "balsa-loop-" + config.cluster().nodeId();
    }

    public LoopRunner runner() {
        return runner;
    }

    public ShardWatchdog watchdog() {
        return watchdog;
    }

    /** @param last takes the failure that ended the shard, or null, once everything else has ended */
    public void start(Alarm alarm, Consumer<@Nullable Throwable> last) {
        afterEnd = last;
        runner.start();
        watchdog.start("balsa-watchdog-" + nodeId, alarm);
    }

    /** Blocks until the shard has ended. @return the cause, or null after {@link #close} */
    public @Nullable Throwable awaitStop() throws InterruptedException {
        runner.checkMayWait();
        stopped.await();
        return runner.failure();
    }

    /** Stops the shard, and waits for that a bounded time. */
    public void close() {
        runner.stop();
        if (!runner.isOnLoop() && !Interrupts.await(stopped, STEPS_OF_CLOSE * closeTimeoutNs)) {
            watchdog.reportOverdueClose();
        }
    }

    private void afterLoop() {
        // Each is done whatever becomes of those before it: without memory any of them may fail.
        Throwable failure = runner.failure();
        watchdog.end();
        try {
            if (failure == null) {
                ShutdownLog.write(() -> log.log(Level.INFO, "{0} is closed", name));
            } else {
                // A removal is no bug, and its stack trace would only repeat the message.
                Throwable trace = failure instanceof RemovedException ? null : failure;
                ShutdownLog.write(() -> log.log(Level.ERROR, name + " has stopped: " + failure.getMessage(), trace));
            }
        } finally {
            try {
                listener.onStopped(failure);
            } finally {
                listener.end();
                stopped.countDown();
                afterEnd.accept(failure);
            }
        }
    }
}
