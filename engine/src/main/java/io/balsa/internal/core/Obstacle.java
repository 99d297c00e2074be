package io.balsa.internal.core;

/**
 * Why the other members could not rely on this one for a majority.
 *
 * @hidden Internal, not part of the API.
 */
public enum Obstacle {
    NONE,
    STOPPING,
    /** Its disk is full, and a majority has room. */
    DISK_FULL,
    /** One sync has lasted longer than an election allows for. */
    DISK_HUNG,
    /** It has not stored and acknowledged entries that the others committed long ago. */
    LAGGING,
    /** The next entry is longer than its journal or its tail can hold. */
    ENTRY_TOO_LONG,
    /** It gets the leader's heartbeats, but not the next entry. */
    STREAM_STUCK,
    /** It is a voter that the others have not accepted. */
    NO_VOTE,
    /** The leader does not get its replies. */
    UNHEARD,
    /** It does not hear a voter that the leader hears. */
    CUT_OFF,
    /** It has no leader, or has not caught up with the present one. */
    NOT_CAUGHT_UP
}
