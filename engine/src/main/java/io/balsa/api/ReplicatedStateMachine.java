package io.balsa.api;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The state machine of a cluster, as its callers see it: commands change it, queries read it. {@code RaftNode} is one in the
 * process of a member, {@code RaftClient} one in any other process.
 *
 * <p>Every call ends with exactly one {@link Outcome}. There are three forms, one path: a future, completed on a virtual thread,
 * where whatever is chained to it may block; a blocking call, best made on a virtual thread; and a callback on the loop of the
 * node or client, which allocates nothing. All methods may be called by any thread. The bytes of a call are copied before the
 * method returns, so that an array or a buffer may be used again at once.
 *
 * <p>The loop must not wait for itself: to an {@link OutcomeHandler} the blocking forms, and {@code get} and {@code join} of a
 * future that is not complete, throw {@link IllegalStateException}.
 *
 * <p>The timeout of a call counts from the call on. When it is over, the reason of the outcome is {@link Reason#DEADLINE} or, if
 * nobody could be asked, {@link Reason#NO_LEADER}.
 * Commands whose timeouts end within a millisecond of each other may share the latest.
 *
 * <p>A node takes commands and queries of {@code balsa.limits.max-command-length} bytes, and waits
 * {@code balsa.limits.submit-timeout} for a call that names no timeout. A client has {@code RaftClient.Builder.maxCommandLength}
 * and {@code submitTimeout}.
 */
public interface ReplicatedStateMachine {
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
     * As {@link #submit(byte[])}, and blocks until the outcome is known. While queues are full this waits for room, as long as
     * the timeout allows. An interrupt ends the waiting as the timeout does, and leaves the thread interrupted.
     */
    default Outcome submitAndWait(byte[] command, Duration timeout) {
        return submitAndWait(new UnsafeBuffer(command), 0, command.length, timeout);
    }

    /** As {@link #submitAndWait(byte[], Duration)}. */
    Outcome submitAndWait(DirectBuffer command, int offset, int length, Duration timeout);

    /**
     * As {@link #submit(byte[])}, without allocation.
     *
     * @param correlationId handed to the handler, of no other meaning
     * @param handler       called once, on the loop, and must return quickly; once the node or client is closed, perhaps called by
     *                      the present thread, before this returns
     * @return false when refused because a queue is full: then the handler is not called
     * @throws IllegalArgumentException when the command is longer than the limit
     */
    boolean submit(DirectBuffer command, int offset, int length, long correlationId, OutcomeHandler handler);

    /** As {@link #submit(DirectBuffer, int, int, long, OutcomeHandler)}, with a timeout. */
    boolean submit(
            DirectBuffer command, int offset, int length, Duration timeout, long correlationId, OutcomeHandler handler);

    /**
     * As {@link #submit(DirectBuffer, int, int, long, OutcomeHandler)} for many commands, which cost less together. Each has an outcome of its
     * own: they are no transaction. They are sent in their order, but one that is lost and sent again takes effect after later ones.
     *
     * @param commands           back to back, each with its length before it as a little-endian {@code int}
     * @param firstCorrelationId of the first command; the others get the numbers that follow it
     * @return false when there is no room for all of them: then none is submitted, and the handler is not called
     * @throws IllegalArgumentException when the lengths do not add up, a command is too long, or there can never be room for so many
     */
    default boolean submitAll(
            DirectBuffer commands, int offset, int length, long firstCorrelationId, OutcomeHandler handler) {
        throw new UnsupportedOperationException(getClass().getName() + " does not submit many commands at once");
    }

    /** As {@link #submitAll(DirectBuffer, int, int, long, OutcomeHandler)}, with a timeout. */
    default boolean submitAll(
            DirectBuffer commands,
            int offset,
            int length,
            Duration timeout,
            long firstCorrelationId,
            OutcomeHandler handler) {
        throw new UnsupportedOperationException(getClass().getName() + " does not submit many commands at once");
    }

    /**
     * As {@link #submit(DirectBuffer, int, int, long, OutcomeHandler)} without the copy: the caller encodes the command where it is sent from,
     * and then commits the claim. The timeout counts from this call on.
     *
     * @param length of the command, exactly
     * @return false when refused because a queue is full: then the claim is not open, and the handler is not called
     * @throws IllegalArgumentException when the length is negative or above the limit
     * @throws IllegalStateException    when the claim is still open
     */
    default boolean tryClaim(int length, long correlationId, OutcomeHandler handler, CommandClaim claim) {
        throw new UnsupportedOperationException(getClass().getName() + " does not take claims");
    }

    /** As {@link #tryClaim(int, long, OutcomeHandler, CommandClaim)}, with a timeout. */
    default boolean tryClaim(
            int length, Duration timeout, long correlationId, OutcomeHandler handler, CommandClaim claim) {
        throw new UnsupportedOperationException(getClass().getName() + " does not take claims");
    }

    /**
     * What became of a command whose outcome was unknown: {@link Outcome.Applied} with its result; {@link Outcome.NotAppended} when it was not
     * applied and never will be; {@link Outcome.Unknown} with {@link Reason#FORGOTTEN} when nobody remembers.
     *
     * @param outcome that a call to this object ended with: the very one, because another command may have an equal outcome
     * @param timeout after which {@code outcome} itself comes back: ask again
     * @return completed with the outcome, never exceptionally
     */
    default CompletableFuture<Outcome> whatBecameOf(Outcome.Unknown outcome, Duration timeout) {
        return CompletableFuture.completedFuture(new Outcome.Unknown(Reason.FORGOTTEN));
    }

    /**
     * The same state machine for commands that the cluster remembers nothing of. They cost a little less, and are sent once: when the leader
     * is lost meanwhile, their outcome is unknown for good.
     */
    default ReplicatedStateMachine withoutSession() {
        return this;
    }

    /**
     * Reads, linearizably: the answer reflects every command whose outcome was known before this call began, anywhere. Changes
     * nothing, and never goes through the log.
     *
     * @param query as {@link StateMachine#query} understands it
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
     * Reads a state that may be older than the newest, where that is enough.
     *
     * @param freshness how new it must be; a client asks the leader, so its answers are always the newest
     * @return as {@link #query(byte[])}
     */
    default CompletableFuture<Outcome> query(byte[] query, Freshness freshness, Duration timeout) {
        CompletableFuture<Outcome> newest = query(query, timeout);
        if (freshness.index() == 0) {
            return newest;
        }
        return newest.thenApply(outcome -> outcome instanceof Outcome.Applied read && read.index() < freshness.index()
                ? new Outcome.NotAppended(Reason.FAILED)
                : outcome);
    }

    /** As {@link #query(byte[])}, and blocks as {@link #submitAndWait(byte[], Duration)} does. */
    default Outcome queryAndWait(byte[] query, Duration timeout) {
        return queryAndWait(new UnsafeBuffer(query), 0, query.length, timeout);
    }

    /** As {@link #queryAndWait(byte[], Duration)}. */
    Outcome queryAndWait(DirectBuffer query, int offset, int length, Duration timeout);

    /** As {@link #query(byte[])}, with a handler as {@link #submit(DirectBuffer, int, int, long, OutcomeHandler)} has it. */
    boolean query(DirectBuffer query, int offset, int length, long correlationId, OutcomeHandler handler);

    /** As {@link #query(DirectBuffer, int, int, long, OutcomeHandler)}, with a timeout. */
    boolean query(
            DirectBuffer query, int offset, int length, Duration timeout, long correlationId, OutcomeHandler handler);

    /** Asks the leader who is a member. As {@link #members(Duration)}, with 5 seconds. */
    default CompletableFuture<ClusterOutcome> members() {
        return members(Duration.ofSeconds(5));
    }

    /**
     * Asks the leader who is a member. A {@link MembershipChange} starts from the index of that answer.
     *
     * @return completed with the outcome, never exceptionally; so do the changes below
     */
    default CompletableFuture<ClusterOutcome> members(Duration timeout) {
        throw new UnsupportedOperationException(getClass().getName() + " does not tell who is a member");
    }

    /** As {@link #changeMembers(MembershipChange, Duration)}, with an hour: a new member may need long to catch up. */
    default CompletableFuture<ClusterOutcome> changeMembers(MembershipChange change) {
        return changeMembers(change, Duration.ofHours(1));
    }

    /**
     * Changes who is a member, or where members are. New members must run already. They receive the log before they vote.
     *
     * @param timeout after which the outcome is unknown, though the change goes on
     * @throws IllegalArgumentException when an address is not {@code host:port}
     */
    default CompletableFuture<ClusterOutcome> changeMembers(MembershipChange change, Duration timeout) {
        throw new UnsupportedOperationException(getClass().getName() + " does not change members");
    }

    /** As {@link #transferLeadership(int, Duration)}, with 30 seconds. */
    default CompletableFuture<ClusterOutcome> transferLeadership(int nodeId) {
        return transferLeadership(nodeId, Duration.ofSeconds(30));
    }

    /**
     * Has the leader hand over to another member. Commands wait meanwhile. When that member does not take over within an election timeout,
     * the leader goes on.
     *
     * @param nodeId who is to lead; 0 for whoever has the highest priority and the longest log
     */
    default CompletableFuture<ClusterOutcome> transferLeadership(int nodeId, Duration timeout) {
        throw new UnsupportedOperationException(getClass().getName() + " does not hand over leadership");
    }

    /** As {@link #readmit(int, Duration)}, with an hour: the member may need long to catch up. */
    default CompletableFuture<ClusterOutcome> readmit(int nodeId) {
        return readmit(nodeId, Duration.ofHours(1));
    }

    /**
     * Takes a member in again whose data directory is empty or an older copy. Its node must run, and the other members must be a majority.
     * They never listen to its earlier directories again. Done once it has the log, and may vote. Nothing changes for the leader itself.
     *
     * @param timeout after which the outcome is unknown. After an unknown outcome, ask again
     */
    default CompletableFuture<ClusterOutcome> readmit(int nodeId, Duration timeout) {
        throw new UnsupportedOperationException(getClass().getName() + " does not readmit members");
    }

    /**
     * Sets a cluster time that stands in the future back to the clock of the majority. Sessions keep the time that they had left. State machines
     * are told by {@link StateMachine#onTimeReset}. Every member must run a release that knows resets; earlier releases cannot open the data
     * afterwards.
     *
     * @param keepDeadlines false: each timer keeps the time that it had left; true: it keeps its date, so that none fires earlier than asked
     * @param timeout       after which the outcome is unknown. Asking again is harmless: it is refused once the time is right
     */
    default CompletableFuture<ClusterOutcome> resetClusterTime(boolean keepDeadlines, Duration timeout) {
        throw new UnsupportedOperationException(getClass().getName() + " does not reset the cluster time");
    }
}
