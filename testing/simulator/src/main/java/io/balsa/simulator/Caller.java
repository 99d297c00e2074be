package io.balsa.simulator;

import io.balsa.internal.client.PendingCalls;
import io.balsa.simulator.machine.Sources;
import org.jspecify.annotations.Nullable;

/** Where a client's calls go: into a node's process, or into a process of the client's own. */
interface Caller {
    /** Takes a call; the outcome is told to its client. @return false when it is refused */
    boolean call(Operation operation);

    /** The calls of the process, whose next turn comes soon; null while it is down. */
    @Nullable
    PendingCalls wakeForCalls();

    /** Whether the process runs. */
    boolean isUp();

    /** The node of the process; 0 for none. */
    int nodeId();

    /** Who hears messages in the process; null for nobody. */
    @Nullable
    Hearer hearer();

    /** Where messages go while there is no {@link #hearer}. */
    Inbox inbox();

    /** Has messages delivered from now on, as the simulation asks for them. */
    void hearMessages();

    /** The histories that can have answered a call of that time. */
    Sources sourcesSince(long timeNs);
}
