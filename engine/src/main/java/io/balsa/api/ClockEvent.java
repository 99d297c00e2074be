package io.balsa.api;

/** What a node detected about its wall clock or the cluster time. Each event comes with a value in milliseconds. */
public enum ClockEvent {
    /**
     * This node's clock differs from the other members' by more than {@code balsa.raft.max-clock-skew}, and is not used. The value is how
     * far it is ahead, negative if it is behind.
     */
    SKEWED,
    /** The clock is no longer {@link #SKEWED}. The value is 0. */
    SKEW_ENDED,
    /** This leader's clock jumped forward by the value. The cluster time follows it, because no other member reports a clock. */
    LEAPT,
    /**
     * The cluster time is ahead of the clocks by the value, and stands still: no timer fires until the clocks catch up, or until
     * {@link ClusterAdministration#resetClusterTime} is called.
     */
    CLUSTER_TIME_AHEAD,
    /** The cluster time is no longer {@linkplain #CLUSTER_TIME_AHEAD ahead}. The value is 0. */
    CLUSTER_TIME_CURRENT
}
