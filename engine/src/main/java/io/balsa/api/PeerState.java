package io.balsa.api;

/** How a leader replicates to one peer. */
public enum PeerState {
    /** Searches for the last index at which both logs match, one append at a time. */
    PROBE,
    /** Pipelines appends, up to the limit of the flow-control window. */
    REPLICATE,
    /** The peer needs entries that log compaction has removed, so it must install a snapshot. */
    SNAPSHOT
}
