package io.balsa.simulator.check;

import io.balsa.api.Command;
import io.balsa.api.StateMachine.SessionEnd;
import io.balsa.simulator.EngineState;
import io.balsa.simulator.Hearer;
import io.balsa.simulator.Operation;
import io.balsa.simulator.frame.SentFrame;
import io.balsa.simulator.trace.Judgements;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Recovered;
import io.balsa.spi.SnapshotHead;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One invariant of {@code architecture/internals/invariants.md}, or a part of one; its comment begins with the number. Told of everything as it happens;
 * looks only at what changed. What is told from within a turn comes before the view of the cluster takes it over, what is told after a
 * turn comes after that.
 *
 * <p>It watches the nodes of the followed history, and lasts through a recovery. So it names entries by index and term, or is a {@link HistoryChecker}.
 */
abstract class Checker {
    final ClusterView cluster;

    /** A checker counts an event where it could fail on it, or excuses it. One that judges nothing fails a long run of seeds. */
    final Judgements.Count count;

    Checker(ClusterView cluster) {
        this.cluster = cluster;
        this.count = cluster.judgements.of(name());
    }

    /** For reports and for mutants, which say who must catch them. */
    final String name() {
        return getClass().getSimpleName();
    }

    // Within a turn, or between two.

    /** A life begins; the view still shows what the node had written in the life before. */
    void onStart(NodeView node, Recovered recovered) {}

    /** The disk did not allow a life to begin; the node says why. */
    void onRefused(NodeView node) {}

    /** A life ended; nothing happened to the disk yet. */
    void onEnd(NodeView node) {}

    /** Its host has erased its log, while its group goes on. */
    void onErased(NodeView node) {}

    /** A batch entry is written; {@link #onAppend} follows for each of its commands. */
    void onBatch(NodeView node, EntryFrame batch) {}

    /** Once for each index. */
    void onAppend(NodeView node, EntryFrame entry) {}

    void onTruncate(NodeView node, long fromIndex) {}

    /** The log begins anew behind a snapshot; the view still shows what it was. */
    void onBeginAfter(NodeView node, SnapshotHead head) {}

    /** The state machine takes over the state after that index. */
    void onRestore(NodeView node, long index) {}

    /** A snapshot that pauses applying is handed out, or closed. */
    void onPause(NodeView node, boolean isOpen) {}

    void onVote(NodeView node, long term, int votedFor) {}

    void onApply(NodeView node, Command command) {}

    /** Somebody hears a message of the state machine, and still shows the one before it. */
    void onMessage(Hearer hearer, long session, long number) {}

    /** The state machine hears that a session opens, or why it ends. */
    void onSessionEvent(NodeView node, long session, @Nullable SessionEnd end, long index) {}

    /** The input at that index had effects and threw, and the engine has rolled it back. */
    void onRollback(NodeView node, long index, EngineState before, EngineState after) {}

    // After a turn, in this order.

    /** The node is now what it was not before the turn. */
    void onTurn(NodeView node) {}

    /** The node took a frame in this turn, and lives. */
    void onTaken(NodeView node, SentFrame frame) {}

    /** The node sent a frame in this turn. */
    void onSent(NodeView node, SentFrame frame) {}

    /** The turn is over: all frames were told, and the node lives. */
    void onTurnEnd(NodeView node) {}

    /** A client asked for something. */
    void onInvoked(Operation operation) {}

    /** A client was told something, or gave up. */
    void onEnded(Operation operation) {}

    /** In place of {@link #onEnded}: the outcome is of another history, or may be. */
    void onEndedElsewhere(Operation operation) {}

    /** To be thrown when what must hold does not. */
    final void require(boolean holds, NodeView node, String what) {
        if (!holds) {
            throw cluster.violation(name(), "node " + node.id() + " " + what);
        }
    }

    /** As {@link #require(boolean, NodeView, String)}, with two numbers that are formatted only when needed. */
    final void require(boolean holds, NodeView node, String format, long first, long second) {
        if (!holds) {
            throw cluster.violation(
                    name(), "node " + node.id() + " " + String.format(Locale.ROOT, format, first, second));
        }
    }
}
