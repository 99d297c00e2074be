package io.balsa.api;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The schema of a typed state machine. The engine stores it in the log and in snapshots without interpreting it. Any thread.
 *
 * @hidden Internal, not part of the API.
 */
public interface StateMachineSchema {
    /** The schema as ASCII text without {@code |}. Constant. */
    String text();

    /**
     * Checks that this state machine can replay the commands of a stored schema.
     *
     * @param mayBeNewer whether to also accept a successor of this schema, as during a rolling upgrade
     * @throws IllegalStateException with the changes that prevent it
     */
    void checkLog(String stored, boolean mayBeNewer);

    /** As {@link #checkLog}, for a state that was written with a stored schema. */
    void checkSnapshot(String stored, boolean mayBeNewer);

    /**
     * Checks this schema against all that have been in force, oldest first.
     *
     * @param isStarting false for a running node, which may not know the end of the history
     * @throws IllegalStateException if it uses a removed name again, or a starting node is too old for the state
     */
    default void checkHistory(List<String> history, boolean isStarting) {}

    /**
     * Whether a node with a stored schema could restore the snapshots of this one, while no new command has been applied.
     *
     * @param stored null for a release that stored none
     */
    default boolean isStateReadableBy(@Nullable String stored) {
        return true;
    }

    /** Whether these types may write a reply with other bytes than those of a stored schema, although no rule has changed. */
    default boolean changesRepliesOf(String stored) {
        return false;
    }

    /** Calls {@link StateMachine#restore}. */
    default DecodedState decodeState(StateMachine machine, InputStream state) throws IOException {
        return new DecodedState(machine.restore(state), _ -> {});
    }

    /**
     * A state that has been read before the schema that wrote it.
     *
     * @param checkWriter gets that schema, and throws {@link IllegalStateException} if a value was misread
     * @hidden Internal, not part of the API.
     */
    record DecodedState(Runnable install, Consumer<String> checkWriter) {}

    /**
     * A reader of the feed that is also given the schema that wrote the snapshot, if there is one.
     *
     * @hidden Internal, not part of the API.
     */
    interface CheckedReader extends CommandFeed.SnapshotReader {
        /** Reads the state, and does not pass it on yet. */
        DecodedState decode(InputStream state) throws IOException;

        @Override
        default void read(InputStream state) throws IOException {
            decode(state).install().run();
        }
    }

    /** How this schema relates to another one. */
    default Change changeFrom(String stored) {
        return Change.EXTENDS;
    }

    /** Whether this schema has evolved safely from another one. */
    default boolean isSuccessorOf(String other) {
        return false;
    }

    /** A stored schema without the commands that a successor has removed, so that members with either can apply all that fits it. */
    default String withoutRemoved(String stored, String successor) {
        return stored;
    }

    /** A stored schema under which every member rejects every command; null if there is none. */
    default @Nullable String withoutCommands(String stored) {
        return null;
    }

    /** False for a stored schema that {@link #withoutCommands} has made. */
    default boolean takesCommands(String stored) {
        return true;
    }

    /**
     * Decides when a leader may put its schema in force.
     *
     * @hidden Internal, not part of the API.
     */
    enum Change {
        /** Members with the other schema may not be able to read this one, so it waits for them. */
        EXTENDS,
        /** They can read all of it, as after a rollback. */
        NARROWS,
        /** A breaking change: this code can apply no command under the other schema. */
        REPLACES
    }
}
