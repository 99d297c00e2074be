package io.balsa.api;

/**
 * What is known of a question or a request about the cluster itself: it was done, certainly nothing was changed, or nobody can say.
 * Immutable.
 */
public sealed interface ClusterOutcome {
    /**
     * Done, and what is in force now.
     *
     * @param index      of the entry of the log that put the configuration in force; the next {@link MembershipChange} names it
     * @param membership the configuration. While a change is under way it is joint, or has the new members as learners
     * @param leaderId   who leads
     */
    record Done(long index, Membership membership, int leaderId) implements ClusterOutcome {}

    /** Nothing was changed. */
    record Refused(ClusterRefusal why) implements ClusterOutcome {}

    /** Perhaps done, perhaps not, perhaps later. The members tell. */
    record Unknown(Reason reason) implements ClusterOutcome {}

    /** Whether it was done. */
    default boolean isDone() {
        return this instanceof Done;
    }
}
