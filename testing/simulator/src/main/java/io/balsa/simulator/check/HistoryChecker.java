package io.balsa.simulator.check;

import io.balsa.api.Command;
import io.balsa.api.CommandId;
import io.balsa.api.Outcome;
import io.balsa.simulator.frame.SessionRenewal;
import io.balsa.simulator.machine.Sources;

/**
 * A checker of which each history has its own, because it remembers something by index or by session. It is told what the state machines of that history get
 * and what clients learn, beginning with the shared prefix. Only that of the followed history is also told of lives, journals, turns and frames.
 */
abstract class HistoryChecker extends Checker {
    final HistoryRecord history;

    /** As the state machine sees it. */
    record AppliedCommand(long index, long term, long session, long sequence) {
        static AppliedCommand of(Command command) {
            return new AppliedCommand(command.index(), command.term(), command.session(), command.sequence());
        }
    }

    HistoryChecker(ClusterView cluster, HistoryRecord history) {
        super(cluster);
        this.history = history;
    }

    void onCommand(NodeView node, AppliedCommand command) {}

    /** The state machine of a node answers a query. Only in the followed history. */
    void onQuery(NodeView node, long nowNs) {}

    /** A node writes an entry that opens or renews a session. It may never be committed. */
    void onRenewal(long index, SessionRenewal renewal) {}

    /** The state machine has evicted a session. */
    void onEviction(NodeView node, long session, long index) {}

    /** A process was told that its session was evicted. */
    void onEvictionHeard(Sources sources, long session) {}

    /** The state machine was told which session follows another; 0 for none. */
    void onNextSession(NodeView node, long after, long next, long index) {}

    /** This history tells a client what became of a command. */
    void onLookup(CommandId id, Outcome outcome) {}
}
