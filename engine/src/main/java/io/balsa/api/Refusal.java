package io.balsa.api;

/** Why a node rejects the messages of another node. */
public enum Refusal {
    /** The node runs from an older copy of its data directory, and has lost votes and entries that it acknowledged. */
    OLDER_DATA,
    /** The node runs from a different data directory than before, and has lost all its votes and entries. */
    OTHER_DATA,
    /** Another process runs, or ran, as the same node from a copy of its data directory. */
    TWICE,
    /** The node belongs to another cluster or group. */
    OTHER_CLUSTER,
    /** The node is not a member. */
    NO_MEMBER
}
