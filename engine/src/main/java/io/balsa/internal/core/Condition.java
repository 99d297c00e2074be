package io.balsa.internal.core;

/**
 * The first part of a member's rank as a leader, from best to worst (Rule 75).
 *
 * @hidden Internal, not part of the API.
 */
public enum Condition {
    FIT,
    /** It lost the lead by a fault, which may be over. */
    PENALIZED,
    /** It would serve, but worse than a fit member. */
    SLOW,
    /** It should lead only if no other member can: an operator wants that, or it would not keep the lead. */
    AVOIDED,
    /** It would not serve. */
    UNFIT;

    /** What the hosts add to the ranks in one group. */
    public interface Hosts {
        /** The best condition that a member can have on its host. */
        Condition of(int member);

        /** Whether a member's host has been fit for so long that its priority counts. A sleeping group cannot measure that. */
        boolean isSteady(int member);

        /** Whether the host of a member reports no link to that of another, which this host reaches. */
        boolean isCutOff(int member, int other);

        /** Whether the journal of this host has stalled. A group that writes nothing cannot notice that. */
        boolean isDiskStalled();

        /** The syncs of this host's journal. */
        SyncTime syncs();

        /** Whether a member's host syncs much faster than this one. */
        boolean syncsFaster(int member);

        /** Rule 64: load slows the syncs of a host, and a transfer of all its groups would add to it. */
        boolean explainsSlowSync();

        /** Rule 64: how long a request to another member and its reply wait for turns, if its host is as busy as this one. */
        long exchangeNs();

        /** Orders equal members differently in each group, so that the leaderships of one host go to all others evenly. */
        int order(int member);
    }

    boolean isBetterThan(Condition other) {
        return compareTo(other) < 0;
    }
}
