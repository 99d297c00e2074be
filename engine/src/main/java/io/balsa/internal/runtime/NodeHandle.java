package io.balsa.internal.runtime;

import io.balsa.api.NodeStatus;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.Completions;
import io.balsa.internal.eventloop.LoopControl;
import io.balsa.internal.platform.Interrupts;
import io.balsa.internal.platform.ShutdownLog;
import io.balsa.metrics.NodeMetrics;
import io.balsa.node.Counters;
import io.balsa.spi.NodeIdentity;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The side of a running replica that callers see, on a node or a host. Any thread. */
public final class NodeHandle {
    private final NodeIdentity identity;
    private final NodeLoop loop;
    private final LoopControl control;
    private final Completions.Consumer completer;
    private final long closeTimeoutNs;
    private final CountDownLatch stopped = new CountDownLatch(1);

    private volatile @Nullable Throwable failure;

    /** Null for a group, whose host reports where it is stalled. Set before the first turn. */
    @Nullable
    ShardWatchdog watchdog;

    /** Connects the callers of a loop to it. Before its first turn. */
    public NodeHandle(
            NodeIdentity identity,
            NodeLoop loop,
            LoopControl control,
            Completions.Consumer completer,
            long closeTimeoutNs) {
        this.identity = identity;
        this.loop = loop;
        this.control = control;
        this.completer = completer;
        this.closeTimeoutNs = closeTimeoutNs;
        loop.pendingCalls().connect(control, completer);
        if (loop.parts.snapshots != null) {
            loop.parts.snapshots.tasks().onResult(control::wake);
        }
    }

    /** The loop has finished, by this failure or none. */
    public void onEnded(@Nullable Throwable cause) {
        failure = cause;
        stopped.countDown();
        loop.parts.tasks.end();
        if (loop.parts.snapshots != null) {
            loop.parts.snapshots.requests.end();
        }
        completer.end();
    }

    public CallForms calls() {
        return loop.pendingCalls().forms();
    }

    /** Asks the loop while it runs. */
    public NodeStatus status() {
        control.checkMayWait();
        return loop.statusBoard.ask(control);
    }

    /** At least as recent as the last {@link #status} that returned. */
    public StatusDetails details() {
        return loop.details;
    }

    public void addStatusValues(Supplier<? extends Map<String, ?>> values) {
        loop.parts.router.status.added = values;
    }

    /** The numbers of this moment. Asks the loop, as {@link #status} does. */
    public NodeMetrics metrics() {
        return new MetricList(status(), loop).read();
    }

    public Counters counters() {
        return loop.counters();
    }

    /** Not on the loop, whose carrier the task's threads would inherit. */
    public AutoCloseable whileLeader(String name, LeaderTasks.Task task) {
        control.checkMayWait();
        return loop.parts.tasks.start(name, task, closeTimeoutNs);
    }

    /** Has a snapshot taken soon. */
    public void takeSnapshot() {
        loop.wantSnapshot();
        control.wake();
    }

    /** Has a snapshot taken. @return its index, once it is durable */
    public CompletableFuture<Long> takeSnapshot(long timeoutNs) {
        NodeSnapshots snapshots = loop.parts.snapshots;
        if (snapshots == null) {
            return CompletableFuture.failedFuture(new UnsupportedOperationException("the journal keeps no snapshots"));
        }
        CompletableFuture<Long> done = snapshots.requests.add();
        control.wake();
        if (isStopped()) {
            snapshots.requests.end();
        }
        return calls().offLoop(done, timeoutNs);
    }

    /** Last index that the newest snapshot reflects; 0 for none. */
    public long snapshotIndex() {
        return loop.snapshotIndex();
    }

    /** Blocks until the group has stopped. @return the cause, or null after {@link #close} */
    public @Nullable Throwable awaitStop() throws InterruptedException {
        control.checkMayWait();
        stopped.await();
        return failure;
    }

    public boolean isStopped() {
        return stopped.getCount() == 0;
    }

    /** Stops the group, and waits for that a bounded time. */
    public void close() {
        loop.parts.tasks.end();
        control.stop();
        if (control.isOnLoop()) {
            return;
        }
        if (Interrupts.await(stopped, ShardThreads.STEPS_OF_CLOSE * closeTimeoutNs)) {
            completer.awaitEnd(closeTimeoutNs);
            loop.parts.tasks.awaitEnd(closeTimeoutNs);
            return;
        }
        loop.pendingCalls().close();
        if (watchdog != null) {
            watchdog.reportOverdueClose();
        } else {
            ShutdownLog.write(() -> NodeThreads.LOG.log(
                    System.Logger.Level.WARNING,
                    "{0} does not stop: its event loop is blocked, perhaps by the state machine or an outcome handler",
                    RoleLog.nameOf(identity)));
        }
    }
}
