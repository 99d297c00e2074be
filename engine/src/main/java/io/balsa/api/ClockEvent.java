package io.balsa.api;

/** What a node found out about its wall clock or the cluster time. Each comes with a number of milliseconds. */
public enum ClockEvent {
    /**
     * This node's clock is further than {@code balsa.raft.max-clock-skew} from the other members', and is not used. The number says by how much
     * it is ahead; it is negative for a clock that is behind.
     */
    SKEWED,
    /** The clock is not {@link #SKEWED} any more. The number is 0. */
    SKEW_ENDED,
    /** This leader's clock leapt forward by the number, and the cluster time follows, because no other member reports a clock. */
    LEAPT,
    /**
     * The cluster time is ahead of the clocks by the number, and stands still: no timer fires until the clocks reach it, or until
     * {@link ReplicatedStateMachine#resetClusterTime}.
     */
    CLUSTER_TIME_AHEAD,
    /** The cluster time is not {@linkplain #CLUSTER_TIME_AHEAD ahead} any more. The number is 0. */
    CLUSTER_TIME_CURRENT
}
