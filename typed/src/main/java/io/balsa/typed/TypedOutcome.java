package io.balsa.typed;

import io.balsa.api.Outcome;
import io.balsa.api.OutcomeException;
import io.balsa.api.Reason;
import io.balsa.api.ResultNotice;

/**
 * An {@link Outcome} with a decoded result.
 *
 * @param <R> the type of the result
 */
public sealed interface TypedOutcome<R> {
    /**
     * Committed and applied, or for a query, answered.
     *
     * @param index as {@link Outcome.Applied#index()}
     */
    record Applied<R>(long index, R result) implements TypedOutcome<R> {
        /** Stands in for the result, and never leaves this record. */
        private record TooLong(long bytes) {}

        @SuppressWarnings("unchecked")
        static <R> Applied<R> withoutResult(long index, long resultLength) {
            return new Applied<>(index, (R) new TooLong(resultLength));
        }

        @Override
        public R result() {
            if (result instanceof TooLong missing) {
                throw ResultNotice.error(index, missing.bytes());
            }
            return result;
        }

        /** As {@link Outcome.Applied#isResultTooLong}. */
        public boolean isResultTooLong() {
            return result instanceof TooLong;
        }
    }

    /**
     * The cluster could not decode the command or query, or the state machine {@linkplain TypedStateMachine#reasonToReject rejected} it. Nothing changed.
     *
     * @param index as {@link Outcome.Applied#index()}; a rejected command is in the log too
     * @param message names the component or check that refused it, or ends with the state machine's reason; for people, not for parsing
     */
    record Rejected<R>(long index, String message) implements TypedOutcome<R> {
        @Override
        public R result() {
            throw new IllegalArgumentException(message);
        }
    }

    /** See {@link Outcome.NotAppended}. */
    record NotAppended<R>(Reason reason) implements TypedOutcome<R> {
        @Override
        public R result() {
            throw new OutcomeException(new Outcome.NotAppended(reason));
        }
    }

    /** See {@link Outcome.Unknown}. Pass it to {@link TypedClient#whatBecameOf}. */
    record Unknown<R>(Outcome.Unknown outcome) implements TypedOutcome<R> {
        @Override
        public R result() {
            throw new OutcomeException(outcome);
        }
    }

    /**
     * The result.
     *
     * @throws OutcomeException if the call was not applied, or that is unknown
     * @throws IllegalArgumentException if it was rejected
     * @throws IllegalStateException if it was applied, but its result {@linkplain Applied#isResultTooLong was too long}
     */
    R result();
}
