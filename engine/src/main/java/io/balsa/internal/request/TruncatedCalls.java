package io.balsa.internal.request;

import io.balsa.internal.client.OwnSession;
import io.balsa.spi.EntryFrame;

/**
 * Commands of this process in entries that the log loses, because those of another leader or a snapshot replace them. They are sent to the present
 * leader: their numbers keep them from being applied twice, whatever becomes of the entries elsewhere. Loop thread.
 */
public final class TruncatedCalls {
    private final EntryFrame entry = new EntryFrame();
    private final Requester requester = new Requester();
    private final LoopContext context;
    private final PendingEntries pending;
    private final Forwards forwards;
    private final OwnSession session;

    public TruncatedCalls(LoopContext context, PendingEntries pending, Forwards forwards, OwnSession session) {
        this.context = context;
        this.pending = pending;
        this.forwards = forwards;
        this.session = session;
    }

    /** Entries from an index on are removed, and still there. Who waits for others keeps waiting: they may live elsewhere, and be committed yet. */
    public void takeBack(long fromIndex) {
        for (long index = Math.max(fromIndex, pending.low()); pending.size() > 0 && index <= pending.high(); index++) {
            if (pending.isAt(index)
                    && context.raft().entryAt(index, entry)
                    && entry.isOnce()
                    && entry.session() == session.id()
                    && pending.isLocalAt(index, entry.term())) {
                takeBack(index, entry);
            }
        }
    }

    private void takeBack(long index, EntryFrame lost) {
        pending.take(index, requester);
        if (!forwards.takeBack(requester.correlationId, lost)) {
            pending.add(index, lost.term(), requester);
        }
    }
}
