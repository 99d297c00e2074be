package io.balsa.api;

/**
 * The schema of a typed state machine. The engine stores it in the log and in snapshots without interpreting it. Any thread.
 *
 * @hidden Internal, not part of the API.
 */
public interface StateMachineSchema {
    /** The schema as ASCII text without {@code |}. Constant. */
    String text();

    /** Whether the usual commands are rejected until a schema is in force. Constant. */
    boolean isRequired();

    /**
     * Checks that this state machine can replay the commands of a stored schema.
     *
     * @param mayBeNewer whether to also accept a successor of this schema, as during a rolling upgrade
     * @throws IllegalStateException with the changes that prevent it
     */
    void checkLog(String stored, boolean mayBeNewer);

    /** As {@link #checkLog}, for a state that was written with a stored schema. */
    void checkSnapshot(String stored, boolean mayBeNewer);
}
