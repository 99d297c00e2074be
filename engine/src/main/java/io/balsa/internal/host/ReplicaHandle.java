package io.balsa.internal.host;

import io.balsa.api.NodeStatus;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.eventloop.Wakeup;
import io.balsa.internal.platform.Interrupts;
import io.balsa.internal.runtime.NodeHandle;
import io.balsa.internal.runtime.NodeLoop;
import io.balsa.metrics.NodeMetrics;
import io.balsa.node.Counters;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/** The side of a {@link Replica} that callers see.  Any thread. */
public final class ReplicaHandle implements NodeHandle, Wakeup {
    /** Close timeouts that {@link #close} waits: for calls in flight, and one more. */
    private static final int STEPS_OF_CLOSE = 2;

    private final Shard shard;
    private final Replica replica;
    private final NodeLoop loop;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final OnDemandCompleter completer;

    private volatile @Nullable Throwable failure;

    ReplicaHandle(Shard shard, Replica replica, NodeLoop loop) {
        this.shard = shard;
        this.replica = replica;
        this.loop = loop;
        completer = new OnDemandCompleter(
                loop.pendingCalls().completions(),
                shard.setup.completers(),
                shard.setup.config().limits().backlogs().maxCompleterThreads());
        loop.pendingCalls().connect(this, completer);
        loop.onTaskDone(this::wake);
    }

    void onEnded(@Nullable Throwable cause) {
        failure = cause;
        stopped.countDown();
        completer.onReady();
        if (shard.setup.isVirtual()) {
            completer.watchToTheEnd();
        }
    }

    @Override
    public void wake() {
        shard.signal(replica);
    }

    @Override
    public void checkMayWait() {
        if (shard.setup.isVirtual() && replica.thread().isCurrent()) {
            throw new IllegalStateException(
                    "a state machine or an outcome handler runs on the loop of its group, and what it calls here would"
                            + " wait for that loop, forever: use a form of the call that does not wait, or another"
                            + " thread");
        }
    }

    @Override
    public CallForms calls() {
        return loop.pendingCalls().forms();
    }

    @Override
    public NodeStatus status() {
        checkMayWait();
        return loop.statusBoard().ask(this);
    }

    @Override
    public NodeMetrics metrics() {
        return loop.metrics(status());
    }

    @Override
    public Counters counters() {
        return loop.counters();
    }

    @Override
    public void takeSnapshot() {
        loop.wantSnapshot();
        wake();
    }

    @Override
    public long snapshotIndex() {
        return loop.snapshotIndex();
    }

    @Override
    public @Nullable Throwable awaitStop() throws InterruptedException {
        checkMayWait();
        stopped.await();
        return failure;
    }

    @Override
    public boolean isStopped() {
        return stopped.getCount() == 0;
    }

    @Override
    public void close() {
        shard.post(replica::stop);
        if (!replica.thread().isCurrent()) {
            Interrupts.await(
                    stopped, STEPS_OF_CLOSE * shard.setup.config().limits().closeTimeoutNs());
        }
    }
}
