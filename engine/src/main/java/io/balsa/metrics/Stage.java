package io.balsa.metrics;

/**
 * Where a command is on its way through the leader, in the order in which a healthy cluster gets there.
 *
 * @hidden Internal, not part of the API.
 */
public enum Stage {
    /** The loop took it out of the callers' queue. */
    QUEUED,
    /** It is in the leader's log, as the bytes that travel. */
    FRAMED,
    /** It was given to the transport for the first other member. */
    SENT,
    /** It is durable on the leader. */
    DURABLE,
    /** So many others acknowledged it that they are a majority together with the leader. */
    QUORUM,
    /** It is committed. */
    COMMITTED,
    /** The state machine has applied it. */
    APPLIED,
    /** Its caller was told. */
    ANSWERED
}
