package io.balsa.api;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Commands, which change a cluster's state machine, and queries, which read it. One part of {@link ReplicatedStateMachine}.
 *
 * <p>Every call ends with exactly one {@link Outcome}. Calls come in three forms with the same semantics: a future, which is completed off the
 * event loop, so that dependent stages may block; a blocking call, best made on a virtual thread; and a callback on the event loop of
 * the node or client, which allocates nothing. All methods are thread safe. They copy the bytes of a call before they return, so an array
 * or buffer can be reused at once.
 *
 * <p>The commands of a node or client are applied in the order of their calls. A command that
 * fails does not stop later ones, and a query does not wait for commands in flight: {@link #newStream} gives both.
 *
 * <p>The event loop must not wait for itself: inside an {@link OutcomeHandler} the blocking forms, and {@code get} and {@code join} of an
 * incomplete future, throw {@link IllegalStateException}.
 *
 * <p>A timeout starts with the call. When it expires, the outcome has the reason {@link Reason#DEADLINE}, or {@link Reason#NO_LEADER} if
 * there was no leader to send to. Commands whose deadlines are within a millisecond of each other may share the latest one.
 *
 * <p>A node accepts commands and queries of up to {@code balsa.limits.max-command-length} bytes, and its default timeout is
 * {@code balsa.limits.submit-timeout}. For a client, use {@code RaftClient.Builder.maxCommandLength} and {@code submitTimeout}.
 */
public interface StateMachineCalls {
    /**
     * Replicates a command and applies it.
     *
     * @return completed with the outcome, never exceptionally; refusals are outcomes too
     */
    default CompletableFuture<Outcome> submit(byte[] command) {
        return submit(new UnsafeBuffer(command), 0, command.length);
    }

    /** As {@link #submit(byte[])}, with a timeout. */
    default CompletableFuture<Outcome> submit(byte[] command, Duration timeout) {
        return submit(new UnsafeBuffer(command), 0, command.length, timeout);
    }

    /** As {@link #submit(byte[])}. */
    CompletableFuture<Outcome> submit(DirectBuffer command, int offset, int length);

    /** As {@link #submit(byte[], Duration)}. */
    CompletableFuture<Outcome> submit(DirectBuffer command, int offset, int length, Duration timeout);

    /**
     * As {@link #submit(byte[])}, but blocks until the outcome is known. Under back-pressure it waits for space in the queue, until the
     * timeout. An interrupt ends the wait as a timeout does, and leaves the thread's interrupt flag set.
     */
    default Outcome submitAndWait(byte[] command, Duration timeout) {
        return submitAndWait(new UnsafeBuffer(command), 0, command.length, timeout);
    }

    /** As {@link #submitAndWait(byte[], Duration)}. */
    Outcome submitAndWait(DirectBuffer command, int offset, int length, Duration timeout);

    /**
     * As {@link #submit(byte[])}, without allocation.
     *
     * @param correlationId passed to the handler unchanged
     * @param handler called once, on the event loop, and must return quickly; after the node or client is closed it may be called on the
     *     calling thread, before this method returns
     * @return false if a queue is full (back-pressure); the handler is then not called
     * @throws IllegalArgumentException when the command is longer than the limit
     */
    boolean submit(DirectBuffer command, int offset, int length, long correlationId, OutcomeHandler handler);

    /** As {@link #submit(DirectBuffer, int, int, long, OutcomeHandler)}, with a timeout. */
    boolean submit(
            DirectBuffer command, int offset, int length, Duration timeout, long correlationId, OutcomeHandler handler);

    /**
     * As {@link #submit(DirectBuffer, int, int, long, OutcomeHandler)} for a batch of commands, at a lower cost per command. The batch is
     * not a transaction: each command has its own outcome.
     *
     * @param commands the commands back to back, each prefixed with its length as a little-endian {@code int}
     * @param firstCorrelationId the correlation id of the first command; the others get consecutive ids
     * @return false if there is no space for all of them; then none is submitted, and the handler is not called
     * @throws IllegalArgumentException if the lengths do not add up, a command is too long, or the batch can never fit in the queue
     */
    boolean submitAll(DirectBuffer commands, int offset, int length, long firstCorrelationId, OutcomeHandler handler);

    /** As {@link #submitAll(DirectBuffer, int, int, long, OutcomeHandler)}, with a timeout. */
    boolean submitAll(
            DirectBuffer commands,
            int offset,
            int length,
            Duration timeout,
            long firstCorrelationId,
            OutcomeHandler handler);

    /**
     * As {@link #submit(DirectBuffer, int, int, long, OutcomeHandler)}, but zero-copy: the caller encodes the command directly into the
     * outgoing batch, and then commits the claim. The timeout starts with this call.
     *
     * @param length the exact length of the command
     * @return false if a queue is full (back-pressure); the claim is then not open, and the handler is not called
     * @throws IllegalArgumentException when the length is negative or above the limit
     * @throws IllegalStateException when the claim is still open
     */
    boolean tryClaim(int length, long correlationId, OutcomeHandler handler, CommandClaim claim);

    /** As {@link #tryClaim(int, long, OutcomeHandler, CommandClaim)}, with a timeout. */
    boolean tryClaim(int length, Duration timeout, long correlationId, OutcomeHandler handler, CommandClaim claim);

    /**
     * Resolves an unknown outcome: {@link Outcome.Applied} with the command's result; {@link Outcome.NotAppended} if it was not applied and
     * never will be; or {@link Outcome.Unknown} with {@link Reason#FORGOTTEN} if the cluster no longer has a record of it.
     *
     * @param outcome the same instance that a call returned; an equal one may belong to another command
     * @param timeout after it the future completes with {@code outcome} itself; ask again then
     * @return completed with the outcome, never exceptionally
     */
    CompletableFuture<Outcome> whatBecameOf(Outcome.Unknown outcome, Duration timeout);

    /**
     * As {@link #whatBecameOf(Outcome.Unknown, Duration)}, by the id of the command. Any node or client of the cluster may ask; with TLS
     * it needs the name of the one that sent the command. The cluster keeps the answer for {@code balsa.sessions.timeout}.
     *
     * @param timeout after it the outcome is {@link Outcome.Unknown} with another reason than {@link Reason#FORGOTTEN}; ask again then
     */
    CompletableFuture<Outcome> whatBecameOf(CommandId id, Duration timeout);

    /**
     * Reserves the id of one command, so that it can be stored before the command is submitted. The cluster keeps the outcome of such a
     * command, whatever it is, so {@link #whatBecameOf(CommandId, Duration)} finds it after a crash at any moment. That costs one more log
     * entry, and the command is not batched or pipelined.
     *
     * @param timeout how long to wait for a session, and then how long the id stays reserved
     * @return fails with a {@link java.util.concurrent.TimeoutException} if no session opens in time, and with an
     *     {@link IllegalStateException} if this object is closed or fenced, or its certificate lacks the role {@code write}
     */
    CompletableFuture<CommandId> reserveId(Duration timeout);

    /**
     * As {@link #submit(byte[], Duration)}, under an id that this object {@linkplain #reserveId reserved}. If the id was used before or is
     * not reserved any more, nothing is sent, and the outcome is {@link Outcome.Unknown} with {@link Reason#FAILED}: ask what became of it.
     */
    CompletableFuture<Outcome> submit(CommandId id, byte[] command, Duration timeout);

    /** As {@link #submit(CommandId, byte[], Duration)}, and blocks as {@link #submitAndWait(byte[], Duration)} does. */
    Outcome submitAndWait(CommandId id, byte[] command, Duration timeout);

    /** As {@link #submit(CommandId, byte[], Duration)}, with a handler. */
    boolean submit(CommandId id, byte[] command, Duration timeout, long correlationId, OutcomeHandler handler);

    /**
     * Whether that {@linkplain StateMachine#highestVersion version} of the state machine, or a later one, is in force. If so, later commands are
     * applied by its rules. The answer can be late, but is never early. The types of a release come into force with its version, unless the members
     * have that version with different types, as when a second rollout begins before the first has ended.
     *
     * <p>A node answers from memory. A client remembers a version that is in force. About a higher one it asks the leader, unless it has had an
     * answer in the last 100 ms. It then blocks as {@link #queryAndWait(byte[], Duration)} does, and returns false after the default timeout.
     */
    default boolean isInForce(int version) {
        throw new UnsupportedOperationException(getClass().getName() + " does not implement isInForce");
    }

    /**
     * A view whose commands have no session, and so no deduplication or order. They cost a little less and are never retried: if the leader is lost
     * while they are in flight, their outcome stays unknown.
     */
    ReplicatedStateMachine withoutSession();

    /** A new view whose commands are applied in order and without gaps. */
    CommandStream newStream();

    /**
     * A linearizable read: the answer reflects every command whose outcome any caller knew before this call began. It changes nothing, and
     * is not written to the log.
     *
     * @param query passed to {@link StateMachine#query}
     * @return as {@link #submit(byte[])}
     */
    default CompletableFuture<Outcome> query(byte[] query) {
        return query(new UnsafeBuffer(query), 0, query.length);
    }

    /** As {@link #query(byte[])}, with a timeout. */
    default CompletableFuture<Outcome> query(byte[] query, Duration timeout) {
        return query(new UnsafeBuffer(query), 0, query.length, timeout);
    }

    /** As {@link #query(byte[])}. */
    CompletableFuture<Outcome> query(DirectBuffer query, int offset, int length);

    /** As {@link #query(byte[], Duration)}. */
    CompletableFuture<Outcome> query(DirectBuffer query, int offset, int length, Duration timeout);

    /**
     * A read that may be stale, within the given bounds.
     *
     * @param freshness how up to date the state must be
     * @return as {@link #query(byte[])}
     */
    CompletableFuture<Outcome> query(byte[] query, Freshness freshness, Duration timeout);

    /** As {@link #query(byte[], Freshness, Duration)}. */
    CompletableFuture<Outcome> query(DirectBuffer query, int offset, int length, Freshness freshness, Duration timeout);

    /** As {@link #query(byte[], Freshness, Duration)}, and blocks as {@link #submitAndWait(byte[], Duration)} does. */
    default Outcome queryAndWait(byte[] query, Freshness freshness, Duration timeout) {
        return queryAndWait(new UnsafeBuffer(query), 0, query.length, freshness, timeout);
    }

    /** As {@link #queryAndWait(byte[], Freshness, Duration)}. */
    Outcome queryAndWait(DirectBuffer query, int offset, int length, Freshness freshness, Duration timeout);

    /** As {@link #query(byte[], Freshness, Duration)}, with a handler and without allocation. */
    boolean query(
            DirectBuffer query,
            int offset,
            int length,
            Freshness freshness,
            Duration timeout,
            long correlationId,
            OutcomeHandler handler);

    /** As {@link #query(byte[])}, and blocks as {@link #submitAndWait(byte[], Duration)} does. */
    default Outcome queryAndWait(byte[] query, Duration timeout) {
        return queryAndWait(new UnsafeBuffer(query), 0, query.length, timeout);
    }

    /** As {@link #queryAndWait(byte[], Duration)}. */
    Outcome queryAndWait(DirectBuffer query, int offset, int length, Duration timeout);

    /** As {@link #query(byte[])}, with a handler as in {@link #submit(DirectBuffer, int, int, long, OutcomeHandler)}. */
    boolean query(DirectBuffer query, int offset, int length, long correlationId, OutcomeHandler handler);

    /** As {@link #query(DirectBuffer, int, int, long, OutcomeHandler)}, with a timeout. */
    boolean query(
            DirectBuffer query, int offset, int length, Duration timeout, long correlationId, OutcomeHandler handler);
}
