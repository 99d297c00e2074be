package io.balsa.simulator;

/** The type of a frame between members. */
public enum MessageType {
    PRE_VOTE_REQUEST,
    PRE_VOTE_REPLY,
    VOTE_REQUEST,
    VOTE_REPLY,
    /** AppendEntries, with entries or without. */
    APPEND,
    APPEND_REPLY,
    /** A follower asks for a read index. */
    READ_INDEX_REQUEST,
    READ_INDEX_REPLY,
    /** Calls on their way to the leader. */
    REQUESTS,
    /** Their outcomes on the way back. */
    REPLIES,
    /** A leader names a snapshot to a member that needs one. */
    SNAPSHOT_OFFER,
    /** The member asks for bytes of it. */
    SNAPSHOT_REQUEST,
    /** The bytes. */
    SNAPSHOT_CHUNK,
    /** Any other frame, such as a client's hello. */
    OTHER
}
