package io.balsa.api;

import java.io.IOException;
import java.io.InputStream;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The replicated service: a deterministic function of the committed commands (Raft §2).
 *
 * <p>All methods are called by the node's loop, one at a time and never concurrently. They must not block, and must not
 * look at clocks, random numbers, the environment or anything else that can differ between replicas; time is
 * {@link Command#clusterTimeMs()}. An interrupt that they leave behind is not seen by the node.
 */
public interface StateMachine {
    /**
     * Applies one committed command. Indices rise; those that are missing are entries of the protocol itself.
     *
     * <p>Must not throw on account of a command. An exception that leaves this method stops the node, because a replica that
     * skips a command silently is no longer one; every other replica applies the same command and stops too, and each start
     * applies it again. A command that makes no sense, an empty one too, is answered with a result that says so, and
     * changes nothing. A read beyond the command, and a result longer than {@code balsa.limits.max-result-length}, are
     * exceptions.
     *
     * @param command the command; valid only during the call, as are its buffers
     * @param result  receives what the caller of {@code submit} is told; empty when nothing is written
     */
    void apply(Command command, ResultWriter result);

    /**
     * Answers a read. Must not change state. Reads are linearizable: state is at least as new as every command that was
     * acknowledged before the read began. What it throws is the asker's concern, who is told {@link Reason#FAILED}, and is
     * logged the first time.
     *
     * @param query  buffer with the query's bytes; valid only during the call
     * @param offset of the first byte
     * @param length in bytes
     * @param result receives the answer
     */
    void query(DirectBuffer query, int offset, int length, ResultWriter result);

    /**
     * Hands out what this state machine may do beyond answering. Called once, before all other methods.
     *
     * @param effects to be kept, for use while commands are applied and timers fire
     */
    default void attach(Effects effects) {}

    /**
     * A timer of {@link Effects#schedule} fires. Every replica calls this at the same place of the log: before it applies the entry whose
     * time reached the timer's. What holds for {@link #apply} holds here, too.
     *
     * @param timer         its id
     * @param index         of that entry
     * @param clusterTimeMs of that entry: at least the time that was asked for, and later when the cluster was without a leader
     */
    default void onTimer(long timer, long index, long clusterTimeMs) {}

    /**
     * An operator set the cluster time back: later commands have an earlier time than those before. Every replica calls this at the same place of
     * the log. The engine has moved the timers already. A state machine that stores times moves them here, by {@link TimeReset#deadlineMs}.
     * What holds for {@link #apply} holds here, too, and it may use its {@link Effects}.
     */
    default void onTimeReset(TimeReset reset) {}

    /**
     * A hash of the whole state, equal on replicas that have applied the same commands.
     *
     * @return the hash; 0 when the state machine does not offer one
     */
    default long stateHash() {
        return 0;
    }

    /**
     * The whole state as it is now, for a snapshot: with one, a node that starts applies only what came later, and the log before it can
     * be given back. The loop waits for this method, so it must return within a moment however large the state is: hand out what later
     * commands do not change, such as the root of a persistent map.
     *
     * @return null, as unless overridden, when this state machine has no snapshots: its log is kept from the first command on
     */
    default @Nullable StateSnapshot snapshot() {
        return null;
    }

    /**
     * Reads a state that {@link StateSnapshot#writeTo} wrote. Called on a thread that may wait, while this state machine goes on
     * applying commands and answering queries: build the state that is read beside the present one. Where both do not fit,
     * see {@link #canRestoreBeside}.
     *
     * @return puts the state that was read in the place of the present one; called by the loop, so it must return within a moment
     * @throws IOException what the stream threw, or when these bytes are no state of this machine
     */
    default Runnable restore(InputStream state) throws IOException {
        throw new UnsupportedOperationException(getClass().getName() + " writes snapshots but cannot restore one");
    }

    /**
     * Whether there is room to {@link #restore} another member's snapshot beside the present state. Asked when the whole snapshot has
     * arrived. The answer may differ between replicas.
     *
     * <p>After {@code false} the node makes the snapshot durable, verifies its checksums, waits until its own snapshot is written, if one
     * is under way, and calls {@link #discardState}. From then until it has run what {@code restore} returns, it applies no command, fires no
     * timer and takes no snapshot, and queries wait. If {@code restore} throws then, the node stops; its next start reads the same snapshot.
     *
     * @param snapshotBytes length of the snapshot's file
     * @return true unless overridden
     */
    default boolean canRestoreBeside(long snapshotBytes) {
        return true;
    }

    /**
     * Lets go of the present state, because {@link #canRestoreBeside} said that there is no room for two. {@link #restore} follows. The loop
     * waits for this method.
     */
    default void discardState() {}
}
