package io.balsa.api;

/**
 * A view of a node or client whose applied commands are always a prefix of those submitted, however many are in flight. Create one with
 * {@link StateMachineCalls#newStream}. It needs no closing, and is thread safe.
 *
 * <ul>
 *   <li>A command that does not end as {@link Outcome.Applied} breaks the stream. Later commands and queries then end as
 *       {@link Outcome.NotAppended} with {@link Reason#STREAM_BROKEN}, until {@link #resume}. After an {@link Outcome.Unknown}, commands that were
 *       already sent can also end as unknown, or as applied if all before them were applied.
 *   <li>A call that returns false or throws, and a claim that is aborted, was not submitted and does not break the stream. Neither does a failed
 *       query, or a command that the state machine rejects in its result, unless a typed client uses the stream.
 *   <li>A query sees all earlier commands of the stream and no later one, whatever its {@link Freshness}.
 *   <li>Handlers are called in the order of their calls, and futures complete in that order, one at a time. So an outcome can arrive after its
 *       timeout, if an earlier call has a longer one. A dependent stage that waits for a later future of the stream gets an
 *       {@link IllegalStateException}.
 * </ul>
 *
 * <p>A stream is not ordered with other streams or with the other calls of its node or client, and its failures do not affect them.
 */
public interface CommandStream extends ReplicatedStateMachine {
    /**
     * The result of a command that a typed state machine has rejected.
     *
     * @hidden Internal, not part of the API.
     */
    byte REJECTED = '-';

    /**
     * Begins a rejection that goes on with its cause. The cause can differ between replicas, which compare such a result as {@link #REJECTED}.
     *
     * @hidden Internal, not part of the API.
     */
    String REJECTED_BECAUSE = "-the cluster rejected the command: ";

    /** Whether a command has failed since the last {@link #resume}. True before the outcome of that command is delivered. */
    boolean isBroken();

    /** Breaks the stream as if a command had failed here, for example one that could not be encoded. Earlier calls are not affected. */
    void fail();

    /**
     * Lets a broken stream accept calls again; otherwise does nothing. Later commands are still applied after earlier ones, but no longer depend
     * on them. To continue without a gap, wait for all outcomes, resolve the unknown ones, resume, and submit again from the first command that was
     * not applied.
     */
    void resume();

    /**
     * From now on, the result {@link #REJECTED} breaks the stream, and no later command is applied.
     *
     * @return false if this implementation cannot do that
     * @hidden Internal, not part of the API.
     */
    default boolean breakOnRejection() {
        return false;
    }
}
