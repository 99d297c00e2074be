package io.balsa.api;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a command or query: it was applied, it certainly was not and never will be, or that is unknown. The first two are never
 * guesses, and only a recovery from a lost majority can revoke them. Immutable and safe to keep.
 */
public sealed interface Outcome {
    /** The place in the log of a result, of bytes or typed. A recovery reuses indexes, so only both numbers identify it. */
    interface Position {
        /** Of the command; for a query the last index that its answer reflects. */
        long index();

        /** Of the command; for a query the term in which it was answered. */
        long term();
    }

    /**
     * Committed by a majority and applied by the state machine that answered.
     *
     * @param index  of the command in the log; for a query the last index its answer reflects
     * @param term   of the command; for a query the term it was answered in
     * @param result what the state machine wrote
     */
    record Applied(long index, long term, byte[] result) implements Outcome, Position {
        /**
         * What the state machine wrote.
         *
         * @throws IllegalStateException if it {@linkplain #isResultTooLong was too long}
         */
        @Override
        public byte[] result() {
            long length = ResultNotice.lengthIn(index, result);
            if (length != ResultNotice.NONE) {
                throw ResultNotice.error(index, length);
            }
            return result;
        }

        /**
         * Whether the result is missing, because it is longer than the leader's {@code balsa.limits.max-result-length}, or because
         * its first reply was lost and the leader has dropped it at {@code balsa.sessions.max-total-result-bytes}. The command was applied like any
         * other, so do not submit it again.
         */
        public boolean isResultTooLong() {
            return ResultNotice.lengthIn(index, result) != ResultNotice.NONE;
        }

        /**
         * The length of the result in bytes, also of one that was too long.
         *
         * @hidden Internal, not part of the API.
         */
        public long resultLength() {
            return isResultTooLong() ? ResultNotice.lengthIn(index, result) : result.length;
        }

        /** Shows the length of the result, not its bytes. */
        @Override
        public String toString() {
            return "Applied[index=" + index + ", term=" + term + ", result=" + resultLength()
                    + (isResultTooLong() ? " bytes, too long]" : " bytes]");
        }
    }

    /**
     * Not applied, now or later, so submitting again cannot apply it twice. The exception is a recovery or the promotion of a standby site: it
     * commits the whole log of a survivor, which may still hold an entry of the command that another leader had replaced.
     */
    record NotAppended(Reason reason) implements Outcome {}

    /** May have been applied, or may still be. Submitting again may apply it twice; see {@link StateMachineCalls#whatBecameOf}. */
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
     * @throws IllegalStateException when applied, but the result {@linkplain Applied#isResultTooLong was too long}
     * @throws java.nio.BufferUnderflowException when the result is shorter
     */
    default long asLong() {
        return ByteBuffer.wrap(asBytes()).order(ByteOrder.LITTLE_ENDIAN).getLong();
    }

    /**
     * The result.
     *
     * @throws OutcomeException when not applied
     * @throws IllegalStateException when applied, but the result {@linkplain Applied#isResultTooLong was too long}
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
