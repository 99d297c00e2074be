package io.balsa.api;

import org.agrona.DirectBuffer;

/**
 * Receives an {@link Outcome} without allocation. Exactly one method is called for each accepted command, on the event loop: return
 * quickly, never block, never throw.
 */
public interface OutcomeHandler {
    /**
     * See {@link Outcome.Applied}.
     *
     * @param correlationId what the caller passed with the command
     * @param index         of the command in the log
     * @param result        buffer with the result; valid only during the call
     * @param offset        of its first byte
     * @param length        in bytes
     */
    void onApplied(long correlationId, long index, DirectBuffer result, int offset, int length);

    /**
     * Called in place of {@link #onApplied} for a command that was applied, but whose {@linkplain Outcome.Applied#isResultTooLong result is too
     * long}. By default it calls that method with a buffer that throws an {@link IllegalStateException} at every access, so a handler that
     * reads results must override this one.
     *
     * @param length of the result that was not sent, in bytes
     */
    default void onResultTooLong(long correlationId, long index, long length) {
        onApplied(correlationId, index, ResultNotice.unreadable(index, length), 0, (int)
                Math.min(length, Integer.MAX_VALUE));
    }

    /** See {@link Outcome.NotAppended}. */
    void onNotAppended(long correlationId, Reason reason);

    /** See {@link Outcome.Unknown}. */
    void onUnknown(long correlationId, Reason reason);

    /**
     * Called in place of {@link #onUnknown(long, Reason)} for a command in a session. By default it calls that method.
     *
     * @param id for {@link StateMachineCalls#whatBecameOf(CommandId, java.time.Duration)}; safe to keep
     */
    default void onUnknown(long correlationId, Reason reason, CommandId id) {
        onUnknown(correlationId, reason);
    }
}
