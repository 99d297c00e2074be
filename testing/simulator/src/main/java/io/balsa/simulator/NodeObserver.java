package io.balsa.simulator;

import io.balsa.api.Command;
import io.balsa.api.CommandId;
import io.balsa.api.Outcome;
import io.balsa.api.StateMachine.SessionEnd;
import io.balsa.simulator.machine.SimHistory;
import io.balsa.simulator.machine.Sources;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Recovered;
import io.balsa.spi.SnapshotHead;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Observes the actions of nodes as they happen, within a step; {@link StepObserver} runs afterwards. Must not change anything. Positions
 * are those of {@link io.balsa.spi.Journal}. An exception propagates from the call that advanced time.
 */
public interface NodeObserver {
    /** The node started, with what it recovered from its disk. */
    default void onStart(Node node, Recovered recovered) {}

    /** The node could not start because of its disk. {@link Node#failure} says why. */
    default void onRefused(Node node) {}

    /** A batch entry was written to the journal; {@link #onAppend} follows for each of its commands. The frame is valid only during the call. */
    default void onBatch(Node node, EntryFrame batch) {}

    /**
     * An entry was written to the journal, not yet durable. Called once for each index: a command of a batch comes as an entry of its own. The
     * frame is valid only during the call.
     */
    default void onAppend(Node node, EntryFrame entry, long position) {}

    /** Entries from an index on were removed from the journal. */
    default void onTruncate(Node node, long fromIndex, long position) {}

    /** The log was restarted after a snapshot: every earlier entry was removed. */
    default void onBeginAfter(Node node, SnapshotHead head, long position) {}

    /** The state machine has the state of a snapshot that was taken after that index; commands go on behind it. */
    default void onRestore(Node node, long index) {}

    /**
     * The state machine has handed out a snapshot that pauses applying, or that snapshot was closed.
     *
     * @hidden Internal, not part of the API.
     */
    default void onPause(Node node, boolean isOpen) {}

    /** A timer of the state machine fires, before the entry of that index is applied. */
    default void onTimer(Node node, long timer, long index) {}

    /**
     * The state machine is about to hear that a session opens, or why it ends.
     *
     * @hidden Internal, not part of the API.
     */
    default void onSessionEvent(Node node, long session, @Nullable SessionEnd end, long index) {}

    /**
     * At that index, the state machine has evicted a session.
     *
     * @hidden Internal, not part of the API.
     */
    default void onEviction(Node node, long session, long index) {}

    /**
     * A process was told that its session was evicted. A resumed session is named by the entry that resumed it.
     *
     * @hidden Internal, not part of the API.
     */
    default void onEvictionHeard(Sources sources, long session) {}

    /**
     * At that index, the state machine was told which session follows another; 0 for none.
     *
     * @hidden Internal, not part of the API.
     */
    default void onNextSession(Node node, long after, long next, long index) {}

    /**
     * The state machine is about to get an input other than a command.
     *
     * @hidden Internal, not part of the API.
     */
    default void onEvent(Node node, SimEvent event) {}

    /**
     * The state machine has published an event while it handled its last input.
     *
     * @hidden Internal, not part of the API.
     */
    default void onPublish(Node node, String topic, DirectBuffer event, int offset, int length) {}

    /**
     * A client learns what became of a command, at a time when the cluster must know it.
     *
     * @hidden Internal, not part of the API.
     */
    default void onLookup(SimHistory history, CommandId id, Outcome outcome) {}

    /**
     * The input at that index had effects and threw, and the engine has rolled it back.
     *
     * @hidden Internal, not part of the API.
     */
    default void onRollback(Node node, long index, EngineState before, EngineState after) {}

    /** Term and vote were written to the journal. */
    default void onVote(Node node, long term, int votedFor, long position) {}

    /** The node learned that everything up to a position is durable. */
    default void onDurable(Node node, long position) {}

    /** The state machine is about to apply a command, which is valid only during the call. */
    default void onApply(Node node, Command command) {}

    /**
     * The state machine is about to answer a query.
     *
     * @hidden Internal, not part of the API.
     */
    default void onQuery(Node node, DirectBuffer query, int offset, int length) {}

    /**
     * Somebody, in the process of a node or in another, is about to hear a message of the state machine.
     *
     * @param number within the session, from 1
     * @hidden Internal, not part of the API.
     */
    default void onMessage(Hearer hearer, long session, long number) {}

    /**
     * The node was given an administrative request.
     *
     * @param what such as {@code add node 4}
     * @hidden Internal, not part of the API.
     */
    default void onRequest(Node node, String what, ClusterCall call) {}

    /** Its data directory was wiped, with its vote and its log. */
    default void onWipe(Node node) {}

    /**
     * Its host has erased its log, while its group goes on.
     *
     * @hidden Internal, not part of the API.
     */
    default void onErased(Node node) {}

    /**
     * At that index, the state machine has sent a session the message with that number of its own.
     *
     * @hidden Internal, not part of the API.
     */
    default void onSend(Node node, long session, long number, long index) {}

    /**
     * Whether it is also told of the nodes that are {@linkplain Node#isApart apart}.
     *
     * @hidden Internal, not part of the API.
     */
    default boolean watchesAllHistories() {
        return false;
    }

    /** The node stopped, for any reason. */
    default void onEnd(Node node) {}
}
