package io.balsa.internal.runtime;

import io.balsa.api.NodeStatus;
import io.balsa.internal.client.CallForms;
import io.balsa.metrics.NodeMetrics;
import io.balsa.node.Counters;
import org.jspecify.annotations.Nullable;

/** What a {@code RaftNode} needs of a running replica, which has threads of its own or is one of a host's. Any thread. */
public interface NodeHandle {
    CallForms calls();

    NodeStatus status();

    NodeMetrics metrics();

    Counters counters();

    void takeSnapshot();

    long snapshotIndex();

    /** Blocks until the replica has stopped. @return the cause, or null after {@link #close} */
    @Nullable
    Throwable awaitStop() throws InterruptedException;

    boolean isStopped();

    /** Stops the replica, and waits for that a bounded time. */
    void close();
}
