package io.balsa.internal.runtime;

import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.core.RaftView;
import io.balsa.internal.divergence.DivergenceMonitor;
import io.balsa.internal.feed.Feed;
import io.balsa.internal.request.LoadLimit;
import io.balsa.internal.request.MessageBudget;
import io.balsa.internal.statemachine.Service;
import io.balsa.node.Counters;
import java.util.List;
import java.util.Map;

/** What the components of a host see of a group's {@link NodeLoop}. Only its replica turns, schedules or ends the loop. */
public interface LoopView {
    /** The core, for inspection. Loop thread. */
    RaftView raft();

    /** The replicated state, for inspection. Loop thread. */
    Service service();

    /** On a leader, milliseconds until the state machine's next timer is due; else, and without one, {@link Long#MAX_VALUE}. */
    long msUntilTimer();

    /** The wire version that every member supports. Loop thread. */
    int clusterVersion();

    /** Whether a newer history has stopped this loop (Rule 84). */
    boolean isReplaced();

    /** Whether this loop listens to that node. Allocates nothing. */
    boolean hears(int nodeId);

    /** Numbers about this loop; any thread. */
    Counters counters();

    /** The admission, for its totals. Loop thread. */
    LoadLimit load();

    /** That of the node or host, for its totals. Loop thread. */
    MessageBudget messageBudget();

    /** For what it reports. Loop thread. */
    Feed feed();

    /** Compares the state machine with those of the other members. Loop thread, or before the first turn. */
    DivergenceMonitor divergence();

    /** Where callers place calls. */
    PendingCalls pendingCalls();

    /** Last index of the log that the state machine reflects. Loop thread. */
    long appliedIndex();

    /** Last index that the newest snapshot reflects; 0 for none. Any thread. */
    long snapshotIndex();

    /** The next turn takes a snapshot, if this node keeps any. Any thread. */
    void wantSnapshot();

    /** The host needs the space of this group's log, and may let a small snapshot share its write. Between two turns. */
    void compactLog(boolean mayShare);

    /** The named values of a {@code StatusReply}, in a new map. Between two turns. */
    Map<String, Object> statusValues();

    /** Renews the free space in {@link #statusValues}. @return whether it is still being measured, so that a status should wait */
    boolean waitsForDisk();

    /** The running members that are known to hold up an upgrade of the state machine. Loop thread. */
    List<Integer> membersBehind();
}
