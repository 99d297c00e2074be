package io.balsa.api;

/**
 * The health of one member, as seen by the node that was asked.
 *
 * @param nodeId id of the member
 * @param answers whether it was heard from recently; always true for the node that was asked
 * @param silentMs milliseconds since it was last heard from; -1 if never since the node that was asked started
 * @param lag entries it is behind: the leader reports this against its own log, and any node for itself against the commit index; -1 if
 *     unknown, as on a follower for the other followers
 * @param roundTripNs smoothed time in nanoseconds that it takes to acknowledge entries, including its disk write; -1 if unknown, as on any
 *     node but the leader
 * @param isDiskFull whether its disk is full; every node knows that of itself, and only the leader of the others
 */
public record MemberStatus(int nodeId, boolean answers, long silentMs, long lag, long roundTripNs, boolean isDiskFull) {
    /** The value of {@link #silentMs}, {@link #lag} and {@link #roundTripNs} when they are unknown. */
    public static final long UNKNOWN = -1;

    /**
     * A copy with another {@link #isDiskFull}.
     *
     * @hidden Internal, not part of the API.
     */
    public MemberStatus withDiskFull(boolean isFull) {
        return new MemberStatus(nodeId, answers, silentMs, lag, roundTripNs, isFull);
    }
}
