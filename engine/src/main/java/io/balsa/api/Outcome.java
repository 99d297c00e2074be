package io.balsa.api;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a command or query: it was applied, it certainly was not and never will be, or that is unknown. The first two are never
 * guesses. Immutable and safe to keep.
 */
public sealed interface Outcome {
    /**
     * Committed by a majority and applied by the state machine that answered.
     *
     * @param index  of the command in the log; for a query the last index its answer reflects
     * @param term   of the command; for a query the term it was answered in
     * @param result what the state machine wrote
     */
    record Applied(long index, long term, byte[] result) implements Outcome {
        /** Shows the length of the result, not its bytes. */
        @Override
        public String toString() {
            return "Applied[index=" + index + ", term=" + term + ", result=" + result.length + " bytes]";
        }
    }

    /** Certainly not applied, now or later. Submitting again cannot apply it twice. */
    record NotAppended(Reason reason) implements Outcome {}

    /** May have been applied, or may still be. Submitting again may apply it twice; see {@link ReplicatedStateMachine#whatBecameOf}. */
    record Unknown(Reason reason) implements Outcome {
        /**
         * The id of the command, to log or store. It takes no part in {@code equals}.
         *
         * @return null for a query, for a command without a session, and for a blocking call that was interrupted
         */
        public @Nullable CommandId id() {
            return OutcomeTable.IDS.get(this);
        }
    }

    /**
     * The result's first eight bytes, little endian.
     *
     * @throws OutcomeException when not applied
     * @throws java.nio.BufferUnderflowException when the result is shorter
     */
    default long asLong() {
        return ByteBuffer.wrap(asBytes()).order(ByteOrder.LITTLE_ENDIAN).getLong();
    }

    /**
     * The result.
     *
     * @throws OutcomeException when not applied
     */
    default byte[] asBytes() {
        if (this instanceof Applied applied) {
            return applied.result();
        }
        throw new OutcomeException(this);
    }

    /** Whether the command was applied. */
    default boolean isApplied() {
        return this instanceof Applied;
    }
}
