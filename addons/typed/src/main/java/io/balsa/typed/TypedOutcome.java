package io.balsa.typed;

import io.balsa.api.Outcome;
import io.balsa.api.OutcomeException;
import io.balsa.api.Reason;
import io.balsa.api.ResultNotice;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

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
    record Applied<R>(long index, R result) implements TypedOutcome<R>, Outcome.Position {
        // A component for the term would break the patterns of released programs. So the field of the index also holds
        // the term, behind the bits 10. If they do not fit, as after a recovery, the term costs a second object.
        private static final int INDEX_BITS = 46;
        private static final int TERM_BITS = 16;

        /** Stands in for the result, and never leaves this record. */
        private record TooLong(long bytes) {}

        /** As {@link TooLong}. */
        private record InTerm(long term, Object result) {}

        @SuppressWarnings("unchecked")
        static <R> Applied<R> of(long index, long term, R result) {
            return index >>> INDEX_BITS == 0 && term >>> TERM_BITS == 0
                    ? new Applied<>(Long.MIN_VALUE | term << INDEX_BITS | index, result)
                    : new Applied<>(index, (R) new InTerm(term, result));
        }

        @SuppressWarnings("unchecked")
        static <R> Applied<R> withoutResult(long index, long term, long resultLength) {
            return of(index, term, (R) new TooLong(resultLength));
        }

        private boolean isPacked() {
            return index < Long.MIN_VALUE / 2;
        }

        private Object value() {
            return result instanceof InTerm wrapped ? wrapped.result() : result;
        }

        @Override
        public long index() {
            return isPacked() ? index & ((1L << INDEX_BITS) - 1) : index;
        }

        /** As {@link Outcome.Applied#term()}; 0 for an instance from the constructor. It takes no part in {@code equals}. */
        @Override
        public long term() {
            if (result instanceof InTerm wrapped) {
                return wrapped.term();
            }
            return isPacked() ? (index - Long.MIN_VALUE) >>> INDEX_BITS : 0;
        }

        @Override
        @SuppressWarnings("unchecked")
        public R result() {
            if (value() instanceof TooLong missing) {
                throw ResultNotice.error(index(), missing.bytes());
            }
            return (R) value();
        }

        /** As {@link Outcome.Applied#isResultTooLong}. */
        public boolean isResultTooLong() {
            return value() instanceof TooLong;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Applied<?> that && index() == that.index() && Objects.equals(value(), that.value());
        }

        @Override
        public int hashCode() {
            return 31 * Long.hashCode(index()) + Objects.hashCode(value());
        }

        @Override
        public String toString() {
            return "Applied[index=" + index() + ", result=" + value() + "]";
        }
    }

    /**
     * The cluster could not decode the command or query, or the state machine {@linkplain TypedStateMachine#reasonToReject rejected} it, or threw
     * and was rolled back. Nothing changed.
     *
     * @param index as {@link Outcome.Applied#index()}; a rejected command is in the log too
     * @param message names the component or check that refused it, or ends with the state machine's reason; for people, not for parsing
     */
    record Rejected<R>(long index, String message) implements TypedOutcome<R> {
        /** Why a call was rejected. */
        public enum Kind {
            /** The cluster cannot decode it: a type or component is unknown, or a null, a limit or a constructor refuses a value. */
            MALFORMED,
            /** The state machine's {@code reasonToReject} or {@code accepts} refused it, or it threw and was rolled back. */
            REFUSED,
            /** A release is under way, and the types in force do not have the call. Send it again when the release is complete. */
            TOO_EARLY
        }

        /** Why it was rejected. A rejection that is longer than {@code balsa.limits.max-result-length} loses its cause, and counts as malformed. */
        public Kind kind() {
            return RejectionText.kindOf(message);
        }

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
