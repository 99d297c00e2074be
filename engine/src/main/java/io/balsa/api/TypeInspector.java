package io.balsa.api;

import org.jspecify.annotations.Nullable;

/**
 * What the test kit learns from the types of a typed state machine. The methods that print return null for bytes of other types.
 *
 * @hidden Internal, not part of the API.
 */
public interface TypeInspector {
    @Nullable
    String printCommand(byte[] command);

    @Nullable
    String printQuery(byte[] query);

    /** Also prints a rejection, with its cause. */
    @Nullable
    String printResult(byte[] result);

    @Nullable
    String printMessage(byte[] message);

    /** Prints a {@linkplain Effects#publish published} event of any topic. */
    @Nullable
    String printEvent(byte[] event);

    /** Why these types cannot restore a state that was written with that schema; null if they can, or have no schema. */
    @Nullable
    String findConflictWith(String writer);

    /** Describes a mutable object that the state holds twice, and what to do; null if there is none. Visits all mutable parts. */
    @Nullable
    String findAliasedPart();
}
