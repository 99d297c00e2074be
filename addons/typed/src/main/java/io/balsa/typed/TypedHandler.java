package io.balsa.typed;

import io.balsa.api.Outcome;
import io.balsa.api.Reason;

/**
 * Receives the outcomes of the callback forms of {@link TypedClient}. Exactly one method is called for each accepted call, on the event loop:
 * return quickly, and never block.
 *
 * @param <R> replies
 */
@FunctionalInterface
public interface TypedHandler<R> {
    /** @param correlationId what the caller passed with the call */
    void onOutcome(long correlationId, TypedOutcome<R> outcome);

    /**
     * The call was applied at that index, but its result cannot be decoded, for example because only a later release knows its type. By
     * default the call ends as {@code Unknown(FAILED)}, which is not safe to retry, and the cause is logged.
     *
     * @param cause an {@link UndecodableReplyException}
     */
    default void onUndecodable(long correlationId, long index, IllegalArgumentException cause) {
        onOutcome(correlationId, new TypedOutcome.Unknown<>(new Outcome.Unknown(Reason.FAILED)));
        throw cause;
    }
}
