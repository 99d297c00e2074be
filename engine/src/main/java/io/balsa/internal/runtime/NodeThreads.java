package io.balsa.internal.runtime;

import io.balsa.api.MessageListener;
import io.balsa.api.NodeStatus;
import io.balsa.config.LoopConfig;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.Completer;
import io.balsa.internal.client.MessageThread;
import io.balsa.internal.eventloop.LoopRunner;
import io.balsa.internal.eventloop.StatusBoard;
import io.balsa.internal.platform.Interrupts;
import io.balsa.metrics.FlightEvents;
import io.balsa.metrics.NodeMetrics;
import io.balsa.node.Counters;
import java.util.concurrent.CountDownLatch;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * The threads of one node and their end: one that turns the loop, one that tells callers, one for the listener. Any thread may
 * call.
 */
public final class NodeThreads implements NodeHandle {
    private static final System.Logger LOG = System.getLogger("io.balsa.turn.NodeThreads");
    /** Calls under way, journal, transport, and one more. */
    private static final int STEPS_OF_CLOSE = 4;

    private final NodeLoop loop;
    private final LoopRunner runner;
    private final Completer completer;
    private final CallForms calls;
    private final ListenerThread listener;

    private final Thread completerThread;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final String name;
    private final long closeTimeoutNs;
    private @Nullable MessageThread messages;

    /**
     * Makes the loop; nothing runs before {@link #start}.
     *
     * @param listener that of the setup
     */
    public NodeThreads(LoopSetup setup, LoopConfig config, ListenerThread listener) {
        NanoClock clock = setup.clocks().monotonic();
        int nodeId = setup.identity().nodeId();
        this.name = RoleLog.nameOf(setup.identity());
        this.closeTimeoutNs = setup.limits().closeTimeoutNs();
        this.listener = listener;
        this.loop = new NodeLoop(setup);
        this.calls = loop.pendingCalls().forms();
        this.runner = new LoopRunner(
                "balsa-loop-" + nodeId,
                loop,
                config,
                clock,
                closeTimeoutNs,
                setup.raft().heartbeatIntervalNs(),
                new LoopOwner());
        this.completer = new Completer(
                loop.pendingCalls().completions(),
                Thread::startVirtualThread,
                setup.limits().backlogs().maxCompleterThreads());
        loop.pendingCalls().connect(runner, completer);
        setup.journal().onProgress(runner::wake);
        loop.onTaskDone(runner::wake);
        FlightEvents events = new FlightEvents(nodeId);
        setup.journal().onSync(tookNs -> {
            loop.stages.syncs().record(tookNs);
            events.sync(tookNs);
        });
        listener.onOutOfMemory(loop.pendingCalls().completions()::ranOutOfMemory);

        this.completerThread =
                Thread.ofVirtual().name("balsa-completer-" + nodeId).unstarted(completer);
    }

    /** Who hears the messages of the state machine to the session of this node. Before the start. */
    public void deliverTo(MessageListener heard, int queueBytes) {
        MessageThread thread =
                new MessageThread(heard, queueBytes, loop.pendingCalls().completions()::ranOutOfMemory);
        loop.deliverTo(thread);
        messages = thread;
    }

    public void start() {
        NodeStatus status = loop.status();
        LOG.log(
                System.Logger.Level.INFO,
                "{0} starts in term {1} with entries up to {2}, durability {3}",
                name,
                Long.toString(status.term()),
                Long.toString(status.lastIndex()),
                status.durability());

        completerThread.start();
        if (messages != null) {
            messages.start("balsa-messages-" + loop.raft().envelope().nodeId());
        }
        runner.start();
    }

    @Override
    public CallForms calls() {
        return calls;
    }

    /** Has a snapshot taken soon. */
    @Override
    public void takeSnapshot() {
        loop.wantSnapshot();
        runner.wake();
    }

    /** Whether members were changed through the cluster, as far as the journal tells. Before the start. */
    public boolean haveMembersChanged() {
        return loop.raft().members().haveChanged();
    }

    /** Whether the node has found that its cluster moved to the addresses of its file. Before the start. */
    public boolean isRelocated() {
        return loop.raft().members().isRelocated();
    }

    /** Last index that the newest snapshot reflects; 0 for none. */
    @Override
    public long snapshotIndex() {
        return loop.snapshotIndex();
    }

    @Override
    public Counters counters() {
        return loop.counters();
    }

    /** The numbers of this moment. Asks the loop, as {@link #status} does. */
    @Override
    public NodeMetrics metrics() {
        return loop.metrics(status());
    }

    /** Asks the loop while it runs. */
    @Override
    public NodeStatus status() {
        runner.checkMayWait();
        StatusBoard board = loop.statusBoard();
        return runner.isAlive() ? board.ask(runner) : board.latest();
    }

    /** Blocks until everything has stopped. @return the cause, or null after {@link #close} */
    @Override
    public @Nullable Throwable awaitStop() throws InterruptedException {
        runner.checkMayWait();
        stopped.await();
        return runner.failure();
    }

    @Override
    public boolean isStopped() {
        return stopped.getCount() == 0;
    }

    /** Stops and waits, a bounded time. */
    @Override
    public void close() {
        runner.stop();
        if (runner.isOnLoop()) {
            return;
        }
        if (!Interrupts.await(stopped, STEPS_OF_CLOSE * closeTimeoutNs)) {
            loop.pendingCalls().close();
            LOG.log(
                    System.Logger.Level.WARNING,
                    "{0} does not stop: its loop is held up, perhaps by the state machine or an outcome handler",
                    name);
            return;
        }
        completer.awaitEnd(closeTimeoutNs);
    }

    private final class LoopOwner implements LoopRunner.Owner {
        @Override
        public void afterLoop() {
            endThreads();
        }

        @Override
        public void onBlocked(long ns) {
            loop.onBlocked(ns);
        }
    }

    private void endThreads() {
        // Each is done whatever becomes of those before it: without memory any of them may fail.
        Throwable failure = runner.failure();
        try {
            log(failure);
        } finally {
            try {
                listener.onStopped(failure);
            } finally {
                listener.end();
                if (messages != null) {
                    messages.end();
                }
                stopped.countDown();
                completer.end();
            }
        }
    }

    private void log(@Nullable Throwable failure) {
        if (failure == null) {
            LOG.log(System.Logger.Level.INFO, "{0} is closed", name);
        } else {
            LOG.log(System.Logger.Level.ERROR, name + " has stopped: " + failure.getMessage(), failure);
        }
    }
}
