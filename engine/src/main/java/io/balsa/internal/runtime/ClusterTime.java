package io.balsa.internal.runtime;

import io.balsa.codec.EntryType;
import io.balsa.core.Raft;
import io.balsa.internal.request.LoopContext;
import io.balsa.internal.statemachine.Service;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Brings the cluster's time forward when a timer is due and no command does it: the leader appends an entry that says nothing but the time.
 * Loop thread.
 */
final class ClusterTime {
    private static final UnsafeBuffer NOTHING = new UnsafeBuffer(0, 0);

    private final LoopContext context;
    private final Service service;

    ClusterTime(LoopContext context, Service service) {
        this.context = context;
        this.service = service;
    }

    /** Once a turn, before entries leave. @param appliedIndex last index that the state machine reflects */
    void poll(long appliedIndex) {
        long dueMs = service.nextTimerMs();
        Raft raft = context.raft();
        // What is on its way brings a time too, and may cancel the timer.
        if (dueMs != Long.MAX_VALUE
                && raft.takesCommands()
                && appliedIndex == raft.lastIndex()
                && context.clock().nowMs() >= dueMs) {
            raft.origin(0, 0, context.clock().nowMs());
            raft.append(EntryType.NO_OP, NOTHING, 0, 0);
        }
    }
}
