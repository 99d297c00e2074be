package io.balsa.api;

/** The outcome of an administrative request, such as a membership change: done, refused, or unknown. Immutable. */
public sealed interface ClusterOutcome {
    /**
     * The request succeeded. Holds the current membership.
     *
     * @param index log index of the entry that holds this membership; pass it to {@link MembershipChange#from}
     * @param membership the current membership. During a change it is joint, or has the new members as learners
     * @param leaderId id of the leader
     */
    record Done(long index, Membership membership, int leaderId) implements ClusterOutcome {}

    /** Nothing was changed. */
    record Refused(ClusterRefusal why) implements ClusterOutcome {}

    /** The request may have taken effect, or may still do so. {@link ClusterAdministration#members} shows the current membership. */
    record Unknown(Reason reason) implements ClusterOutcome {}

    /** Whether the request succeeded. */
    default boolean isDone() {
        return this instanceof Done;
    }
}
