package io.balsa.internal.runtime;

import io.balsa.api.RemovedException;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.request.Clients;
import io.balsa.internal.request.LoopContext;

/** The end of a node that was removed. It goes once nobody waits for anything here any more, or after an election timeout. Loop thread. */
final class Departure {
    private final LoopContext context;
    private final CoreEvents events;
    private final PendingCalls calls;
    private long sinceNs;
    private boolean isGoing;

    Departure(LoopContext context, CoreEvents events, PendingCalls calls) {
        this.context = context;
        this.events = events;
        this.calls = calls;
    }

    /** Once a turn. @throws RemovedException when it is time */
    void poll(boolean isQuiet, Clients clients) {
        if (events.removedAt() == 0) {
            return;
        }
        long nowNs = context.clock().nowNs();
        // Nobody may take a command from here any more. Callers hear so at once, and can ask a member.
        calls.giveUpUntouched();
        if (!isGoing) {
            isGoing = true;
            sinceNs = nowNs;
            calls.close();
        } else if (isQuiet || nowNs - sinceNs > context.raftConfig().electionTimeoutNs()) {
            clients.sayGoodbyeToAll();
            context.transport().flush();
            throw new RemovedException("node " + context.raft().envelope().nodeId() + " was removed from cluster "
                    + context.raft().envelope().clusterName() + " by the configuration at index " + events.removedAt()
                    + ". Move its data directory away; after a recovery it may hold lost commands."
                    + " To bring this machine back, give it an id that no member ever had,"
                    + " and add that to the cluster");
        }
    }
}
