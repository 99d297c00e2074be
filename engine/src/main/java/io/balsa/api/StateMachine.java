package io.balsa.api;

import java.io.IOException;
import java.io.InputStream;
import java.util.Iterator;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The replicated service: a deterministic function of the committed commands (Raft §2).
 *
 * <p>The node's event loop calls all methods except {@link #restore}, one at a time. They must not block, and must not depend on clocks,
 * random numbers, the environment or anything else that can differ between replicas; use {@link Command#clusterTimeMs()} for time. An
 * interrupt flag that they leave set does not affect the node.
 */
public interface StateMachine {
    /**
     * Applies one committed command. Indexes increase; the gaps are Raft's own entries.
     *
     * <p>Must not throw because of a command's content. An exception from this method stops the node, since skipping the command would make
     * the replica diverge. Every other replica applies the same command and stops too, and each restart applies it again. For an invalid or
     * empty command, change nothing and write a result that reports the error. Reading past the end of the command throws. A result
     * {@linkplain Outcome.Applied#isResultTooLong that is too long} does not. Only a typed state machine can be rolled back instead.
     *
     * @param command the command; valid only during the call, as are its buffers
     * @param result receives the result for the caller of {@code submit}; empty if nothing is written
     */
    void apply(Command command, ResultWriter result);

    /**
     * Shows the next few dozen committed commands before they are applied, so that a large state can load the memory that they need for all
     * of them together. Replicas preview different groups of commands, and some commands not at all, so this method must change nothing
     * that affects a result, a message or the state. {@link Effects} refuses changes here. An exception is logged once, and ignored.
     *
     * <p>A previewed command may never be applied, because it is a retry, its session refuses it, an earlier one is rejected or a snapshot is
     * installed. Queries, timers, session events and snapshots may come before it is applied.
     *
     * @param commands in the order of the log; valid only during the call. Each command is valid only until the next is taken
     */
    default void preview(Iterator<Command> commands) {}

    /**
     * Answers a read. Must not change the state. Reads are linearizable: the state reflects every command that was acknowledged before the
     * read began. An exception fails only this query, with {@link Reason#FAILED}. The 1st, 10th, 100th one and so on are logged.
     *
     * @param query buffer with the query's bytes; valid only during the call
     * @param offset of the first byte
     * @param length in bytes
     * @param result receives the answer
     */
    void query(DirectBuffer query, int offset, int length, ResultWriter result);

    /**
     * Answers a read for a caller. The node always calls this method; override it to authorize reads. By default it ignores the caller and
     * calls {@link #query(DirectBuffer, int, int, ResultWriter)}.
     *
     * @param caller as {@link Command#caller()}, but authenticated by the node that answers
     */
    default void query(@Nullable Identity caller, DirectBuffer query, int offset, int length, ResultWriter result) {
        query(query, offset, length, result);
    }

    /**
     * Whether a client that may not read the whole feed gets the {@linkplain Effects#publish events} of a topic. The member that serves the
     * reader asks before each page, so a right that the state has withdrawn ends the feed. Like a query, it must change nothing; an exception
     * counts as false. Operators and the names in {@code balsa.security.feed-readers} get every topic without this call.
     *
     * @param reader has at least the role {@code read}
     * @return false unless overridden
     */
    default boolean allowsTopic(Identity reader, String topic) {
        return false;
    }

    /**
     * Whether a command is accepted while the cluster is read-only because disks are full. Return true for commands that make the state
     * smaller, so that callers can free space; all others are refused with {@link Reason#DISK_FULL}.
     *
     * <p>Only the leader calls this, before it appends the command. Decide by the command's bytes alone, and change nothing. The command may be
     * invalid; an exception counts as false.
     *
     * @param command buffer with the command's bytes; valid only during the call
     * @param offset of the first byte
     * @param length in bytes
     * @return false unless overridden
     */
    default boolean freesSpace(DirectBuffer command, int offset, int length) {
        return false;
    }

    /**
     * Provides timers and messages to this state machine. Called once, before all other methods.
     *
     * @param effects keep it, and use it while a command is applied or a timer fires
     */
    default void attach(Effects effects) {}

    /**
     * Called when a timer set with {@link Effects#schedule} fires. Every replica calls this at the same log position: before it applies the
     * first entry whose time has reached the deadline. Costly timers of one deadline are divided among several entries, and commands between
     * these have that deadline as their time. The rules of {@link #apply} apply here too.
     *
     * @param timer its id
     * @param index of that entry
     * @param clusterTimeMs of that entry: at least the deadline, and later if the cluster had no leader
     */
    default void onTimer(long timer, long index, long clusterTimeMs) {}

    /**
     * Called when an operator sets the cluster time back, so that later commands have an earlier time than previous ones. Every replica
     * calls this at the same log position. The engine has already adjusted the timers. A state machine that stores times adjusts them here,
     * with {@link TimeReset#deadlineMs}. The rules of {@link #apply} apply here too, and {@link Effects} may be used.
     */
    default void onTimeReset(TimeReset reset) {}

    /**
     * Called when a client's session opens, before any of its commands. Every replica calls this at the same log position. The rules of
     * {@link #apply} apply here too, and {@link Effects} may be used. A session that a restarted client resumes does not open again.
     *
     * <p>A log from before 0.2.0 reports sessions only from its upgrade on, and then begins with those that are open.
     *
     * @param session as {@link Command#session()} returns it
     * @param owner who opened it, as {@link Command#caller()}
     * @param index of the entry that is being applied
     * @param clusterTimeMs of that entry
     */
    default void onSessionOpened(long session, @Nullable Identity owner, long index, long clusterTimeMs) {}

    /**
     * Called once for each session that {@link #onSessionOpened} reported, when it ends: the place to cancel on disconnect. No command of
     * the session is applied afterwards, and it receives no more messages. Every replica calls this at the same log position. The rules of
     * {@link #apply} apply here too, and {@link Effects} may be used.
     *
     * @param index of the entry that closes the session, or before which it ends
     * @param clusterTimeMs of that entry
     */
    default void onSessionEnded(long session, SessionEnd reason, long index, long clusterTimeMs) {}

    /** Why a session ended. */
    enum SessionEnd {
        /** Its client was closed. */
        CLOSED,
        /** Its client was silent for the session's timeout. */
        EXPIRED,
        /** The state machine {@linkplain Effects#endSession ended} it, or it was open in the backup from which this cluster was restored. */
        EVICTED
    }

    /**
     * A hash of the whole state, equal on replicas that have applied the same commands, also if one of them has restored a snapshot. The
     * node calls it about once a second between two entries, and compares it with the other members'. A replica that differs from the
     * majority is fenced and repaired. Update the hash in {@link #apply}: a slow one is called less often, or not at all.
     *
     * @return the hash; 0 when the state machine does not offer one
     */
    default long stateHash() {
        return 0;
    }

    /**
     * Returns the same object each time.
     *
     * @hidden Internal, not part of the API.
     */
    default @Nullable StateInspector stateInspector() {
        return null;
    }

    /**
     * For the state as it is now.
     *
     * @hidden Internal, not part of the API.
     */
    default @Nullable TypeInspector typeInspector() {
        return null;
    }

    /**
     * Null if an exception stops the replica. Returns the same object each time.
     *
     * @hidden Internal, not part of the API.
     */
    default @Nullable UndoableState undoableState() {
        return null;
    }

    /**
     * The version of this code. Replicas compare their results, messages, timers and {@link #stateHash} only with those of the same version.
     * Change it whenever a release changes any of these for the same commands; otherwise a rolling upgrade looks like a divergence. Called
     * once, when the node starts.
     *
     * @return any number; 0 unless overridden
     */
    default long codeVersion() {
        return 0;
    }

    /**
     * The highest version of behaviour that this code implements. To change a rule, raise this number, keep the earlier rule, and choose
     * between them by {@link Effects#versionInForce}. The leader puts a version in force when a majority has it and no running member lacks
     * it. From then on, a node with a lower number refuses to start. Until then, write snapshots that the earlier release can read.
     * Called once, when the node starts.
     *
     * @return not negative; 0 unless overridden
     */
    default int highestVersion() {
        return 0;
    }

    /**
     * Called at the entry that raises {@link Effects#versionInForce}, on every replica and in every replay. The rules of {@link #apply}
     * apply here too, and {@link Effects} may be used.
     *
     * @param from the version that was in force; 0 in a new cluster
     * @param to the version that is now in force, which can be more than one higher
     * @param index of that entry
     * @param clusterTimeMs of that entry
     */
    default void onVersionRaised(int from, int to, long index, long clusterTimeMs) {}

    /**
     * Captures the current state for a snapshot. With a snapshot, a restarting node replays only the later entries, and the log before it
     * can be compacted. The event loop waits for this method, so it must return quickly however large the state is: return a view that
     * later commands do not change, such as the root of a persistent map.
     *
     * @return null (the default) if this state machine does not support snapshots; its log is then never compacted
     */
    default @Nullable StateSnapshot snapshot() {
        return null;
    }

    /**
     * Reads a state written by {@link StateSnapshot#writeTo}. Called on a thread that may block, while this state machine continues to
     * apply commands and answer queries: build the new state separately from the current one. If both do not fit in memory, see
     * {@link #canRestoreBeside}.
     *
     * @return an action that replaces the current state with the new one; it runs on the event loop, so it must return quickly
     * @throws IOException if the stream throws it, or the bytes are not a state of this state machine
     */
    default Runnable restore(InputStream state) throws IOException {
        throw new UnsupportedOperationException(getClass().getName() + " writes snapshots but cannot restore one");
    }

    /**
     * Whether there is enough memory to {@link #restore} another member's snapshot while the current state is kept. Called when the whole
     * snapshot has arrived. The answer may differ between replicas.
     *
     * <p>After {@code false} the node makes the snapshot durable, verifies its checksums, waits for any snapshot of its own that is being
     * written, and calls {@link #discardState}. Until it has run the action that {@code restore} returns, it applies no command, fires no
     * timer and takes no snapshot, and queries wait. If {@code restore} then throws, the node stops, and reads the same snapshot at its
     * next start.
     *
     * @param snapshotBytes length of the snapshot's file
     * @return true unless overridden
     */
    default boolean canRestoreBeside(long snapshotBytes) {
        return true;
    }

    /**
     * Releases the current state, because {@link #canRestoreBeside} returned false. {@link #restore} follows. The event loop waits for this
     * method.
     */
    default void discardState() {}
}
